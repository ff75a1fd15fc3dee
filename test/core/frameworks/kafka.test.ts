import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import type { LoggedRecord, LogOffsets, LogSource } from "../../../src/core/contract/log-changes";
import { holdsDeadLetters, toMainTopic } from "../../../src/core/frameworks/dead-letters";
import { originTopic } from "../../../src/decoders/schemas/subjects";
import { MarkBudget } from "../../../src/features/changes/copy";
import { readNewRecords } from "../../../src/features/changes/marks/new-records";
import { RecordStore } from "../../../src/features/changes/packed/record-store";
import { findDuplicateRecords } from "../../../src/features/changes/rules/duplicate-record";
import { readOrigin } from "../../../src/systems/kafka/transfer/import/dead-letters";
import { finish } from "../../features/changes/rules/sample-changes";
import { loadRecords } from "./recording/recorded";

/** The subject and the number of records of each `duplicate-record` finding. @param bytes the budget for values */
async function findDuplicates(topic: string, records: readonly LoggedRecord[] = loadRecords(topic), bytes = 1e6) {
  const to = BigInt(records.length);
  const log: Pick<LogSource, "read"> = { read: async () => ({ records, transactionEnds: [], gaps: [], next: to }) };
  const budget = new MarkBudget(1_000, bytes);
  const { changes } = await readNewRecords(
    (signal, call) => call(log as LogSource, signal),
    { store: new RecordStore(budget), topicAddress: root("p", "kafka"), range: { topic, partition: 0, from: 0n, to } },
    { end: 0n } as LogOffsets,
    { budget, signal: new AbortController().signal, onRead: () => {} },
  );
  assert.equal(changes.length, records.length);
  return finish(findDuplicateRecords(changes)).map(({ subject, items }) => [subject, items.length]);
}

/** Two equal records; a header counts them. */
const twice = (key: string, value: string, header?: string): LoggedRecord[] =>
  [0n, 1n].map((offset) => ({
    offset,
    key: Buffer.from(key),
    value: Buffer.from(value),
    headers: header ? [{ key: Buffer.from(header), value: Buffer.from(`${offset}`) }] : [],
    isHeldBack: false,
  }));

describe("retries in Kafka", () => {
  it("are no duplicates if Spring counts them, under any topic name", async () => {
    const records = loadRecords("bookings-retry");
    for (const topic of ["bookings-retry", "later"]) assert.deepEqual(await findDuplicates(topic, records), []);
    assert.deepEqual(await findDuplicates("bookings-retry", records, 0), []);
    const bare = records.map((record) => ({ ...record, headers: [] }));
    assert.deepEqual(await findDuplicates("bookings-retry", bare), [["bookings-retry", 2]]);
  });

  it("do not hide a record that was sent twice", async () => {
    for (const [topic, copies] of Object.entries({ refunds: 2, "refunds-again": 4, "refunds-dlt": 2 }))
      assert.deepEqual(await findDuplicates(topic), [[topic, copies]]);
  });

  it("need both a retry topic and a counter without Spring", async () => {
    for (const header of ["x-retry-count", "attempt", "retries"]) {
      assert.deepEqual(await findDuplicates("orders.retry.5s", twice("7", "order 7", header)), []);
      assert.deepEqual(await findDuplicates("orders", twice("7", "order 7", header)), [["orders", 2]]);
    }
    assert.deepEqual(await findDuplicates("orders-retry", twice("7", "order 7", "traceparent")), [["orders-retry", 2]]);
  });
});

describe("the internal topics of frameworks", () => {
  for (const [kind, topic] of Object.entries({ configuration: "etl-a", offsets: "etl-b", status: "etl-c" }))
    it(`may repeat Connect's ${kind} under any name`, async () => {
      assert.deepEqual(await findDuplicates(topic), []);
      const foreign = loadRecords(topic).map((record) => ({ ...record, key: Buffer.from(`my-${record.key}`) }));
      assert.equal((await findDuplicates(topic, foreign)).length, 1);
    });

  it("include neither a connector's output nor an application's similar keys", async () => {
    assert.deepEqual(await findDuplicates("lines"), [["lines", 2]]);
    for (const key of ["task-7", "commit-7", "connector-7", "status-task-7", '["a",7]'])
      for (const value of ['{"state":"DONE","id":7}', '{"properties":{"id":7}}'])
        assert.deepEqual(await findDuplicates("work", twice(key, value)), [["work", 2]], key);
  });

  it("include those of a foreign-key join with a generated name", async () => {
    const topic = "shop-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000006-topic";
    assert.deepEqual(await findDuplicates(topic, twice("7", "order 7")), []);
  });
});

describe("dead letters", () => {
  for (const [topic, origin] of Object.entries({ "refunds-dlt": "refunds", "lines.errors": "lines" }))
    it(`in ${topic} have one origin for Send Again, schemas and rules`, () => {
      for (const record of loadRecords(topic)) {
        assert.equal(readOrigin(record).topic, origin);
        assert.equal(originTopic({ name: topic, role: "value", headers: record.headers }), origin);
      }
      assert.equal(toMainTopic(topic), origin);
      assert.ok(holdsDeadLetters({ path: topic, member: "0@0" }));
    });

  it("are not in every name that mentions errors", () => {
    for (const path of ["errors", "error-reports", "orders-retry"])
      assert.ok(!holdsDeadLetters({ path, member: "0@0" }), path);
    assert.ok(!holdsDeadLetters({ path: "user:7:form_errors", delimiter: ":" }));
  });
});
