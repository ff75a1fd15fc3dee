"""Runs what only arq has, and prints the keys and arq's own counts as a `Recording`."""
import asyncio
import json
import time

import msgpack
from arq import Retry, Worker, create_pool, cron, func
from arq_jobs import SETTINGS, count
from common import DAY


class Declined(Exception):
    def __init__(self, message):
        super().__init__(message)
        self.card = "4111"


class Refused(Exception):
    def __init__(self, *, status):
        self.status = status


async def charge(ctx, mode="ok", **named):
    errors = {"custom": Declined("no funds"), "named": Refused(status=402), "os": OSError(5, "disk"), "again": Retry()}
    if mode in errors:
        raise errors[mode]
    if mode == "hang":
        await asyncio.sleep(DAY)


def create_worker(queue, **options):
    functions = [func(charge, max_tries=2)]
    return Worker(functions, queue_name=queue, redis_settings=SETTINGS, poll_delay=0.01, handle_signals=False, **options)


async def drain(queue, **options):
    worker = create_worker(queue, burst=True, **options)
    await worker.main()
    await worker.close()


async def main():
    pool = await create_pool(SETTINGS)
    for mode in ("ok", "custom", "named", "os", "again", "hang"):
        await pool.enqueue_job("charge", mode, _job_id=mode, _queue_name="ended")
    await pool.enqueue_job("chrage", _job_id="typo", _queue_name="ended")
    await drain("ended", job_timeout=0.2)

    packing = {"job_serializer": msgpack.packb, "job_deserializer": msgpack.unpackb}
    packed = await create_pool(SETTINGS, default_queue_name="arq:packed", **packing)
    await packed.enqueue_job("charge", "os", _job_id="packed")
    await drain("arq:packed", **packing)
    await packed.enqueue_job("charge", "ok", order=7)

    await pool.enqueue_job("charge", _job_id="expired", _expires=0.01)
    await pool.enqueue_job("charge", _job_id="plain")
    await pool.enqueue_job("charge", _job_id="deferred", _defer_by=DAY)
    aborted = await pool.enqueue_job("charge", _job_id="aborted", _defer_by=DAY)
    await asyncio.gather(aborted.abort(timeout=0), return_exceptions=True)
    await pool.enqueue_job("charge", _job_id="unserved", _queue_name="unserved")

    for order in range(25):
        await pool.enqueue_job("charge", "hang", _job_id=f"busy-{order:02}", _queue_name="busy")
    # Both cron jobs run once. The ID of the second is then used again.
    crons = [cron(charge, name=name, job_id=job_id, month=2, day=29, run_at_startup=True)
             for name, job_id in (("cron:sweep", None), ("cron:fixed", "fixed"))]
    busy, timed = create_worker("busy", max_jobs=22), create_worker("timed", cron_jobs=crons)
    running = [asyncio.create_task(worker.main()) for worker in (busy, timed)]
    while len(busy.job_tasks) < 22 or timed.jobs_complete < 2 or timed.tasks:
        await asyncio.wait(running, timeout=0.05)
    await pool.enqueue_job("cron:fixed", _job_id="fixed", _queue_name="timed")

    counts = {name: await count(name) for name in ("arq:packed", "arq:queue", "busy", "ended", "timed", "unserved")}
    keys = []
    for key in sorted(await pool.keys()):
        kind = (await pool.type(key)).decode()
        if kind == "zset":
            values = [part for pair in await pool.zrange(key, 0, -1, withscores=True, score_cast_func=bytes) for part in pair]
        else:
            values = [await pool.get(key)]
        keys.append([key.decode(), kind, await pool.pttl(key), *(value.decode("latin1") for value in values)])
    # With a start after the end, a replay puts the whole run in the past.
    print(json.dumps({"startedAt": int(time.time() + 60) * 1000, "counts": counts, "clients": [], "keys": keys}))


asyncio.run(main())
