"""Programs with one trouble each, and their healthy twins, on librdkafka. They run until stdin is closed.

Arguments: the brokers, and the names of the programs. Each has a group and a topic of its name, and prints
its name when its trouble is old enough to look at. A name that ends with ".consumer" uses that group protocol.
"""
import itertools
import os
import sys
import threading
from time import sleep

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic

COMMON = {"bootstrap.servers": sys.argv[1], "broker.address.family": "v4", "log_level": 2}
FOREVER = 3_600
admin = AdminClient(COMMON)
producer = Producer(COMMON)
stopping = threading.Event()
consumers = []


def spawn(work, *args):
    thread = threading.Thread(target=work, args=args, daemon=True)
    thread.start()
    return thread


class Program:
    def __init__(self, name):
        self.name = name
        self.topics = [name]
        self.is_classic = not name.endswith(".consumer")

    def create(self, partitions=1, config=None):
        admin.create_topics([NewTopic(self.name, partitions, config=config or {})])[self.name].result()

    def write(self, count, partition=0, through=producer, key=None):
        for _ in range(count):
            through.produce(self.name, b"{}", key, partition=partition)
        through.poll(0)

    def feed(self, per_second, partitions=(0,), through=producer, key=lambda: None):
        def run():
            while not stopping.wait(1):
                for partition in partitions * per_second:
                    self.write(1, partition, through, key())

        spawn(run)

    def consume(self, cost=lambda count: 0, batch=500, client="app", config=None, until=lambda: False, commits=True, assign=None):
        """Commits after each batch. `cost` returns the seconds that a batch of some size takes."""
        protocol = {"session.timeout.ms": 10_000} if self.is_classic else {"group.protocol": "consumer"}
        own = {"group.id": self.name, "client.id": client, "auto.offset.reset": "earliest", "enable.auto.commit": False}

        def run():
            consumer = Consumer({**COMMON, **own, **protocol, "max.poll.interval.ms": 1_800_000, **(config or {})})
            if assign is None:
                consumer.subscribe(self.topics)
            else:
                consumer.assign([TopicPartition(self.name, assign)])
            while not stopping.is_set() and not until():
                records = [record for record in consumer.consume(batch, 1) if not record.error()]
                if not records or stopping.wait(cost(len(records))) or not commits:
                    continue
                ends = {(record.topic(), record.partition()): record.offset() + 1 for record in records}
                try:
                    if consumer.assignment():
                        consumer.commit(offsets=[TopicPartition(*place, end) for place, end in ends.items()], asynchronous=False)
                except KafkaException:
                    pass
            consumer.close()

        consumers.append(thread := spawn(run))
        return thread

    def consume_for(self, seconds, **options):
        over = threading.Event()
        thread = self.consume(until=over.is_set, **options)
        sleep(seconds)
        over.set()
        thread.join()

    def begin_transaction(self):
        own = Producer({**COMMON, "transactional.id": self.name, "transaction.timeout.ms": 900_000})
        own.init_transactions()
        own.begin_transaction()
        self.write(5, through=own)
        own.flush()
        return own

    def warm_up(self):
        for _ in range(25):
            self.write(1)
            sleep(1)


def slow_after(batches, seconds):
    counter = itertools.count()
    return lambda count: 0 if next(counter) < batches else seconds


def too_slow(p, seconds=65):
    p.create()
    p.feed(1)
    p.consume(slow_after(15, seconds), config={"max.poll.interval.ms": 30_000})
    sleep(170)


def slow_within_limit(p):
    too_slow(p, 10)


def blocked_rebalance(p, seconds=FOREVER):
    p.create(2)
    p.feed(1, (0, 1))
    p.consume(slow_after(15, seconds), client="first")
    sleep(45)
    p.consume(client="second")
    sleep(130)


def scaled_up(p):
    blocked_rebalance(p, 0)


def growing_batches(p, cost=lambda count: count / 2):
    p.create()
    p.write(20)
    p.feed(3)
    p.consume(cost, batch=100_000)
    sleep(240)


def steady_batches(p):
    growing_batches(p, lambda count: 40)


def unnoticed_partition(p, refresh=3_600_000, assign=None):
    p.create()
    p.feed(1)
    p.consume(config={"topic.metadata.refresh.interval.ms": refresh}, assign=assign)
    sleep(20)
    admin.create_partitions([NewPartitions(p.name, 2)])[p.name].result()
    sleep(3)
    p.feed(1, (1,), Producer(COMMON))
    sleep(340)


def noticed_partition(p):
    unnoticed_partition(p, 10_000)


def assigned_part(p):
    unnoticed_partition(p, assign=0)


def partly_committed(p):
    p.create(2)
    p.write(10, 1)
    p.consume_for(25)
    p.write(30, 0)
    p.write(7, 1)
    sleep(5)


def expired(p, retention=30_000):
    p.create(config={"retention.ms": retention, "segment.ms": 10_000})
    p.feed(2)
    p.consume_for(25)
    sleep(150)
    p.consume(config={"auto.offset.reset": "latest"})
    sleep(30)


def retained(p):
    expired(p, 3_600_000)


def long_transaction(p):
    p.create()
    slow = threading.Event()
    p.consume(lambda count: FOREVER if slow.is_set() else 0)
    p.warm_up()
    transaction = p.begin_transaction()
    sleep(100)
    slow.set()
    transaction.commit_transaction()
    sleep(2)


def aborted_transaction(p):
    p.create()
    p.consume()
    p.warm_up()
    p.begin_transaction().abort_transaction()
    sleep(130)
    p.warm_up()


def open_transaction(p):
    p.create()
    p.consume()
    p.warm_up()
    p.transaction = p.begin_transaction()
    sleep(75)


def idle_members(p, partitions=2, members=5):
    p.create(partitions)
    p.feed(3, tuple(range(partitions)))
    for _ in range(members):
        p.consume(lambda count: count / 2, batch=4)
    sleep(150)


def too_few_members(p):
    p.create(6)
    p.feed(1, tuple(range(6)))
    p.consume(lambda count: count / 2.4, batch=12)
    sleep(150)


def uneven_assignment(p):
    others = [Program(f"{p.name}-{number}") for number in range(3)]
    for other in others:
        other.create()
        other.feed(1)
    # All members must see all topics when they join.
    sleep(20)
    p.topics = [other.name for other in others]
    for _ in others:
        p.consume(lambda count: count / 1.5, batch=6)
    sleep(150)


def unstable_members(p):
    def restart():
        while True:
            p.consume_for(15, cost=lambda count: count / 2, batch=4)

    p.create()
    p.feed(4)
    spawn(restart)
    p.consume(lambda count: count / 2, batch=4, client="a-steady-one")
    sleep(150)


def hot_key(p):
    p.create(3)
    numbers = itertools.count()
    p.feed(1, (0, 1, 2), key=lambda: f"tenant-{next(numbers)}")
    p.feed(9, (1,), key=lambda: "tenant-big")
    for _ in range(3):
        p.consume(lambda count: count / 4, batch=8)
    sleep(150)


def never_commits(p):
    p.create()
    p.feed(1)
    p.consume(commits=False)
    sleep(330)


def play(name, program):
    globals()[name.split(".")[0]](program)
    os.write(1, f"{name}\n".encode())


programs = {name: Program(name) for name in sys.argv[2:]}
for entry in programs.items():
    spawn(play, *entry)
sys.stdin.read()
stopping.set()
for consumer in consumers:
    consumer.join(10)
os._exit(0)
