import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import type { RegisteredSchema, SchemaRegistry } from "../../../../src/core/contract/decoding";
import { Failure } from "../../../../src/core/failure";
import { text } from "../../../../src/core/text";
import { createDecoder } from "../../../../src/decoders/decode";
import type { DecodeRules } from "../../../../src/decoders/rule";
import type { LogRecord } from "../../../../src/systems/kafka/client/records/record-cursor";
import { recordDocument } from "../../../../src/systems/kafka/documents/records";
import { writeJson } from "../../../../src/systems/kafka/records/json";
import { RecordDecoder } from "../../../../src/systems/kafka/records/record-decoder";
import { NEVER } from "../../../support/session";

const ORDER: RegisteredSchema = {
  type: "AVRO",
  id: 7,
  subjects: [{ subject: "orders-value", version: 3 }],
  text: '{"type":"record","name":"Order","namespace":"shop","fields":[{"name":"id","type":"long"},{"name":"state","type":"string"}]}',
  references: new Map(),
};
/** Has one schema. */
const registry: SchemaRegistry = {
  schema: async (id) => {
    if (id === ORDER.id) return ORDER;
    throw new Failure({
      code: "notFound",
      what: text("The schema registry at {0} does not have this schema.", "registry:80"),
    });
  },
};

const hex = (written: string) => Buffer.from(written, "hex");
const order = hex("00000000072a066e6577");

interface Given {
  readonly topic?: string;
  readonly rules?: DecodeRules;
  readonly key?: Uint8Array;
  readonly headers?: Readonly<Record<string, Uint8Array>>;
}

/** What the document of a record says of its parts. */
async function documentOf(value: Uint8Array, { topic = "orders", rules, key, headers = {} }: Given = {}) {
  const record: LogRecord = {
    offset: 0n,
    timestamp: -1n,
    timestampType: "CreateTime",
    key: key ?? null,
    value,
    headers: Object.entries(headers).map(([name, bytes]) => ({ key: Buffer.from(name), value: bytes })),
  };
  const more = { outcome: "plain", codec: "none", leaderEpoch: 0, producerId: -1n } as const;
  const meanings = await new RecordDecoder(createDecoder({ registry, rules })).meanings(topic, record, NEVER);
  const entry = { is: "record", offset: 0n, record, ...more } as const;
  const written = writeJson(recordDocument({ topic, partition: 0 }, entry, meanings));
  return { ...JSON.parse(written), written };
}

describe("the document of a Kafka record", () => {
  it("has what the value means, with the schema that says so", async () => {
    const { value, format, schema, problems } = await documentOf(order);
    assert.deepEqual(value, { id: 21, state: "new" });
    assert.deepEqual(format, { key: "null", value: "avro" });
    assert.deepEqual(schema, { value: { name: "shop.Order", version: 3, id: 7 } });
    assert.equal(problems, undefined);
  });

  it("writes text and JSON as they are, with every digit", async () => {
    const json = '{"id":9007199254740993,"price":1.50}';
    const { written, format, schema } = await documentOf(Buffer.from(json), { key: Buffer.from("k-1") });
    assert.match(written, /"id": 9007199254740993,\s+"price": 1\.50/);
    assert.deepEqual(format, { key: "text", value: "json" });
    assert.equal(schema, undefined);
  });

  it("says for each decoder why it failed, and has the bytes", async () => {
    const bytes = hex("00000000080102");
    const { value, format, problems } = await documentOf(bytes, { rules: { orders: "gzip > json" } });
    assert.deepEqual(value, { base64: bytes.toString("base64") });
    assert.equal(format.value, "base64");
    assert.equal(problems.value.length, 2);
    assert.match(problems.value[0], /^gzip > json, at byte 0: /);
    assert.equal(
      problems.value[1],
      "registry: The bytes begin like the schema ID 8, which the registry does not have.",
    );
  });

  it("decodes text where a rule says what it is, and what Kafka Connect has wrapped", async () => {
    const rules = { "or*": "csv" };
    assert.deepEqual((await documentOf(Buffer.from("a,b\n1,2\n"), { rules })).format.value, "csv");
    const wrapped = '{"schema":{"type":"int32","name":"org.apache.kafka.connect.data.Date"},"payload":19000}';
    const connect = await documentOf(Buffer.from(wrapped));
    assert.equal(connect.value, "2022-01-08");
    assert.equal(connect.format.value, "json > connect");
  });

  it("decodes keys and headers, and calls a guess one", async () => {
    const packed = gzipSync('{"trace":1}');
    const { key, format, headers } = await documentOf(Buffer.from("x"), {
      key: hex("08ac021203616263"),
      headers: { plain: Buffer.from("yes"), packed, bytes: hex("ff00") },
    });
    assert.deepEqual(key, { 1: 300, 2: "abc" });
    assert.deepEqual(format, { key: "protobuf-fields (a guess)", value: "text" });
    assert.deepEqual(headers, { plain: "yes", packed: { trace: 1 }, bytes: { base64: "/wA=" } });
  });

  it("marks guessed headers", async () => {
    const { headers, format } = await documentOf(Buffer.from("x"), { headers: { hops: hex("00000003") } });
    assert.deepEqual([headers, format.headers], [{ hops: 3 }, { hops: "int32 (a guess)" }]);
  });

  it("reads the numbers that Spring writes into headers of dead letters", async () => {
    const { headers } = await documentOf(Buffer.from("x"), {
      headers: {
        "kafka_dlt-original-partition": hex("00000002"),
        "kafka_dlt-original-offset": hex("000000000000002a"),
        "retry_topic-original-timestamp": hex("019b7d2a4800"),
        "kafka_dlt-exception-message": Buffer.from("boom"),
        kafka_offset: Buffer.from("12"),
      },
    });
    assert.deepEqual(headers, {
      "kafka_dlt-original-partition": 2,
      "kafka_dlt-original-offset": 42,
      "retry_topic-original-timestamp": new Date(0x019b7d2a4800).toISOString(),
      "kafka_dlt-exception-message": "boom",
      kafka_offset: "12",
    });
  });
});
