import os
from datetime import timedelta

from common import DAY, OPTION, PREFIX, URL, attempt, main

os.environ["RQ_KEY_PREFIX"] = PREFIX or "rq"

from redis import Redis
from rq import Queue, Retry, SimpleWorker, Worker, get_current_job
from rq.suspension import suspend

TASK = "rq_jobs.charge"
redis = Redis.from_url(URL)


def charge(job):
    attempt(job, get_current_job().retries_left == 1)


def send(name, mode, job):
    queue = Queue(name, connection=redis)
    if mode == "pause":
        suspend(redis)
    elif mode == "later":
        queue.enqueue_in(timedelta(days=1), TASK, job)
    elif mode == "soon":
        queue.enqueue_in(timedelta(seconds=1), TASK, job)
    elif mode == "doomed":
        Queue("reports", connection=redis).enqueue(TASK, job, depends_on=queue.enqueue(TASK, {**job, "mode": "fail"}))
    elif mode == "kept-fail":
        queue.enqueue(TASK, {**job, "mode": "fail"}, failure_ttl=-1)
    elif mode == "nightly-fail":
        from rq_scheduler import Scheduler

        scheduler = Scheduler(queue=queue, connection=redis)
        scheduler.enqueue_job(scheduler.cron("0 3 * * *", TASK, args=[{**job, "mode": "fail"}]))
    elif mode == "flow":
        queue.enqueue(TASK, job, depends_on=[queue.enqueue(TASK, job), queue.enqueue(TASK, job)])
    else:
        retry = {"retry": Retry(1, DAY), "flaky": Retry(1)}.get(mode)
        queue.enqueue(TASK, job, retry=retry, at_front=mode == "urgent")


def work():
    # The default worker runs a job in a process group of its own, which would survive the kill.
    SimpleWorker(["invoices"], connection=redis).work(with_scheduler=OPTION != "no scheduler")


def count(name):
    queue = Queue(name, connection=redis)
    return {
        "waiting": queue.count,
        "active": queue.started_job_registry.count,
        "later": queue.scheduled_job_registry.count,
        "blocked": queue.deferred_job_registry.count,
        "failed": queue.failed_job_registry.count,
        "finished": queue.finished_job_registry.count,
        "workers": Worker.count(queue=queue),
    }


def change(action, state):
    queue = Queue("invoices", connection=redis)
    registry = queue.failed_job_registry if state == "failed" else queue.scheduled_job_registry
    for job in map(queue.fetch_job, registry.get_job_ids()):
        if state == "failed" or bool(job.started_at) == (state == "retrying"):
            job.delete() if action == "remove" else registry.requeue(job)


if __name__ == "__main__":
    main(send, work, count, change)
