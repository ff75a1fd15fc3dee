"""Programs with one trouble each, and their healthy twins, on librdkafka and franz-go. Each runs until stdin names it or is closed.

Arguments: the brokers, the Go consumer, and the names of the programs. Each has a group and a topic of its name, and prints
its name when its trouble is old enough to look at. A name that ends with ".consumer" uses that group protocol.
"""
import itertools
import os
import subprocess
import sys
import threading
from time import sleep

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition
from confluent_kafka.admin import AdminClient, NewPartitions, NewTopic

COMMON = {"bootstrap.servers": sys.argv[1], "broker.address.family": "v4", "log_level": 2}
FOREVER = 3_600
admin = AdminClient(COMMON)
# More programs at once would overload the broker of a small machine.
turns = threading.Semaphore(28)
consumers = []


def spawn(work, *args):
    thread = threading.Thread(target=work, args=args, daemon=True)
    thread.start()
    return thread


class Program:
    def __init__(self, name, parent=None):
        self.stopping = parent.stopping if parent else threading.Event()
        self.producer = Producer(COMMON)
        self.name = name
        self.topics = [name]
        self.is_classic = not name.endswith(".consumer")

    def create(self, partitions=1, config=None):
        admin.create_topics([NewTopic(self.name, partitions, config=config or {})])[self.name].result()
        # A client that asks before the broker knows the topic may not ask again for minutes.
        while self.name not in admin.list_topics().topics:
            sleep(1)

    def write(self, count, partition=0, through=None, key=None, value=b"{}"):
        through = self.producer if through is None else through
        for _ in range(count):
            through.produce(self.name, value, key, partition=partition)
        through.poll(0)

    def feed(self, per_second, partitions=(0,), through=None, key=lambda: None):
        def run():
            while not self.stopping.wait(1):
                for partition in partitions * per_second:
                    self.write(1, partition, through, key())

        spawn(run)

    def consume(self, cost=lambda count: 0, batch=500, client="app", config=None, until=lambda: False, commits=True, assign=None):
        """Commits after each batch. `cost` returns the seconds that a batch of some size takes."""
        protocol = {"session.timeout.ms": 10_000} if self.is_classic else {"group.protocol": "consumer"}
        own = {"group.id": self.name, "client.id": client, "auto.offset.reset": "earliest", "enable.auto.commit": False}
        own["fetch.wait.max.ms"] = 2_000

        def run():
            consumer = Consumer({**COMMON, **own, **protocol, "max.poll.interval.ms": 1_800_000, **(config or {})})
            if assign is None:
                consumer.subscribe(self.topics)
            else:
                consumer.assign([TopicPartition(self.name, assign)])
            while not self.stopping.is_set() and not until():
                records = [record for record in consumer.consume(batch, 1) if not record.error()]
                if not records or self.stopping.wait(cost(len(records))) or not commits:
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

    def consume_each(self, bad, reaction, client="rdkafka"):
        """Commits each record. At the value `bad`, it "restarts", "exits", "retries" or "skips"."""

        def run():
            config = {**COMMON, "group.id": self.name, "auto.offset.reset": "earliest", "enable.auto.commit": False}
            consumer = Consumer({**config, "client.id": client, "max.poll.interval.ms": 50_000})
            consumer.subscribe(self.topics)
            while not self.stopping.is_set():
                record = consumer.poll(1)
                if record is None or record.error():
                    continue
                if record.value() != bad or reaction == "skips":
                    consumer.commit(record)
                elif reaction == "retries":
                    consumer.seek(TopicPartition(self.name, record.partition(), record.offset()))
                    sleep(1)
                else:
                    break
            consumer.close()
            if reaction == "restarts" and not self.stopping.wait(8):
                run()

        consumers.append(spawn(run))

    def consume_in_go(self, cost, mode):
        process = subprocess.Popen([sys.argv[2], sys.argv[1], self.name, cost, mode], stdin=subprocess.PIPE)
        spawn(lambda: self.stopping.wait() and process.stdin.close())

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

    def warm_up(self, value=b"{}"):
        for _ in range(25):
            self.write(1, value=value)
            sleep(1)


def slow_after(batches, seconds):
    counter = itertools.count()
    return lambda count: 0 if next(counter) < batches else seconds


def too_slow(p, seconds=65, config=None):
    p.create()
    p.feed(1)
    p.consume(slow_after(15, seconds), config={"max.poll.interval.ms": 30_000, **(config or {})})
    sleep(170)


def too_slow_static(p):
    too_slow(p, config={"group.instance.id": "app-0"})


def not_back_yet(p):
    too_slow(p, FOREVER)


def bad_record(p, reaction="restarts", value=b'{"total":-1}'):
    p.create()
    p.feed(1)
    p.consume_each(value, reaction)
    sleep(40)
    p.write(1, value=value)
    sleep(90)


def retried_record(p):
    bad_record(p, "retries")


def skipped_bad_record(p):
    bad_record(p, "skips")


def malformed_record(p, reaction="restarts"):
    bad_record(p, reaction, b'{"id":2,"total":')


def fatal_record(p):
    malformed_record(p, "exits")


def skipped_malformed_record(p):
    malformed_record(p, "skips")


def new_compression(p, reaction="restarts"):
    """librdkafka has every codec, so its consumer hides its library, and only acts as if it lacked this one."""
    value = b'"%s"' % (b"a" * 500)
    p.create()
    p.consume_each(value, reaction, client="app")
    # Small records would be uncompressed with any producer.
    p.warm_up(value.upper())
    compressing = Producer({**COMMON, "compression.type": "snappy"})
    p.write(5, through=compressing, value=value)
    compressing.flush()
    sleep(80)


