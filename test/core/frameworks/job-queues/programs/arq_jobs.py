import asyncio
from collections import Counter
from datetime import datetime, timedelta, timezone

from arq import Retry, Worker, create_pool
from arq.connections import RedisSettings
from arq.jobs import Job
from common import DAY, URL, attempt, main

SETTINGS = RedisSettings.from_dsn(URL)


async def charge(ctx, job):
    try:
        return await asyncio.to_thread(attempt, job, ctx["job_try"] == 1)
    except ValueError:
        if job["mode"] == "fail":
            raise
        raise Retry(DAY if job["mode"] == "retry" else None)


async def send(name, mode, job):
    # A replay moves the start of the run to the present, where a job that was due a moment later would be deferred.
    seconds = DAY if mode == "later" else job["order"] - 60
    due = datetime.now(timezone.utc) + timedelta(seconds=seconds)
    async with await create_pool(SETTINGS) as pool:
        for job_id in ("a", "b", "b", "c") if mode == "flow" else (None,):
            await pool.enqueue_job("charge", job, _queue_name=name, _job_id=job_id, _defer_until=due)


def work():
    Worker([charge], queue_name="invoices", redis_settings=SETTINGS, max_jobs=1, poll_delay=0.05).run()


async def count(name):
    async with await create_pool(SETTINGS) as pool:
        # `queued_jobs` raises an error if a job has expired.
        states = Counter([await Job(job.decode(), pool, name).status() for job in await pool.zrange(name, 0, -1)])
    return {"waiting": states["queued"], "active": states["in_progress"], "later": states["deferred"]}


if __name__ == "__main__":
    main(lambda *job: asyncio.run(send(*job)), work, lambda name: asyncio.run(count(name)))
