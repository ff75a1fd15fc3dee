"""
Reads a topic to its end with confluent-kafka, and prints what kcat's pipes do. It knows the schema, so it needs neither
the registry nor Confluent's slower deserializers, and it looks for a text in the undecoded bytes.
python query_confluent.py <Topic as JSON> <operation> <text> <setting of librdkafka>…
"""
import collections, io, json, operator, sys

from confluent_kafka import Consumer, TopicPartition
from order_schemas import AVRO, define_message

topic, operation, wanted = json.loads(sys.argv[1]), sys.argv[2], sys.argv[3].encode()
decode, getter, to_plain = json.loads, operator.itemgetter, lambda row: row
if topic["format"] == "avro":
    from fastavro import parse_schema, schemaless_reader

    schema = parse_schema(AVRO)
    decode = lambda value: schemaless_reader(io.BytesIO(value[5:]), schema)
elif topic["format"] == "protobuf":
    parse = define_message().FromString
    decode, getter = lambda value: parse(value[6:]), operator.attrgetter
    # Several times faster than MessageToDict.
    to_plain = lambda row: {
        "id": row.id, "tier": row.tier, "amount": row.amount, "token": row.token,
        "home": {"city": row.home.city, "street": row.home.street}, "note": row.note, "day": row.day,
    }


def read_records():
    settings = dict(setting.split("=") for setting in sys.argv[4:])
    consumer = Consumer({"bootstrap.servers": topic["brokers"], "group.id": "unused", "enable.auto.commit": False, "enable.partition.eof": True, **settings})
    partitions = consumer.list_topics(topic["name"]).topics[topic["name"]].partitions
    consumer.assign([TopicPartition(topic["name"], partition, 0) for partition in partitions])
    left = len(partitions)
    while left:
        for record in consumer.consume(500, 0.01):
            if record.error():
                left -= 1
            else:
                yield record
    consumer.close()


tier, amount, dump = getter("tier"), getter("amount"), json.JSONEncoder(check_circular=False).encode
if operation == "text":
    lines = (dump(to_plain(decode(record.value()))) for record in read_records() if record.value().find(wanted) >= 0)
elif operation == "condition":
    lines = (dump(to_plain(row)) for record in read_records() if amount(row := decode(record.value())) < 1)
elif operation == "count":
    lines = (f"{count} {name}" for name, count in collections.Counter(tier(decode(record.value())) for record in read_records()).items())
else:
    lines = (
        dump({"partition": record.partition(), "offset": record.offset(), "ts": record.timestamp()[1], "key": record.key().decode(), "payload": to_plain(decode(record.value()))})
        for record in read_records()
    )
with open(sys.stdout.fileno(), "w", 65_536) as output:
    output.writelines(line + "\n" for line in lines)