def known_compression(p):
    new_compression(p, "skips")


def stalled_member(p, mode="hangs"):
    p.create(4)
    for partition in range(4):
        p.write(160, partition)
    p.consume_in_go("1ms", "commits")
    p.consume_in_go("1ms", mode)
    sleep(20)
    p.feed(1, (0, 1, 2, 3))
    sleep(150)


def working_members(p):
    stalled_member(p, "commits")


def refused_commits(p, config=None):
    other = Program(f"{p.name}-mail", p)
    for program in (p, other):
        program.create()
        program.feed(1)
    p.consume(assign=0, config=config)
    sleep(30)
    p.topics = other.topics
    p.consume()
    sleep(50)


def separate_groups(p):
    refused_commits(p, {"group.id": "assigning"})


def burst(p, pace=2):
    p.create()
    p.feed(1)
    p.consume(lambda count: count / pace, batch=4)
    sleep(70)
    p.write(1_200)
    sleep(25)


def drained_burst(p):
    burst(p, 1_000)
    sleep(60)


def misspelled_topic(p):
    written = Program(p.name.replace("_", "-"), p)
    written.create()
    written.feed(1)
    quiet_topic(p)


def quiet_topic(p):
    p.create()
    p.consume()
    sleep(70)


def go_keeps_up(p, cost="10ms", mode="commits"):
    p.create()
    p.write(10)
    p.feed(3)
    p.consume_in_go(cost, mode)
    sleep(350)


def go_growing_batches(p):
    go_keeps_up(p, "500ms")


def go_never_marks(p):
    go_keeps_up(p, mode="forgets")


def go_hangs(p):
    go_keeps_up(p, mode="hangs")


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
    growing_batches(p, lambda count: 97)
    sleep(145)


def unnoticed_partition(p, refresh=3_600_000, assign=None):
    p.create()
    p.feed(1)
    p.consume(config={"topic.metadata.refresh.interval.ms": refresh}, assign=assign)
    sleep(20)
    admin.create_partitions([NewPartitions(p.name, 2)])[p.name].result()
    while len(admin.list_topics(p.name).topics[p.name].partitions) < 2:
        sleep(1)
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


def short_transactions(p):
    p.create()
    p.consume()
    for _ in range(8):
        transaction = p.begin_transaction()
        sleep(10)
        transaction.commit_transaction()
    p.transaction = p.begin_transaction()


def idle_members(p, pace=2):
    p.create(2)
    p.feed(3, (0, 1))
    for _ in range(5):
        p.consume(lambda count: count / pace, batch=4)
    sleep(150)


def spare_members(p):
    idle_members(p, 20)


def slow_member(p, pace=1.5):
    p.create(3)
    p.feed(3, (0, 1, 2))
    p.consume(lambda count: count / pace, batch=4, client="weak")
    for _ in range(2):
        p.consume()
    sleep(150)


def slower_member(p):
    slow_member(p, 10)


def too_few_members(p, members=1):
    p.create(6)
    p.feed(1, tuple(range(6)))
    for _ in range(members):
        p.consume(lambda count: count / 2.4, batch=12)
    sleep(150)


def enough_members(p):
    too_few_members(p, 6)


def uneven_assignment(p, assignor="range"):
    others = [Program(f"{p.name}-{number}", p) for number in range(3)]
    for other in others:
        other.create()
        other.feed(1)
    # All members must see all topics when they join.
    sleep(20)
    p.topics = [other.name for other in others]
    for _ in others:
        p.consume(lambda count: count / 1.5, batch=6, config={"partition.assignment.strategy": assignor})
    sleep(150)


def even_assignment(p):
    uneven_assignment(p, "roundrobin")
    sleep(60)


def redeployed(p):
    p.create(2)
    p.feed(1, (0, 1))
    for seconds in (60, 80):
        spawn(lambda stay: (p.consume_for(stay), p.consume()), seconds)
    sleep(130)


def unstable_members(p):
    def restart():
        while not p.stopping.is_set():
            p.consume_for(15, cost=lambda count: count / 2, batch=4)

    p.create()
    p.feed(4)
    spawn(restart)
    p.consume(lambda count: count / 2, batch=4, client="a-steady-one")
    sleep(150)


def hot_key(p, key=lambda: "tenant-big", pace=4):
    p.create(3)
    numbers = itertools.count()
    p.feed(1, (0, 1, 2), key=lambda: f"tenant-{next(numbers)}")
    p.feed(9, (1,), key=key)
    for _ in range(3):
        p.consume(lambda count: count / pace, batch=8)
    sleep(150)


def hot_partition(p, pace=4):
    hot_key(p, lambda: os.urandom(4).hex(), pace)


def handled_hot_key(p):
    hot_key(p, pace=100)


def handled_hot_partition(p):
    hot_partition(p, 100)


def never_commits(p):
    p.create()
    p.feed(1)
    p.consume(commits=False)
    sleep(330)


def play(name):
    with turns:
        program = programs[name] = Program(name)
        globals()[name.split(".")[0]](program)
        os.write(1, f"{name}\n".encode())
        program.stopping.wait()


programs = {}
for name in sys.argv[3:]:
    spawn(play, name)
for line in sys.stdin:
    programs[line.strip()].stopping.set()
for program in list(programs.values()):
    program.stopping.set()
for consumer in consumers:
    consumer.join(10)
os._exit(0)
