"""The schemas of an order, as a project would have them in its generated code."""

AVRO = {
    "type": "record",
    "name": "Order",
    "fields": [
        {"name": "id", "type": "long"},
        {"name": "tier", "type": "string"},
        {"name": "amount", "type": "double"},
        {"name": "token", "type": "string"},
        {"name": "home", "type": {"type": "record", "name": "Home", "fields": [{"name": name, "type": "string"} for name in ("city", "street")]}},
        {"name": "note", "type": ["null", "string"]},
        {"name": "day", "type": "string"},
    ],
}


def define_message():
    from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

    file = descriptor_pb2.FileDescriptorProto(name="order.proto", package="shop", syntax="proto3")
    types = {"id": {"type": "TYPE_INT32"}, "amount": {"type": "TYPE_DOUBLE"}, "home": {"type": "TYPE_MESSAGE", "type_name": ".shop.Home"}}
    for record in AVRO, AVRO["fields"][4]["type"]:
        message = file.message_type.add(name=record["name"])
        for number, field in enumerate(record["fields"], 1):
            message.field.add(name=field["name"], number=number, label="LABEL_OPTIONAL", **types.get(field["name"], {"type": "TYPE_STRING"}))
    added = descriptor_pool.Default().AddSerializedFile(file.SerializeToString())
    return message_factory.GetMessageClass(added.message_types_by_name["Order"])
