// @needs kafka python @gate

import assert from "node:assert/strict";
import { servers } from "../../../../dev/servers/shared";
import { inEnglish } from "../../../../src/core/text";
import { decodedLine } from "../../../../src/core/values/decoded-json";
import { planned } from "../../../support/editor";
import { NEVER } from "../../../support/session";
import { apply, Editor, toExport } from "../edits/editor";
import { Librdkafka } from "../librdkafka";
import { at } from "../opened";
import { avroRecord, fixedRegistry } from "../registry/fixed-registry";
import { Tools } from "../tools";

const { kafka } = servers();
const tools = new Tools(kafka);
const client = new Librdkafka(tools.bootstrap);
const newTopic = tools.topicFactory("schema-ids");

const ORDER = avroRecord("Order", { a: "long", b: "long", c: "long" });
const frame = (id: number, body: string) => `\0\0\0\0${String.fromCharCode(id)}${body}`;
/** The Long 20,000,000, which is also the ID 1 and three longs of Avro. */
const LONG = frame(1, "\x31\x2d\0");
/** Bodies of an order that make 8 and 9 bytes with their ID, and one that ends too early. */
const [SHORT, LONGER, DAMAGED] = ["\x02\x04\x06", "\x80\x01\x04\x06", "\x80\x80\x80\x80"];

describe("schema IDs of records that are copied to another registry", () => {
  const opened: { close(): unknown }[] = [];
  let copies = 0;

  async function connect(schemas: Parameters<typeof fixedRegistry>[0]): Promise<Editor> {
    const registry = await fixedRegistry(schemas);
    const editor = await Editor.open({ brokers: kafka.brokers, "registry.url": registry.url });
    opened.push(editor, registry);
    return editor;
  }

  const registered = (subject: string, id: number) => ({
    [id]: ORDER,
    [`${id}/versions`]: [{ subject, version: 1 }],
    [`/subjects/${subject}/versions/latest`]: { ...ORDER, id, subject, version: 1 },
  });
  const connectTarget = (subject: string) =>
    connect({ 1: avroRecord("Refund", { euros: "int" }), ...registered(subject, 5) });

  /** The order has the ID 1 at the source, and 5 at the target. */
  async function copy(subject: string, role: "key" | "value", parts: readonly string[], partitions = 1) {
    const [source, target] = [await newTopic(`${++copies}`), await newTopic(`${copies}-copy`, partitions)];
    await tools.produce(
      source,
      parts.map((part) => ({ value: "v", [role]: Buffer.from(part, "latin1") })),
    );
    const name = subject.replace("TOPIC", source);
    const file = await (await connect(registered(name, 1))).export({ places: [at("topics", source)] });
    const plan = await (await connectTarget(name)).planImport(file, target);
    const outcome = await apply(plan);
    assert.deepEqual([outcome.failed, outcome.left], [[], []]);
    const records = await client.read(target);
    return { plan: planned(plan), records, parts: records.map((record) => record[role]) };
  }

  after(async () => {
    for (const resource of opened) await resource.close();
    await tools.cleanUp();
  });

  it("keeps Long keys that happen to decode with a schema of another subject, also with a window", async () => {
    const { plan, parts } = await copy("shop.Order", "key", [LONG]);
    assert.equal(Buffer.from(parts[0] ?? "", "latin1").readBigInt64BE(), 20_000_000n);
    assert.match(plan, /Keys of 8 bytes are not changed/);
    const windowed = `${LONG}\0\0\x01\x8b\xcf\xe5\x68\0`;
    assert.deepEqual((await copy("shop.Order", "key", [windowed])).parts, [windowed]);
  });

  for (const [kind, bytes] of Object.entries({ small: frame(42, "\xff\x80\x81\xfe"), large: "\0\x01\x02\xff\xfe\x80" }))
    it(`brings back bytes that begin like a ${kind} ID which no registry has`, async () => {
      const value = Buffer.from(bytes, "latin1");
      const [topic, orders] = [await newTopic(kind), await newTopic(`${kind}-orders`)];
      await tools.produce(topic, [{ value }]);
      await tools.produce(orders, [{ value: Buffer.from(frame(1, LONGER), "latin1") }]);
      const [editor, unregistered] = [
        await connect(registered(`${orders}-value`, 1)),
        await Editor.open({ brokers: kafka.brokers }),
      ];
      opened.push(unregistered);
      const { item } = (await editor.records(topic))[0]?.hit ?? assert.fail();
      const json = decodedLine(await item.decoded("value"));
      assert.equal(json, `{"base64":"${value.toString("base64")}"}`);
      if (kind === "small")
        assert.match(inEnglish(item.problem("value") ?? assert.fail()), /begin like the schema ID 42/);
      const plans = [
        await editor.planImport(await editor.export({ places: [at("topics", topic)] }), topic),
        await editor.planImport(`[${json}]`, topic),
        await unregistered.planImport(`[${json}]`, topic),
        await editor.planImport(`{"topic":"${topic}","records":[{"value":${json}}]}`, topic, { as: "records" }),
        await editor.edits.plan("produce", [at("topics", topic)], { value }, NEVER),
        await editor.planImport(`[${json}]`, orders),
      ];
      for (const plan of plans) await apply(plan);
      const written = [...(await editor.records(topic)), ...(await editor.records(orders)).slice(0, 1)];
      assert.deepEqual(
        written.map((record) => Buffer.from(record.value ?? [])),
        Array(plans.length + 1).fill(value),
      );
    });

  it("keeps a Long key for which release 0.4.0 has exported a schema", async () => {
    const topic = await newTopic("released");
    const file = toExport([
      { schemaId: 1, topic: "t", part: "key", subjects: ["shop.Order"], type: "AVRO", ...ORDER },
      { topic: "t", key: LONG, value: "v" },
    ]);
    await apply(await (await connectTarget("shop.Order")).planImport(file, topic));
    assert.equal((await client.read(topic))[0]?.key, LONG);
  });

  it("translates keys of 8 bytes under the topic's own subject", async () => {
    assert.deepEqual((await copy("TOPIC-key", "key", [frame(1, SHORT)])).parts, [frame(5, SHORT)]);
  });

  for (const [first, body] of Object.entries({ "has 8 bytes": SHORT, "is damaged": DAMAGED }))
    it(`translates all values if the first ${first}`, async () => {
      const bodies = [body, body, LONGER, SHORT];
      const framed = (id: number) => bodies.map((one) => frame(id, one));
      const { plan, parts } = await copy("orders-value", "value", framed(1));
      assert.deepEqual(parts, framed(5));
      assert.doesNotMatch(plan, /misread/);
    });

  it("warns if no value proves its ID", async () => {
    const { plan, parts } = await copy("orders-value", "value", [frame(1, SHORT)]);
    assert.deepEqual(parts, [frame(1, SHORT)]);
    assert.match(plan, /Values of 8 bytes are not changed/);
  });

  it("sends a key to one partition, whether it comes before or after the proof of its ID", async () => {
    const shorts = [..."\x02\x04\x06\x08\x0a\x0c"].map((last) => `\x02\x04${last}`);
    const bodies = [...shorts, LONGER, ...shorts];
    const keys = bodies.map((body) => frame(1, body));
    const { plan, records, parts } = await copy("shop.Order", "key", keys, 5);
    assert.match(plan, /^Import 13 records/);
    assert.deepEqual(parts.toSorted(), bodies.map((body) => frame(5, body)).sort());
    assert.equal(new Set(records.map(({ key, partition }) => `${key} ${partition}`)).size, 7);
  });
});
