"""Regenerates vectors/jobs.json with an empty Redis on 127.0.0.1: python write_jobs.py PORT

Needs celery==5.7.0, rq==3.1.0, faststream[redis]==0.7.8 and msgpack.
"""

import asyncio
import json
import re
import sys
from base64 import b64encode
from pathlib import Path

from celery import Celery
from faststream.redis import RedisBroker
from kombu import Connection
from redis import Redis
from rq import Queue, SimpleWorker

# `kwargsrepr` omits what is nested this deeply.
ORDER = {"cart": {"lines": [{"gift": {"note": "für Ada", "iban": "DE02-canary"}}]}}


def charge(reason):
    if reason:
        raise ValueError(reason)
    return ORDER


async def publish(url):
    async with RedisBroker(url) as broker:
        await broker.publish(ORDER, stream="fast:stream", headers={"tenant": "north", "token": "DE02-canary"})
        await broker.publish(ORDER, list="fast:list", headers={"tenant": "Zürich"})


def main(url):
    client = Redis.from_url(url)
    app = Celery(broker=url)
    for queue in ["json", "pickle", "msgpack", "json-zlib", "pickle-bzip2", "json-held"]:
        serializer, _, codec = queue.removesuffix("-held").partition("-")
        options = {"serializer": serializer, "compression": codec or None, "origin": "shop"}
        app.send_task("shop.charge", [7], {"order": ORDER}, queue=f"celery:{queue}", **options)
    worker = Connection(url)
    worker.default_channel.basic_get("celery:json-held")
    jobs = Queue(connection=client)
    for name, reason in {"failed": "card declined", "secret": "refused, iban=DE02-canary", "done": None}.items():
        jobs.enqueue("write_jobs.charge", reason, job_id=name)
    SimpleWorker([jobs], connection=client, name="worker").work(burst=True)
    asyncio.run(publish(url))
    names = sorted(name for name in client.keys() if re.match(rb"celery:|unacked$|rq:results:|fast:", name))
    dumps = {name.decode(): b64encode(client.dump(name)).decode() for name in names}
    (Path(__file__).parent.parent / "vectors" / "jobs.json").write_text(json.dumps(dumps, indent=2) + "\n")


if __name__ == "__main__":
    main(f"redis://127.0.0.1:{sys.argv[1]}")
