"""
Prints the hex values of three runs whose Avro schemas differ: the first, one with an added field, one with another type.
python evolve.py <registry> <topic>
"""
import json
import sys

from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.serialization import MessageField, SerializationContext

client = SchemaRegistryClient({"url": sys.argv[1]})
context = SerializationContext(sys.argv[2], MessageField.VALUE)
ID = {"name": "id", "type": "long"}
NOTE = {"name": "note", "type": ["null", "string"], "default": None}


def run(first: int, total: str, more: list[dict]) -> list[str]:
    schema = {"type": "record", "name": "Bill", "fields": [ID, {"name": "total", "type": total}, *more]}
    serialize = AvroSerializer(client, json.dumps(schema))
    convert = str if total == "string" else int
    return [serialize({"id": n, "total": convert(3 * n)}, context).hex() for n in range(first, first + 10)]


print(json.dumps([run(10, "long", []), run(20, "long", [NOTE]), run(30, "string", [NOTE])]))
