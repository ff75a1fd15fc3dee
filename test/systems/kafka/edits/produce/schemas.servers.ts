// @needs kafka python @gate

import assert from "node:assert/strict";
import { join } from "node:path";
import { servers } from "../../../../../dev/servers/shared";
import { planned } from "../../../../support/editor";
import { NEVER } from "../../../../support/session";
import { Librdkafka } from "../../librdkafka";
import { at } from "../../opened";
import { runScript } from "../../registry/confluent";
import { ANY_JSON, avroRecord, type FixedRegistry, fixedRegistry } from "../../registry/fixed-registry";
import { Tools } from "../../tools";
import { apply, Editor } from "../editor";

const [AVRO, JSON_SCHEMA] = ["edits.schemas-avro", "edits.schemas-json"];
const { kafka } = servers();
const tools = new Tools(kafka);
const framed = (schema: number, rest: Uint8Array | string) =>
  Buffer.concat([Buffer.of(0, 0, 0, 0, schema), Buffer.from(rest)]);
const client = new Librdkafka(tools.bootstrap);
/** As Avro has `{"id":"o1","amount":5}`. */
const ORDER = Buffer.of(4, 0x6f, 0x31, 10);
const KEY = Buffer.of(4, 0x6f, 0x31);
const json = Buffer.from('{"id":"o1","amount":5}');

/** As confluent-kafka 2.16 for Python registers it. Its serializer encrypts with the schemas 10, 11 and 12, and with no other. */
const ENCRYPT = { name: "pii", kind: "TRANSFORM", mode: "WRITEREAD", type: "ENCRYPT", tags: ["PII"], disabled: false };
const CARD = avroRecord("Payment", { card: "string" });
const GUID = "11111111-2222-3333-4444-555555555555";
const WITH_RULES = {
  [`/schemas/guids/${GUID}`]: { ...ANY_JSON, ruleSet: { domainRules: [ENCRYPT] } },
  10: { ...CARD, ruleSet: { domainRules: [ENCRYPT] } },
  11: { ...CARD, ruleSet: { encodingRules: [{ ...ENCRYPT, type: "ENCRYPT_PAYLOAD" }] } },
  12: { ...ANY_JSON, ruleSet: { domainRules: [ENCRYPT] } },
  13: {
    ...CARD,
    ruleSet: {
      domainRules: [
        { ...ENCRYPT, disabled: true },
        { ...ENCRYPT, mode: "READ" },
      ],
    },
  },
  14: { ...CARD, ruleSet: { migrationRules: [{ ...ENCRYPT, type: "JSONATA", mode: "UPGRADE" }] } },
  15: { ...CARD, ruleSet: { domainRules: [ENCRYPT], enableAt: "GATEWAY" } },
  16: { ...CARD, ruleSet: { domainRules: [{ name: "luhn", kind: "CONDITION", mode: "WRITE", type: "CEL" }] } },
  "/subjects/edits.schemas-unused-value/versions/latest": { ...CARD, id: 13 },
  "/subjects/edits.schemas-secret-value/versions/latest": { ...CARD, id: 10, ruleSet: { domainRules: [ENCRYPT] } },
};

