"""The lag of the last hour with confluent-kafka: every commit, and the ends at 32 times. It checks no timestamps."""
import json
import sys
import time
from bisect import bisect_right
from collections import defaultdict
from concurrent.futures import ThreadPoolExecutor

from confluent_kafka import Consumer, TopicPartition
from confluent_kafka.admin import AdminClient, OffsetSpec

LOG = "__consumer_offsets"


def read_commits(consumer, partitions, since):
    """The times and the undecoded offsets of the moves, by the undecoded key."""
    starts = consumer.offsets_for_times([TopicPartition(LOG, index, since) for index in partitions])
    starts = [start for start in starts if start.offset >= 0]
    consumer.assign(starts)
    commits = defaultdict(lambda: ([0], [b""]))
    left = len(starts)
    while left:
        for message in consumer.consume(10_000, 0.01):
            key = message.key()
            if not key:
                left -= 1
            elif key[1] == 1:
                times, offsets = commits[key]
                offset = message.value()[2:10]
                if offset != offsets[-1]:
                    times.append(message.timestamp()[1])
                    offsets.append(offset)
    return commits


def parse_key(key):
    end = 4 + int.from_bytes(key[2:4], "big")
    return key[4:end], TopicPartition(key[end + 2 : -4].decode(), int.from_bytes(key[-4:], "big"))


def main():
    servers = {"bootstrap.servers": sys.argv[1], "socket.nagle.disable": True}
    tuning = {"fetch.wait.max.ms": 10, "fetch.queue.backoff.ms": 1, "enable.partition.eof": True, "check.crcs": True}
    consumer = Consumer({**servers, **tuning, "group.id": "peer", "enable.auto.commit": False})
    second = Consumer({**servers, "group.id": "peer"})
    second.list_topics()
    admin = AdminClient(servers)
    admin.list_topics()
    partitions = consumer.list_topics(LOG).topics[LOG].partitions
    begin, cpu, now = time.perf_counter(), time.process_time(), int(time.time() * 1000)
    commits = {parse_key(key): log for key, log in read_commits(consumer, partitions, now - 3_600_000).items()}
    latest = admin.list_offsets({place: OffsetSpec.latest() for _, place in commits})
    latest = {place: future.result().offset for place, future in latest.items()}
    lags = defaultdict(int)
    moments = range(now, now - 3_600_000, -3_600_000 // 32)

    def look_up(index):
        places = [TopicPartition(place.topic, place.partition, moments[index]) for _, place in commits]
        return (consumer, second)[index % 2].offsets_for_times(places)

    for at, ends in zip(moments, ThreadPoolExecutor(4).map(look_up, range(len(moments)))):
        for ((group, place), (times, offsets)), end in zip(commits.items(), ends):
            committed = int.from_bytes(offsets[bisect_right(times, at) - 1], "big")
            lags[group, at] += (end.offset if end.offset >= 0 else latest[place]) - committed
    stalled = {group for (group, _), (times, _) in commits.items() if lags[group, now] and times[-1] < now - 60_000}
    ms, cpu_ms = (time.perf_counter() - begin) * 1000, (time.process_time() - cpu) * 1000
    print(json.dumps({"ms": ms, "cpuMs": cpu_ms, "stalled": len(stalled)}))
    consumer.close()
    second.close()


main()
