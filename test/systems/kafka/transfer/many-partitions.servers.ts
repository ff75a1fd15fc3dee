// @needs kafka python @gate

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { servers } from "../../../../dev/servers/shared";
import type { Address } from "../../../../src/core/address";
import { MarkBudget } from "../../../../src/features/changes/copy";
import { takeLogMark } from "../../../../src/features/changes/marks/log-mark";
import { told } from "../../../support/editor";
import { NEVER } from "../../../support/session";
import { apply, Editor, toExport } from "../edits/editor";
import { Librdkafka } from "../librdkafka";
import { at } from "../opened";
import { Tools } from "../tools";
import { RequestCounter } from "./request-counter";

const { kafka } = servers();
const tools = new Tools(kafka);
const client = new Librdkafka(tools.bootstrap);
const newTopic = tools.topicFactory("many-partitions");
const repeat = <T>(length: number, create: (index: number) => T) => Array.from({ length }, (_, index) => create(index));

/** One request for each partition or topic would be several times as many. */
const MAX_REQUESTS = 12;

const listRecords = (content: string): readonly { topic: string; partition: number; value: string }[] =>
  content
    .split("\n")
    .filter((line) => line.includes('"offset"'))
    .map((line) => JSON.parse(line));

describe("transfers of many partitions and topics", () => {
  const counter = new RequestCounter();
  let editor: Editor;

  async function withFewRequests<T>(work: () => Promise<T>): Promise<T> {
    const { result, requests } = await counter.measure(work);
    assert.ok(requests <= MAX_REQUESTS, `${requests} requests`);
    return result;
  }

  before(async () => {
    editor = await Editor.open({ brokers: kafka.brokers }, { sent: counter.sent });
  });

  after(async () => {
    await editor?.close();
    await tools.cleanUp();
  });

  it("exports, imports and compares the partitions of a compacted topic together", async () => {
    const topic = await newTopic("wide", 60, { "cleanup.policy": "compact" });
    const records = repeat(120, (nth) => ({ partition: nth >> 1, key: `key ${nth}`, value: `${nth}` }));
    await tools.produce(topic, records);
    const content = await withFewRequests(() => editor.export({ places: [at("topics", topic)] }));
    const source = editor.session.changes;
    assert.ok(source?.kind === "log");
    const reading = { budget: new MarkBudget(), signal: NEVER, onRead() {} };
    const mark = await takeLogMark(at("topics", topic), (signal, call) => call(source, signal), reading);

    const plan = await withFewRequests(() => editor.planImport(content, topic));
    assert.deepEqual(told(await withFewRequests(() => apply(plan))), ["Sent 120 records."]);
    assert.equal((await withFewRequests(() => mark.compare(reading))).changes.length, 120);
    assert.deepEqual(
      (await client.consume(topic)).toSorted((one, other) => one.partition - other.partition),
      repeat(60, (partition) => records.filter((record) => record.partition === partition)).flatMap((own) => [
        ...own,
        ...own,
      ]),
    );
  });

  it("exports and imports topics together", async () => {
    const topics = repeat(30, (nth) => `many-partitions-topic-${nth}`);
    await tools.createTopics(...topics.map((topic) => ({ topic, numPartitions: 1 })));
    const records = topics.map((topic) => ({ topic, value: topic }));
    const file = JSON.stringify({ records });
    await apply(await withFewRequests(() => editor.planImport(file, at(), { name: "all.kafka.json" })));
    const places = topics.map((topic) => at("topics", topic)) as [Address, ...Address[]];
    const content = await withFewRequests(() => editor.export({ places }));
    const plan = await withFewRequests(() => editor.planImport(content, at()));
    assert.deepEqual(told(await withFewRequests(() => apply(plan))), ["Sent 30 records."]);
    assert.deepEqual(
      listRecords(await editor.export({ places })).map(({ topic, value }) => ({ topic, value })),
      records.flatMap((record) => [record, record]),
    );
  });

  it("exports batches that no shared response has room for, and leaves out aborted and open transactions", async () => {
    const topic = await newTopic("mixed", 40);
    // The last ones fill more than one response, and one exceeds what a partition gets of it.
    const values = repeat(40, (nth) => randomBytes(nth === 5 ? 300_000 : nth < 15 ? 5 : 100_000).toString("hex"));
    for (const [partition, value] of values.entries()) await tools.produce(topic, [{ value }], partition);
    const producer = tools.client.producer({ transactionalId: topic, idempotent: true });
    await producer.connect();
    try {
      const aborted = await producer.transaction();
      await aborted.send({ topic, messages: [{ partition: 1, value: "aborted" }] });
      await aborted.abort();
      const open = await producer.transaction();
      await open.send({ topic, messages: [{ partition: 2, value: "open" }] });
      const content = await editor.export({ places: [at("topics", topic)] });
      await open.abort();
      const exported = listRecords(content).toSorted((one, other) => one.partition - other.partition);
      assert.deepEqual(
        exported.map(({ value }, nth) => value === values[nth]),
        values.map(() => true),
      );
      assert.match(content, /transaction in \S+ is still open/);
    } finally {
      await producer.disconnect();
    }
  });

  it("stops at a key that another client has written, and sends each record of the other partitions once", async () => {
    const topic = await newTopic("contested", 4, { "cleanup.policy": "compact" });
    const records = repeat(4, (partition) => ({ partition, key: `key ${partition}`, value: "ours" }));
    const plan = await editor.planImport(toExport(records), topic);
    await tools.produce(topic, [
      { partition: 1, key: "another key", value: "theirs" },
      { partition: 2, key: "key 2", value: "theirs" },
    ]);
    const outcome = await apply(plan);
    assert.match(told(outcome).join(" "), /Sent 3 of 4 records.*Another client has written these keys.*: key 2\./);
    assert.ok(outcome.rest);
    assert.deepEqual(told(await apply(outcome.rest)), ["Sent 1 record."]);
    const ours = (await client.consume(topic)).filter(({ value }) => value === "ours");
    assert.deepEqual(
      ours.toSorted((one, other) => one.partition - other.partition),
      records,
    );
  });
});