describe("writing where the records have schemas", () => {
  let editor: Editor;
  let registry: FixedRegistry;

  before(async () => {
    await tools.createTopics({ topic: AVRO, numPartitions: 5 }, { topic: JSON_SCHEMA, numPartitions: 1 });
    // The first partition has nothing, as it happens where a key or chance decides.
    await tools.produce(AVRO, [{ key: framed(3, KEY), value: framed(1, ORDER) }], 4);
    await tools.produce(JSON_SCHEMA, [{ value: framed(2, json) }]);
    registry = await fixedRegistry({
      1: avroRecord("Order", { id: "string", amount: "long" }),
      2: ANY_JSON,
      3: { schema: '"string"' },
      4: { schema: '"bytes"' },
      5: { schema: '["null","int","long","float","double","string"]' },
      ...WITH_RULES,
    });
    editor = await Editor.open({ brokers: kafka.brokers, "registry.url": registry.url });
  });

  after(async () => {
    await editor.close();
    registry.close();
    await tools.cleanUp();
  });

  const asked = async (topic: string) =>
    (await editor.form("produce", at("topics", topic))).flatMap(({ name, options }) =>
      /schema/i.test(name) ? [[name, ...(options ?? []).map(({ value }) => value)]] : [],
    );

  it("asks for the schemas of key and value, whichever partition has records", async () => {
    assert.deepEqual(await asked(AVRO), [
      ["schema", "1", "none"],
      ["keySchema", "3", "none"],
    ]);
    assert.deepEqual(await asked(JSON_SCHEMA), [["schema", "2", "none"]]);
  });

  it("says what becomes of it that goes out without one", async () => {
    const plan = await editor.plan("produce", at("topics", AVRO), { value: json, key: KEY });
    assert.match(planned(plan), /newest values begin with a registry schema ID \(1\)/);
    assert.match(planned(plan), /newest keys begin with a registry schema ID \(3\)/);
  });

  it("puts no number in front of what is not encoded as the others are", async () => {
    const plan = (topic: string, value: Buffer, schema: string) =>
      editor.plan("produce", at("topics", topic), { value, schema });
    await assert.rejects(plan(AVRO, json, "1"), { code: "invalid", message: /^The value is text, but / });
    await assert.rejects(plan(AVRO, framed(1, ORDER), "1"), { code: "invalid", message: /a second ID prepended/ });
    await assert.rejects(plan(JSON_SCHEMA, Buffer.from("x"), "2"), { code: "invalid", message: /is not JSON/ });
  });

  it("refuses what the schema cannot read", async () => {
    for (const answers of [
      { value: Buffer.from("{id:'o1',amount:5}"), schema: "1" },
      { value: ORDER.subarray(0, 3), schema: "1" },
      { value: framed(1, "{id:'o1'}") },
      { value: framed(99, ORDER) },
      { kind: "tombstone", key: framed(3, "K-9"), partition: "4" },
      { value: framed(1, json) },
      { kind: "tombstone", key: Buffer.from("K-9"), keySchema: "none", partition: "4" },
      // Valid Avro by accident: "F" is the length 35.
      { kind: "tombstone", key: Buffer.from("F".repeat(36)), keySchema: "3", partition: "4" },
    ])
      await assert.rejects(editor.do("produce", at("topics", AVRO), answers), { code: "invalid" });
    assert.equal((await client.consume(AVRO)).length, 1);
  });

  it("writes nothing behind a schema ID without a registry", async () => {
    const blind = await Editor.open({ brokers: kafka.brokers });
    const plan = blind.plan("produce", at("topics", AVRO), { value: ORDER, schema: "1" });
    await assert.rejects(
      plan.finally(() => blind.close()),
      /Add “registry”/,
    );
  });

  it("shows what the schema reads, and leads a key to its partition, also to delete it", async () => {
    const where = at("topics", AVRO);
    const plan = await editor.plan("produce", where, { value: ORDER, schema: "1", key: KEY, keySchema: "3" });
    assert.match(planned(plan), /Value \(9 B, avro\): .*"amount": ?5/);
    await apply(plan);
    await editor.do("produce", where, { kind: "tombstone", key: KEY, keySchema: "3" });
    const [first, ...written] = await client.consume(AVRO);
    assert.deepEqual(written, [first, { ...first, value: null }]);
    await editor.do("produce", at("topics", JSON_SCHEMA), { value: json, schema: "2" });
    assert.equal((await client.values(JSON_SCHEMA))[1], framed(2, json).toString("latin1"));
  });

  it("encodes a typed key with the topic's string schema, so that a tombstone has the producer's bytes", async () => {
    await editor.do("produce", at("topics", AVRO), { kind: "tombstone", key: Buffer.from("o1"), keySchema: "3" });
    const [first, ...written] = await client.consume(AVRO);
    assert.deepEqual(written.slice(2), [{ ...first, value: null }]);
  });

  it("refuses a text key where the keys are printable Avro with their schema in a header", async () => {
    const topic = "edits.schemas-header";
    const key = "7c1d52e0-93ab-4f06-8d21-5be0a4c7f318";
    const headers = { "apicurio.key.contentId": Buffer.of(0, 0, 0, 0, 0, 0, 0, 3) };
    await tools.createTopics({ topic, numPartitions: 1 });
    await tools.produce(topic, [{ key: `H${key}`, value: "v", headers }]);
    const plan = editor.plan("produce", at("topics", topic), { kind: "tombstone", key: Buffer.from(key) });
    await assert.rejects(plan, { code: "invalid", message: /^The key is text/ });
  });

  const draft = (topic: string, value: string, id: number) =>
    editor.plan("produceInEditor", at("topics", topic), {
      document: `{ "value": ${value}, "format": { "value": { "id": ${id} } } }`,
    });
  const newTopic = tools.topicFactory("edits.schemas");

  it("refuses to write in clear text what a rule encrypts, and names unchecked conditions", async () => {
    const [empty, secret] = [await newTopic("rules"), await newTopic("secret")];
    const card = '{ "card": "4222-2222" }';
    const refused = { code: "invalid", message: /the rule pii \(ENCRYPT/ };
    for (const id of [10, 11, 12]) await assert.rejects(draft(empty, card, id), refused);
    await assert.rejects(
      editor.plan("produce", at("topics", empty), { value: Buffer.from(card), schema: "12" }),
      refused,
    );
    const unframed = (topic: string) => editor.plan("produce", at("topics", topic), { value: Buffer.from(card) });
    await assert.rejects(unframed(secret), refused);
    assert.match(planned(await unframed(await newTopic("unused"))), /no schema ID, but the registry has the subject/);
    assert.deepEqual((await unframed(empty)).sideEffects, []);
    // An older version without the rule, in a topic whose latest version has it.
    await assert.rejects(draft(secret, card, 13), refused);
    for (const id of [13, 14, 15]) assert.deepEqual((await draft(empty, card, id)).sideEffects, []);
    assert.match(planned(await draft(empty, card, 16)), /not checked against these rules of its schema: luhn \(CEL\)/);

    await apply(await draft(empty, card, 13));
    assert.match(planned(await editor.planSend(await editor.records(empty), secret)), /The rule pii \(ENCRYPT\)/);

    const encrypted = framed(10, "\x08AQID");
    await tools.produce(secret, [{ value: encrypted }]);
    await assert.rejects(unframed(secret), refused);
    const original = at("topics", secret, "0", "0");
    const document = (await editor.edits.template?.(original, NEVER))?.content;
    const copy = await editor.plan("editAndResend", original, { document });
    assert.match(planned(copy), /sent as it is\. The rule pii \(ENCRYPT\) .* must already have been applied/);
    await apply(copy);
    assert.deepEqual(await client.values(secret), Array(2).fill(encrypted.toString("latin1")));
  });

  it("refuses clear text among encrypted records of any subject, also if a header names their schema", async () => {
    const value = '{"card":"AQID"}';
    const [byFrame, byHeader] = [await newTopic("by-frame"), await newTopic("by-header")];
    const headers = { __value_schema_id: Buffer.from(`01${GUID.replaceAll("-", "")}`, "hex") };
    await tools.produce(byFrame, [{ value: framed(12, value) }]);
    await tools.produce(byHeader, [{ value, headers }]);
    for (const topic of [byFrame, byHeader]) {
      for (const format of ["plain", "gzip > json"]) {
        const document = JSON.stringify({ value: { card: "4222-2222" }, format: { value: format } });
        await assert.rejects(editor.plan("produceInEditor", at("topics", topic), { document }), /the rule pii/);
      }
      const original = at("topics", topic, "0", "0");
      const document = (await editor.edits.template?.(original, NEVER))?.content;
      assert.match(planned(await editor.plan("editAndResend", original, { document })), /sent as it is/);
    }
  });

  it("writes top-level bytes and numbers of a union as Confluent's deserializer reads them", async () => {
    const topic = await newTopic("plain-types");
    await tools.produce(topic, [{ value: framed(4, '{"a":"hello world"}') }]);
    await apply(await draft(topic, '{ "base64": "aGk=" }', 4));
    await editor.do("produce", at("topics", topic), { value: Buffer.from("typed"), schema: "4" });
    const other = await draft(topic, "1234567.89", 5);
    assert.match(planned(other), /The value has schema 5, but the newest values have 4\./);
    await apply(other);
    const [, ...written] = (await client.values(topic)).map((value) =>
      Buffer.from(value ?? "", "latin1").toString("hex"),
    );
    const records = JSON.stringify(written.map((hex) => ({ kind: "avro", topic, hex, headers: [] })));
    assert.deepEqual(await runScript(join(__dirname, "../compose/deserialize.py"), registry.url, records), [
      '"0x6869"',
      '"0x7479706564"',
      "1234567.89",
    ]);
    const { content = "" } = (await editor.edits.template?.(at("topics", topic, "0", "0"), NEVER)) ?? {};
    assert.equal(Buffer.from(JSON.parse(content).value.base64, "base64").toString(), '{"a":"hello world"}');
  });

  it("says how a record differs from those of Spring, also if it comes from another topic", async () => {
    const [topic, other] = [await newTopic("spring"), await newTopic("foreign")];
    const headers = { __TypeId__: "com.shop.Order" };
    await tools.produce(
      topic,
      ["a", "b", "c"].map((key) => ({ key, value: '{"id":1}', headers })),
    );
    await tools.produce(other, [{ value: "id=1" }]);
    const document = (await editor.edits.template?.(at("topics", topic), NEVER))?.content;
    assert.deepEqual((await editor.plan("produceInEditor", at("topics", topic), { document })).sideEffects, []);
    assert.doesNotMatch(planned(await editor.planSend(await editor.records(topic), topic)), /newest/);
    for (const plan of [
      await editor.plan("produce", at("topics", topic), { value: Buffer.from("id=1") }),
      await editor.planSend(await editor.records(other), topic),
    ])
      assert.match(
        planned(plan),
        /Value is plain text, but .* JSON\..* may need: __TypeId__\..* key, unlike the newest/,
      );
  });

  it("still knows the schema after somebody wrote one without", async () => {
    await editor.do("produce", at("topics", AVRO), { value: json, partition: "0" });
    assert.deepEqual(await asked(AVRO), [
      ["schema", "1", "none"],
      ["keySchema", "3", "none"],
    ]);
  });
});
