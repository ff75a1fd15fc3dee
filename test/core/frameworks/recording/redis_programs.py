"""Correct programs that use job queues and rate limiters. Arguments: the port of Redis, and a function of this file."""
import asyncio
import sys
from datetime import timedelta

import redis
import rq
import saq

URL = f"redis://127.0.0.1:{sys.argv[1]}"
invoices = rq.Queue("invoices", connection=redis.from_url(URL))


def rq_finish():
    for number in range(6):
        invoices.enqueue("math.sqrt", number)
    rq.SimpleWorker([invoices]).work(burst=True, logging_level="ERROR")


def rq_enqueue():
    later = invoices.enqueue_in(timedelta(hours=1), "math.sqrt", 7)
    invoices.enqueue("math.sqrt", 8, depends_on=later)
    invoices.enqueue("math.sqrt", 9, result_ttl=-1)
    rq.SimpleWorker([invoices]).work(burst=True, logging_level="ERROR")
    invoices.enqueue("math.sqrt", 10)


async def bill(context):
    return "paid"


async def saq_finish():
    queue = saq.Queue.from_url(URL)
    worker = saq.Worker(queue, [bill])
    for _ in range(6):
        await queue.enqueue("bill")
        await worker.process()


async def saq_enqueue():
    await saq.Queue.from_url(URL).enqueue("bill")


def flask_limiter():
    from flask import Flask
    from flask_limiter import Limiter
    from flask_limiter.util import get_remote_address

    for strategy, options in [("fixed-window", {}), ("sliding-window-counter", {}), ("fixed-window", {"key_prefix": "bank"})]:
        app = Flask("bank")
        limiter = Limiter(get_remote_address, app=app, storage_uri=URL, strategy=strategy, storage_options=options)

        @app.route("/lock")
        @limiter.limit("5/minute;100/day")
        def lock_card():
            return "locked"

        assert app.test_client().get("/lock").status_code == 200


def rest_framework():
    import django
    from django.conf import settings

    settings.configure(
        INSTALLED_APPS=["django.contrib.auth", "django.contrib.contenttypes"],
        CACHES={"default": {"BACKEND": "django.core.cache.backends.redis.RedisCache", "LOCATION": URL}},
        REST_FRAMEWORK={"DEFAULT_THROTTLE_RATES": {"lock_card": "5/minute"}},
    )
    django.setup()
    from rest_framework import response, test, throttling, views

    class LockCard(views.APIView):
        throttle_classes = [throttling.ScopedRateThrottle]
        throttle_scope = "lock_card"

        def get(self, request):
            return response.Response("locked")

    assert LockCard.as_view()(test.APIRequestFactory().get("/lock")).status_code == 200


result = globals()[sys.argv[2]]()
if result:
    asyncio.run(result)
