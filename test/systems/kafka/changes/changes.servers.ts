// @needs kafka @gate

import assert from "node:assert/strict";
import { servers } from "../../../../dev/servers/shared";
import type { ApiChanges } from "../../../../src/api";
import { openObserver } from "../../../../src/standalone";
import { withCount } from "../../../support/count";
import { eventually } from "../../../support/eventually";
import { avroRecord, fixedRegistry } from "../registry/fixed-registry";
import { deleteTopic, Tools } from "../tools";

const { kafka } = servers();
const tools = new Tools(kafka);
const PREFIX = "changes.servers";
const createTopic = tools.topicFactory(PREFIX);

const toUri = (...path: readonly (string | number)[]): string => `cluster://p/kafka/topics/${path.join("/")}`;
/** Each change as its kind and the address below its topic. */
const summarize = ({ changes }: ApiChanges<string>): string[] =>
  changes.map(({ kind, uri }) => `${kind} ${uri.split("/").slice(6).join("@") || "topic"}`);

describe("changes in Kafka", () => {
  const profiles = [{ name: "p", connections: [{ system: "kafka", brokers: kafka.brokers }] }];
  const { api, close } = openObserver({ profiles, timeoutMs: 120_000 });
  const admin = tools.client.admin();

  before(() => admin.connect());

  after(async () => {
    await close();
    await admin.disconnect();
    await tools.cleanUp();
  });

  it("lists each new record once, with the value that decode gives", async () => {
    const topic = await createTopic("records", 2);
    await tools.produce(topic, [{ value: "old" }], 0);
    const [whole, second] = [await api.mark(toUri(topic)), await api.mark(toUri(topic, 1))];
    assert.deepEqual(summarize(await api.changes(whole.id)), []);
    await tools.produce(topic, [
      { partition: 0, key: "K-1", value: '{"total":9007199254740993}', headers: { source: "web" } },
      { partition: 0, key: "K-1", value: null },
      { partition: 1, value: "" },
    ]);
    const found = await api.changes(whole.id);
    assert.deepEqual([summarize(found), found.complete], [["added 0@1", "added 0@2", "added 1@0"], true]);
    for (const { uri, after } of found.changes) assert.deepEqual(after, (await api.decode(uri)).value);
    assert.deepEqual(summarize(await api.changes(second.id)), ["added 1@0"]);
  });

  it("decodes new records with the schema registry", async () => {
    const topic = await createTopic("avro");
    const registry = await fixedRegistry({ 7: avroRecord("Order", { total: "int" }) });
    const connections = [{ system: "kafka", brokers: kafka.brokers, registry: { url: registry.url } }];
    await withCount(connections, async (_, { mark, changes }) => {
      const { id } = await mark(toUri(topic));
      await tools.produce(topic, [{ key: "K-1", value: Buffer.from([0, 0, 0, 0, 7, 42]) }]);
      assert.deepEqual((await changes(id)).changes[0]?.after, { key: "K-1", value: { total: 21 }, headers: {} });
    }).finally(registry.close);
  });

  it("follows a topic that is created, extended, replaced and deleted", async () => {
    const topic = `${PREFIX}-life`;
    const absent = await api.mark(toUri(topic));
    assert.match((await api.changes(absent.id)).why ?? "", /There is nothing at/);
    assert.ok(!(await admin.listTopics()).includes(topic));
    await createTopic("life");
    assert.deepEqual(summarize(await api.changes(absent.id)), ["added topic"]);
    await tools.produce(topic, [{ value: "a" }, { value: "b" }]);
    assert.deepEqual(summarize(await api.changes(absent.id)), ["added 0@0", "added 0@1"]);

    const { id } = await api.mark(toUri(topic));
    await admin.createPartitions({ topicPartitions: [{ topic, count: 2 }] });
    await eventually(async () => {
      const found = await api.changes(id);
      assert.deepEqual([summarize(found), found.complete], [["changed topic"], true]);
    });
    await tools.produce(topic, [{ value: "c" }], 1);
    assert.deepEqual(summarize(await api.changes(id)), ["added 1@0"]);
    await deleteTopic(admin, topic);
    assert.deepEqual(summarize(await api.changes(id)), ["deleted topic"]);
    await createTopic("life");
    await tools.produce(topic, [{ value: "d" }]);
    assert.deepEqual(summarize(await api.changes(id)), ["changed topic", "added 0@0"]);
  });

  it("reports records that were deleted since the mark", async () => {
    const topic = await createTopic("trimmed");
    await tools.produce(topic, [{ value: "old" }]);
    const { id } = await api.mark(toUri(topic));
    await tools.produce(topic, [{ value: "a" }, { value: "b" }, { value: "c" }]);
    await tools.deleteRecords(topic, 0, 3);
    const found = await api.changes(id);
    assert.deepEqual([summarize(found), found.complete], [["changed 0", "added 0@3"], false]);
    assert.match(found.why ?? "", /^2 offsets were skipped\. New records of .* were deleted/);
  });

  it("finds repeated records, and the record at which a consumer has stopped", async () => {
    const topic = await createTopic("findings", 2);
    await tools.commit(topic, topic, [0, 0]);
    const { id } = await api.mark(toUri(topic));
    await tools.produce(topic, [
      { partition: 0, key: "K-1", value: "paid", headers: { attempt: "1" } },
      { partition: 0, key: "K-2", value: "paid" },
      { partition: 0, key: "K-", value: "1paid" },
      { partition: 1, key: "K-1", value: "paid", headers: { attempt: "2" } },
    ]);
    await tools.commit(topic, topic, [1, 1]);
    const { findings } = await api.changes(id);
    await admin.deleteGroups([topic]);
    assert.deepEqual(
      findings.map(({ rule, uris }) => [rule, uris]),
      [
        ["duplicate-record", [toUri(topic, 0, 0), toUri(topic, 1, 0)]],
        ["unconsumed", [toUri(topic, 0, 1), toUri(topic, 0, 2)]],
      ],
    );
  });

  it("warns of a transaction that is open after the program has ended", async () => {
    const topic = await createTopic("left-open");
    const producer = tools.client.producer({ transactionalId: topic, idempotent: true, transactionTimeout: 900_000 });
    const { id } = await api.mark(toUri(topic));
    const listRules = async (ended: boolean) => (await api.changes(id, { ended })).findings.map(({ rule }) => rule);
    try {
      await producer.connect();
      const transaction = await producer.transaction();
      await transaction.send({ topic, messages: [{ value: "paid" }] });
      assert.deepEqual([await listRules(false), await listRules(true)], [[], ["open-transaction"]]);
      await transaction.commit();
      await tools.waitForEnd(topic, 2);
      assert.deepEqual(await listRules(true), []);
    } finally {
      await producer.disconnect();
    }
  });

  it("leaves out aborted records, and says which ones an open transaction affects", async () => {
    const topic = await createTopic("transactions");
    const producers = ["slow", "fast"].map((name) =>
      tools.client.producer({ transactionalId: `${topic}-${name}`, idempotent: true, transactionTimeout: 900_000 }),
    );
    const begin = async (producer: number, value: string) => {
      const transaction = await (producers[producer] as (typeof producers)[number]).transaction();
      await transaction.send({ topic, messages: [{ value }] });
      return transaction;
    };
    // The coordinator writes the markers after it has responded.
    const awaitEnd = (end: number) =>
      eventually(async () => assert.deepEqual(await tools.offsets(topic, -1), { [`${topic}:0`]: `${end}` }));
    const read = async (id: string) => {
      const { changes, findings, complete } = await api.changes(id);
      assert.deepEqual([findings, complete], [[], true]);
      return changes.map(({ after, note }) => [(after as { value: string }).value, note?.slice(0, 30)]);
    };
    try {
      for (const producer of producers) await producer.connect();
      const early = await begin(0, "open at the mark");
      await (await begin(1, "committed before")).commit();
      await awaitEnd(3);
      await tools.produce(topic, [{ value: "plain before" }]);
      const { id } = await api.mark(toUri(topic));
      await (await begin(1, "retried")).abort();
      await (await begin(1, "retried")).commit();
      const late = await begin(1, "retried");
      assert.deepEqual(await read(id), [
        ["retried", "An open transaction holds it b"],
        ["retried", "Its transaction is still open,"],
      ]);
      await late.abort();
      await early.commit();
      await awaitEnd(11);
      assert.deepEqual(await read(id), [
        ["open at the mark", "It was written before the mark"],
        ["retried", undefined],
      ]);
    } finally {
      for (const producer of producers) await producer.disconnect();
    }
  });
});
