# A consumer of aiokafka; see programs.ts. Its handler awaits, unless `blocks` is among the settings.
import asyncio
import sys
import time

from aiokafka import AIOKafkaConsumer
from aiokafka.errors import CommitFailedError, IllegalStateError

brokers, name, *settings = sys.argv[1:]
given = dict(one.split("=", 1) for one in settings if "=" in one)
work = int(given.pop("work", 0)) / 1000
options = {key: int(value) if value.isdigit() else {"False": False}.get(value, value) for key, value in given.items()}


async def consume():
    consumer = AIOKafkaConsumer(name, bootstrap_servers=brokers, group_id=name, **options)
    await consumer.start()
    async for record in consumer:
        print("got", record.offset, flush=True)
        if "blocks" in settings:
            time.sleep(work)
        else:
            await asyncio.sleep(work)
        if "commit()" in settings:
            try:
                await consumer.commit()
            except (CommitFailedError, IllegalStateError):
                pass


asyncio.run(consume())
