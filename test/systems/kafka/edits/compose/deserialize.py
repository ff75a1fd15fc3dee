"""
Prints what Confluent's own deserializers read from records, in the form of serialize.py's `means`.
python deserialize.py <registry> <JSON list of {kind, topic, hex, headers}>
"""
import base64, json, os, sys

top = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../../../decoders/vectors")
sys.path.insert(0, top)
sys.dont_write_bytecode = True
from canonical import canonical, plain
from confluent_kafka.schema_registry import SchemaRegistryClient
from confluent_kafka.schema_registry.avro import AvroDeserializer
from confluent_kafka.schema_registry.json_schema import JSONDeserializer
from confluent_kafka.schema_registry.protobuf import ProtobufDeserializer
from confluent_kafka.serialization import MessageField, SerializationContext
from google.protobuf import any_pb2, descriptor_pool, duration_pb2, field_mask_pb2, message_factory, struct_pb2, timestamp_pb2, wrappers_pb2

client = SchemaRegistryClient({"url": sys.argv[1]})
pool = descriptor_pool.Default()
for file in json.load(open(os.path.join(top, "protobuf.json")))["files"].values():
    pool.AddSerializedFile(base64.b64decode(file))


def read(kind, topic, hex, headers):
    data = bytes.fromhex(hex)
    context = SerializationContext(topic, MessageField.VALUE, [(key, bytes.fromhex(value)) for key, value in headers])
    if kind == "avro":
        return AvroDeserializer(client)(data, context)
    if kind == "json":
        return JSONDeserializer(None, schema_registry_client=client)(data, context)
    message = message_factory.GetMessageClass(pool.FindMessageTypeByName(kind))
    return plain(ProtobufDeserializer(message, {"use.deprecated.format": False})(data, context))


print(json.dumps([canonical(read(**record)) for record in json.loads(sys.argv[2])]))
