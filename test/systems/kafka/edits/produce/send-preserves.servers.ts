// @needs kafka python @gate

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { CompressionTypes } from "kafkajs";
import { servers } from "../../../../../dev/servers/shared";
import { planned, told } from "../../../../support/editor";
import { countKeyPlaces, Librdkafka } from "../../librdkafka";
import { at } from "../../opened";
import { avroRecord, fixedRegistry } from "../../registry/fixed-registry";
import { Tools } from "../../tools";
import { apply, Editor } from "../editor";

const { kafka } = servers();
const tools = new Tools(kafka);
const client = new Librdkafka(tools.bootstrap);
const newTopic = tools.topicFactory("send-preserves");
const OWN = {};
const KEYS = Array.from({ length: 60 }, (_, at) => `order-${at}`);

describe("what Send Again preserves", () => {
  let editor: Editor;
  const opened: { close(): unknown }[] = [];

  async function connect(schemas?: Parameters<typeof fixedRegistry>[0]): Promise<Editor> {
    const registry = schemas && (await fixedRegistry(schemas));
    const values = { brokers: kafka.brokers, ...(registry && { "registry.url": registry.url }) };
    const connected = await Editor.open(values, { rules: { "*-longs#key": "int64" } });
    opened.push(connected, ...(registry ? [registry] : []));
    return connected;
  }

  before(async () => {
    editor = await connect();
  });

  after(async () => {
    for (const resource of opened) await resource.close();
    await tools.cleanUp();
  });

  it("keeps the order of offsets, whatever the rows and timestamps say, and sends a repeated hit once", async () => {
    const topic = await newTopic("order");
    const states = ["created", "paid", "shipped"];
    await tools.produce(
      topic,
      states.map((value, at) => ({ key: "k", value, timestamp: `${Date.now() - at * 1_000}` })),
    );
    const records = await editor.records(topic);
    await apply(await editor.planSend([...records, ...records], OWN));
    assert.deepEqual(await client.values(topic), [...states, ...states]);
  });

  it("keeps librdkafka's partitions, also through another connection", async () => {
    const topic = await newTopic("partitions", 6);
    await client.produce(topic, KEYS);
    const records = await editor.records(topic);
    for (const target of [editor, await connect()]) {
      const plan = await target.planSend(records, OWN);
      assert.doesNotMatch(planned(plan), /Partitioner|recent records/);
      await apply(plan);
    }
    const all = await client.consume(topic);
    assert.deepEqual([all.length, countKeyPlaces(all)], [180, 60]);
    const wider = (await editor.export({ places: [at("topics", topic)] })).replace('Count":6', 'Count":12');
    assert.match(planned(await editor.planImport(wider, topic, { sendAgain: OWN })), /CRC32/);
  });

  it("follows the partitioner of another topic, or names the one it assumes", async () => {
    const [source, target] = [await newTopic("source"), await newTopic("target", 6)];
    await client.produce(source, KEYS);
    const records = await editor.records(source);
    assert.match(planned(await editor.planSend(records, target)), /murmur2 \(Java\)\. If the topic's producers/);
    await client.produce(target, KEYS);
    await apply(await editor.planSend(records, target));
    const all = await client.consume(target);
    assert.deepEqual([all.length, countKeyPlaces(all)], [120, 60]);
  });

  it("returns a dead letter to the partition in its header", async () => {
    const [dead, topic] = [await newTopic("dead"), await newTopic("original", 6)];
    const spring = { "kafka_dlt-original-topic": topic, "kafka_dlt-original-partition": Buffer.of(0, 0, 0, 4) };
    const connect = { "__connect.errors.topic": topic, "__connect.errors.partition": "5" };
    await tools.produce(dead, [
      { key: "k", value: "spring", headers: spring },
      { key: "k", value: "connect", headers: connect },
    ]);
    await apply(await editor.planSend(await editor.records(dead), { returnsAs: "unchanged" }));
    const places = (await client.consume(topic)).map(({ partition, value }) => `${partition} ${value}`);
    assert.deepEqual(places.sort(), ["4 spring", "5 connect"]);
  });

  it("refuses a schema ID that means something else in the target, and warns if that is unknown", async () => {
    const topic = await newTopic("schemas");
    await tools.produce(topic, [{ value: Buffer.of(0, 0, 0, 0, 1, 14) }]);
    const records = await (await connect({ 1: avroRecord("Order", { quantity: "int" }) })).records(topic);
    const refunds = await connect({ 1: avroRecord("Refund", { euros: "int" }) });
    await assert.rejects(refunds.planSend(records, OWN), /the ID 1 belongs to a different schema/);
    await assert.rejects((await connect({})).planSend(records, OWN), /no schema with the ID 1/);
    assert.match(planned(await editor.planSend(records, OWN)), /1 schema ID could not be compared/);
    const plan = await (await connect({ 1: avroRecord("Order", { quantity: "int" }, 2) })).planSend(records, OWN);
    assert.doesNotMatch(planned(plan), /compared/);
    assert.match(planned(plan), /"quantity": ?7/);
    await apply(plan);
    assert.deepEqual(await client.values(topic), ["\0\0\0\0\x01\x0e", "\0\0\0\0\x01\x0e"]);
  });

  it("leaves out records of aborted and open transactions", async () => {
    const [topic, target] = [await newTopic("transactions"), await newTopic("committed")];
    const producer = tools.client.producer({
      transactionalId: topic,
      maxInFlightRequests: 1,
      idempotent: true,
      transactionTimeout: 900_000,
    });
    opened.push({ close: () => producer.disconnect() });
    await producer.connect();
    const begin = async (value: string) => {
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: [{ value }] });
      return transaction;
    };
    await (await begin("committed")).commit();
    await (await begin("aborted")).abort();
    const open = await begin("open");
    const records = await editor.records(topic);
    const exported = await editor.export({ places: [at("topics", topic)] });
    const plan = await editor.planSend(records, target);
    await open.abort();
    assert.deepEqual(exported.match(/"value":"\w+"/g), ['"value":"committed"']);
    assert.match(exported, /"complete":false.* is still open/);
    await apply(plan);
    assert.deepEqual(await client.values(target), ["committed"]);
    assert.match(planned(plan), /1 record whose transaction was aborted/);
    await assert.rejects(
      editor.planSend(
        records.filter(({ hit }) => hit.outcome),
        target,
      ),
      /no records to send.*aborted/,
    );
  });

  it("splits batches that exceed max.message.bytes", async () => {
    const [source, target] = [await newTopic("many"), await newTopic("small", 1, { "max.message.bytes": "100000" })];
    const values = Array.from({ length: 200 }, () => randomBytes(750).toString("base64"));
    await tools.produce(
      source,
      values.map((value) => ({ value })),
    );
    const outcome = await apply(await editor.planSend(await editor.records(source), target));
    assert.deepEqual(told(outcome), ["Sent 200 records."]);
    assert.deepEqual(await client.values(target), values);
  });

  it("compresses a large record, and writes nothing if one is too large even so", async () => {
    const [topic, tiny] = [await newTopic("large"), await newTopic("tiny", 1, { "max.message.bytes": "500" })];
    const messages = ["before", "x".repeat(2_000_000), "after"].map((value) => ({ key: "k", value }));
    const producer = tools.client.producer();
    await producer.connect();
    await producer.send({ topic, messages, compression: CompressionTypes.GZIP }).finally(() => producer.disconnect());
    const records = await editor.records(topic);
    await assert.rejects(editor.planSend(records, tiny), /@1 cannot be sent.* exceeds max.message.bytes/);
    await apply(await editor.planSend(records, OWN));
    const printed = await tools.tool("consumer.ConsoleConsumer", [
      "--topic",
      topic,
      "--partition",
      "0",
      "--offset",
      "3",
      "--max-messages",
      "3",
      "--timeout-ms",
      "30000",
    ]);
    assert.deepEqual(
      printed.match(/^(before|x+|after)$/gm)?.map(({ length }) => length),
      [6, 2_000_000, 5],
    );
  });

  it("states what compaction discards, and refuses what the target's rule cannot read", async () => {
    const topic = await newTopic("compacted", 1, { "cleanup.policy": "compact" });
    await tools.produce(topic, [
      { key: "a", value: "1" },
      { key: "b", value: "1" },
      { key: "b", value: null },
    ]);
    const records = await editor.records(topic);
    assert.match(
      planned(await editor.planSend(records, OWN)),
      /again\? This cannot be undone\. .* Compaction .* overwrites up to 1 and deletes up to 1 of them\./,
    );
    await assert.rejects(editor.planSend(records, await newTopic("longs")), /Key \(\S+@0\) does not match the format/);
  });
});
