"""
Registers schemas and prints what Confluent's own serializers write with them, as JSON: values in hex, and what they mean.
python serialize.py <registry> <registry that knows GUIDs> [<prefix of the topics>]
"""
import base64, datetime, decimal, json, os, sys

top = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../decoders/vectors")
sys.path.insert(0, top)
sys.dont_write_bytecode = True
from canonical import canonical, plain
from confluent_kafka.schema_registry import Schema, SchemaReference, SchemaRegistryClient, header_schema_id_serializer
from confluent_kafka.schema_registry.avro import AvroSerializer
from confluent_kafka.schema_registry.json_schema import JSONSerializer
from confluent_kafka.schema_registry.protobuf import ProtobufSerializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import any_pb2, descriptor_pool, duration_pb2, field_mask_pb2, message_factory, struct_pb2, timestamp_pb2, wrappers_pb2

client = SchemaRegistryClient({"url": sys.argv[1]})
guids = SchemaRegistryClient({"url": sys.argv[2]})
in_header = {"schema.id.serializer": header_schema_id_serializer}
written = []


def write(name, serializer, value, means, topic):
    headers = []
    topic = "".join(sys.argv[3:]) + topic
    out = serializer(value, SerializationContext(topic, MessageField.VALUE, headers))
    headers = [[key, item.hex()] for key, item in headers]
    written.append({"name": name, "topic": topic, "hex": out.hex(), "headers": headers, "means": canonical(means)})


def record(name, *fields):
    return {"type": "record", "name": name, "namespace": "shop", "fields": [{"name": n, "type": t} for n, t in fields]}


price = {"type": "bytes", "logicalType": "decimal", "precision": 12, "scale": 2}
micros = {"type": "long", "logicalType": "timestamp-micros"}
user = record("User", ("id", "long"), ("price", price), ("at", micros), ("tags", {"type": "map", "values": "string"}))
at = datetime.datetime(2026, 1, 2, 3, 4, 5, 678901, datetime.timezone.utc)
ana = {"id": 2**53 + 1, "price": decimal.Decimal("-12.50"), "at": at, "tags": {"a": "键"}}
write("Avro", AvroSerializer(client, json.dumps(user)), ana, ana, "users")

client.register_schema("money", Schema(json.dumps(record("Money", ("micros", "long"))), "AVRO"))
client.register_schema(
    "price", Schema(json.dumps(record("Price", ("net", "shop.Money"))), "AVRO", [SchemaReference("shop.Money", "money", 1)])
)
bill = json.dumps(record("Bill", ("total", "shop.Price"), ("tip", "shop.Money")))
references = [SchemaReference("shop.Price", "price", 1), SchemaReference("shop.Money", "money", 1)]
total = {"total": {"net": {"micros": 5}}, "tip": {"micros": 6}}
write("Avro with references", AvroSerializer(client, Schema(bill, "AVRO", references)), total, total, "bills")
write("Avro with a GUID", AvroSerializer(guids, json.dumps(user), conf=in_header), ana, ana, "guids")

pool = descriptor_pool.Default()
for name, file in json.load(open(os.path.join(top, "protobuf.json")))["files"].items():
    pool.AddSerializedFile(base64.b64decode(file))


def new(name, **fields):
    return message_factory.GetMessageClass(pool.FindMessageTypeByName(name))(**fields)


line = new("shop.v1.Order.Line", sku="a", state=1)
order = new("shop.v1.Order", id="7", lines=[line], prices={2**60: 1.5})
request = new("old.Request", id=1, result=[{"url": "/", "state": 1}])
for name, message, topic in [("Protobuf", order, "orders"), ("a nested message", line, "lines"), ("an import", request, "requests")]:
    write(name, ProtobufSerializer(type(message), client), message, plain(message), topic)
write("Protobuf with a GUID", ProtobufSerializer(type(line), guids, in_header), line, plain(line), "guid-lines")

click = {"$schema": "http://json-schema.org/draft-07/schema#", "title": "Click", "type": "object", "properties": {"n": {"type": "integer"}}}
write("JSON Schema", JSONSerializer(json.dumps(click), client), {"n": 2**60 + 1}, {"n": 2**60 + 1}, "clicks")
print(json.dumps(written))
