"""Consumers with librdkafka's defaults, one thread each. A line of JSON on stdin starts one or changes its mode."""
import json
import os
import sys
import threading
import time

from confluent_kafka import Consumer, KafkaException, Producer, TopicPartition

COMMON = {"bootstrap.servers": sys.argv[1], "broker.address.family": "v4", "client.id": "app", "log_level": 3}
STYLES = {
    "plain": {},
    # By default, a record counts as consumed once it is delivered, so a restart would skip it.
    "strict": {"enable.auto.offset.store": False},
}
modes = {}


def consume(consumer, group, topic, style, producer):
    if style == "checkpoints":
        consumer.assign([TopicPartition(topic, index) for index in range(3)])
    else:
        consumer.subscribe([topic])
    committed_at, was_paused = time.time(), False
    while (mode := modes[group]) != "down":
        if mode == "hang":
            time.sleep(0.5)
            continue
        if was_paused != (mode == "pause"):
            was_paused = not was_paused
            (consumer.pause if was_paused else consumer.resume)(consumer.assignment())
        message = consumer.poll(0.5)
        if message is None or message.error():
            continue
        if style == "strict":
            json.loads(message.value())
            consumer.store_offsets(message)
        elif style == "too-low":
            consumer.commit(offsets=[TopicPartition(topic, message.partition(), message.offset())])
        elif style == "checkpoints" and time.time() - committed_at >= 60:
            consumer.commit()
            committed_at = time.time()
        elif producer and time.time() - committed_at >= 5:
            producer.begin_transaction()
            positions = consumer.position(consumer.assignment())
            producer.send_offsets_to_transaction(positions, consumer.consumer_group_metadata())
            while modes[group] == "hold":
                time.sleep(0.5)
            (producer.abort_transaction if mode == "abort" else producer.commit_transaction)()
            committed_at = time.time()


def supervise(group, topic, style, config):
    producer = None
    if style == "transactional":
        producer = Producer({**COMMON, "transactional.id": group, "transaction.timeout.ms": 3_600_000})
        producer.init_transactions()
    own = {"group.id": group, "auto.offset.reset": "earliest", **STYLES.get(style, {"enable.auto.commit": False})}
    while True:
        while modes[group] == "down":
            time.sleep(0.5)
        consumer = Consumer({**COMMON, **own, **config})
        try:
            consume(consumer, group, topic, style, producer)
        except json.JSONDecodeError:
            pass
        except KafkaException as problem:
            print(group, problem, file=sys.stderr)
        consumer.close()
        time.sleep(10)


for line in sys.stdin:
    command = json.loads(line)
    is_new = command["id"] not in modes
    modes[command["id"]] = command["mode"]
    if is_new:
        threading.Thread(target=supervise, args=[command[key] for key in ("id", "topic", "style", "config")]).start()
os._exit(0)
