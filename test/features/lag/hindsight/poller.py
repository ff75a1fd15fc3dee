"""Prints the offsets and members of all groups once a second, as lines of JSON. Arguments: brokers, topics."""
import json
import sys
import time

from confluent_kafka import ConsumerGroupTopicPartitions, KafkaException, TopicPartition
from confluent_kafka.admin import AdminClient, OffsetSpec

brokers, *topics = sys.argv[1:]
admin = AdminClient({"bootstrap.servers": brokers, "broker.address.family": "v4"})
metadata = admin.list_topics(timeout=120).topics
latest = {TopicPartition(topic, index): OffsetSpec.latest() for topic in topics for index in metadata[topic].partitions}


def name(place):
    return f"{place.topic}/{place.partition}"


def read():
    ids = [group.group_id for group in admin.list_consumer_groups().result().valid]
    began = time.time()
    ends = {name(place): end.result().offset for place, end in admin.list_offsets(latest).items()}
    ends_at = (began + time.time()) / 2
    commits = {group: admin.list_consumer_group_offsets([ConsumerGroupTopicPartitions(group)])[group] for group in ids}
    described = admin.describe_consumer_groups(ids) if ids else {}
    groups = {
        group: {
            "commits": {name(one): one.offset for one in commits[group].result().topic_partitions if one.offset >= 0},
            "clients": [member.client_id for member in described[group].result().members],
        }
        for group in ids
    }
    return {"from": began * 1000, "to": time.time() * 1000, "endsAt": ends_at * 1000, "ends": ends, "groups": groups}


while True:
    try:
        print(json.dumps(read()), flush=True)
    except KafkaException as problem:
        # A missing reading only widens the bounds that its neighbors give.
        print(problem, file=sys.stderr)
    time.sleep(1)
