// @needs kafka @gate @exclusive

import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { ConfigResourceTypes } from "kafkajs";
import { servers } from "../../../../dev/servers/shared";
import type { CountOptions } from "../../../../src/api";
import type { SearchQuery, SearchRequest } from "../../../../src/core/contract/search";
import type { Session } from "../../../../src/core/contract/system";
import { compileFilter } from "../../../../src/features/search/filter";
import { choosePartition } from "../../../../src/systems/kafka/records/partitioner";
import { runJson } from "../../../cli/run-main";
import { listGroups, withCount } from "../../../support/count";
import { eventually } from "../../../support/eventually";
import { NEVER, say } from "../../../support/session";
import { at, opened } from "../opened";
import { avroRecord, fixedRegistry } from "../registry/fixed-registry";
import { Tools } from "../tools";
import { searchAll } from "./search-all";

const { kafka } = servers();
const tools = new Tools(kafka);
const name = (what: string) => `search.servers-${what}`;
const [COMPACTED, ABORTED, TIMES, APPENDED, KEYS, GROWING] = [
  "compacted",
  "aborted",
  "times",
  "appended",
  "keys",
  "growing",
].map(name) as [string, string, string, string, string, string];
const GROUP = name("group");
const HOUR = 3_600_000;
const NEEDLE = "O-700596";
const hay = (count: number, from = 0) =>
  Array.from({ length: count }, (_, n) => ({ key: `k${n % 7}`, value: `hay ${from + n}` }));

/** Each of these records is missed by a search that takes an offset for a record, or a page for a topic. */
describe("one record in a real cluster", () => {
  let session: Session;

  before(async () => {
    const compaction = { "cleanup.policy": "compact", "min.cleanable.dirty.ratio": "0", "segment.ms": "100" };
    const entries = (config: Readonly<Record<string, string>>) =>
      Object.entries(config).map(([key, value]) => ({ name: key, value }));
    await tools.createTopics(
      { topic: COMPACTED, numPartitions: 1, configEntries: entries(compaction) },
      { topic: ABORTED, numPartitions: 1 },
      { topic: TIMES, numPartitions: 1 },
      { topic: APPENDED, numPartitions: 1, configEntries: entries({ "message.timestamp.type": "LogAppendTime" }) },
      { topic: KEYS, numPartitions: 5 },
      { topic: GROWING, numPartitions: 2 },
    );
    session = await opened({ brokers: kafka.brokers });
  });

  after(async () => {
    await session?.close();
    await tools.cleanUp();
  });

  async function find(topic: string, query: SearchQuery, more: Partial<SearchRequest> = {}) {
    const request = { filter: compileFilter(query), limit: 100, ...more };
    const { hits, last } = await searchAll(session.search, ["topics", topic], request);
    return { hits: hits.map((hit) => hit.slice(topic.length + 1)), state: last.state, searched: last.searched };
  }

  it("prints all records with the lines and the exit code of their pages", async () => {
    const topic = name("printed");
    await tools.createTopics({ topic, numPartitions: 1 });
    const toValue = (id: number) => (id % 100 ? JSON.stringify({ id }) : "[7]");
    await tools.produce(
      topic,
      hay(4_500).map(({ key }, id) => ({ key, value: toValue(id), headers: { trace: `t${id}` } })),
    );
    const args = ["search", `kafka://${kafka.brokers[0]}/topics/${topic}`, "--values", "--order", "oldest"];
    const [all, paged] = [await runJson(...args), await runJson(...args, "--limit", "9999")];
    assert.deepEqual(
      all.rows.map(({ value }) => value),
      hay(4_500).map((_, id) => (id % 100 ? { id } : [7])),
    );
    assert.deepEqual([all.stdout, all.stderr, all.code], [paged.stdout, paged.stderr, 0]);
    assert.equal((await runJson(...args, "--limit", "2500")).rows.length, 2_500);
  });

  const bothWays = async (
    topic: string,
    query: SearchQuery,
    hits: readonly string[],
    more?: Partial<SearchRequest>,
  ) => {
    for (const order of ["newest", "oldest"] as const) {
      const found = await find(topic, query, { ...more, order });
      assert.deepEqual([found.hits, found.state], [order === "newest" ? hits : hits.toReversed(), "complete"], order);
    }
  };

  it("is neither found nor shown once the broker's disk has changed it", async () => {
    const topic = name("corrupt");
    await tools.createTopics({ topic, numPartitions: 1 });
    for (const value of ["paid 100", "paid 200", "paid 300"]) await tools.produce(topic, [{ value }]);
    const admin = tools.client.admin();
    await admin.connect();
    const broker = `${(await admin.describeCluster()).brokers[0]?.nodeId}`;
    const resources = [{ type: ConfigResourceTypes.BROKER, name: broker, configNames: ["log.dirs"] }];
    const described = await admin.describeConfigs({ resources, includeSynonyms: false }).finally(admin.disconnect);
    const folder = `${described.resources[0]?.configEntries[0]?.configValue}`;
    const segment = join(folder, `${topic}-0`, `${"0".repeat(20)}.log`);
    const stored = await readFile(segment, "latin1");
    await writeFile(segment, stored.replace("paid 200", "paid 900"), { encoding: "latin1", flag: "r+" });
    const request = { filter: compileFilter({ text: "paid" }), limit: 100 };
    const { hits, last } = await searchAll(session.search, ["topics", topic], request);
    assert.deepEqual(hits, [`${topic}/0/2`, `${topic}/0/0`]);
    assert.match(say(last.why), /^1 offset was skipped\. .*offset 1: the records are corrupt/);
    const record = session.read(at("topics", topic, "0", "1"), { offset: 0, length: 1_000 }, NEVER);
    await assert.rejects(record, /checksum does not match/);
  });

  it("is found before a thousand offsets that compaction has left empty", async () => {
    await tools.produce(COMPACTED, [{ key: "order", value: NEEDLE }]);
    for (let n = 0; n < 3; n++) {
      await tools.produce(COMPACTED, hay(700, n * 700));
      await new Promise((resolve) => setTimeout(resolve, 150));
    }
    await tools.produce(COMPACTED, hay(7, 9_000));
    await eventually(async () => assert.deepEqual((await find(COMPACTED, { text: "hay 650" })).hits, []));
    await bothWays(COMPACTED, { text: NEEDLE }, ["0/0"]);
    // A group whose commit lies in the gap gets the first record after it. The cleaner may still be widening the gap.
    await eventually(async () => {
      const next = await session.lag?.partitions?.nextRecord({ topic: COMPACTED, partition: 0, offset: 1n }, NEVER);
      const { hits } = await find(COMPACTED, { text: "hay" }, { limit: 5_000 });
      assert.equal(`0/${next?.offset}`, hits.at(-1));
    });
  });

  it("is found behind an aborted transaction, and says itself that it was aborted", async () => {
    const producer = tools.client.producer({
      transactionalId: ABORTED,
      maxInFlightRequests: 1,
      idempotent: true,
      transactionTimeout: 900_000,
    });
    await producer.connect();
    const transaction = await producer.transaction();
    await transaction.send({ topic: ABORTED, messages: [{ value: `${NEEDLE} aborted` }, ...hay(50)] });
    await transaction.abort();
    await producer.disconnect();
    await tools.waitForEnd(ABORTED, 52);
    await tools.produce(ABORTED, [{ value: NEEDLE }]);
    await bothWays(ABORTED, { text: NEEDLE }, ["0/52", "0/0"]);
    const request = { filter: compileFilter({ text: NEEDLE }), limit: 10 };
    const step = await session.search?.search(at("topics", ABORTED), request, NEVER);
    assert.deepEqual(
      step?.hits.map(({ outcome }) => outcome),
      [undefined, "aborted"],
    );
  });

  it("is found by its time in a batch that begins before the start, and in one that is not in order", async () => {
    const start = Date.now() - 24 * HOUR;
    const early = hay(20).map((record, n) => ({ ...record, timestamp: String(start - HOUR + n) }));
    await tools.produce(TIMES, [...early, { value: NEEDLE, timestamp: String(start) }]);
    await tools.produce(TIMES, [{ value: "late", timestamp: String(start + 2 * HOUR) }]);
    await tools.produce(TIMES, [{ value: `${NEEDLE} again`, timestamp: String(start + 5) }]);
    const range = { from: { time: start }, to: { time: start + HOUR } };
    await bothWays(TIMES, { text: NEEDLE }, ["0/22", "0/20"], range);
    await bothWays(TIMES, {}, ["0/22", "0/20"], range);
    await bothWays(TIMES, { text: NEEDLE }, ["0/22"], { ...range, from: { time: start + 1 } });
  });

  it("is found by the time of the broker where that counts", async () => {
    const before = Date.now();
    await tools.produce(APPENDED, [{ value: NEEDLE, timestamp: "1000" }, ...hay(5)]);
    await bothWays(APPENDED, { text: NEEDLE }, ["0/0"], { from: { time: before - 1_000 } });
    await bothWays(APPENDED, { text: NEEDLE }, [], { to: { time: before - HOUR } });
  });

  it("is found by its key, in its partition alone or where another partitioner has put it", async () => {
    const [own, other] = ["own", "other"].map((key) => choosePartition(Buffer.from(key), 5)) as [number, number];
    await tools.produce(KEYS, hay(100));
    await tools.produce(KEYS, [{ key: "own", value: "1" }], own);
    await tools.produce(KEYS, [{ key: "other", value: "2" }], (other + 1) % 5);
    const found = await find(KEYS, { key: "own" });
    assert.deepEqual(
      [found.hits.length, found.state, found.searched.map(({ what }) => what)],
      [1, "paused", [`${KEYS}/${own}`]],
    );
    const elsewhere = await find(KEYS, { key: "other" });
    assert.deepEqual([elsewhere.hits.length, elsewhere.state], [1, "complete"]);
    assert.match(elsewhere.hits[0] ?? "", new RegExp(`^${(other + 1) % 5}/`));
  });

  it("is found in a topic that grows meanwhile, which the search reads to where it ended at first", async () => {
    await tools.produce(GROWING, [{ value: NEEDLE }], 1);
    await tools.produce(GROWING, hay(5_000), 1);
    const producer = tools.client.producer({ allowAutoTopicCreation: false });
    await producer.connect();
    let isOver = false;
    const growing = (async () => {
      while (!isOver)
        await producer.send({ topic: GROWING, messages: hay(100).map((one) => ({ ...one, partition: 1 })) });
    })();
    try {
      await bothWays(GROWING, { text: NEEDLE }, ["1/0"]);
    } finally {
      isOver = true;
      await growing;
      await producer.disconnect();
    }
  });

  it("is among what a group has not read yet, and no group or topic is there that was not", async () => {
    const admin = tools.client.admin();
    await admin.connect();
    try {
      await admin.setOffsets({ groupId: GROUP, topic: ABORTED, partitions: [{ partition: 0, offset: "40" }] });
      const everything = async () => [
        ...(await admin.listGroups()).groups.map(({ groupId }) => `group ${groupId}`),
        ...(await admin.listTopics()),
      ];
      const before = await everything();
      await bothWays(ABORTED, { text: NEEDLE }, ["0/52"], { from: { group: GROUP } });
      const { searched } = await find(ABORTED, {}, { from: { group: GROUP }, limit: 1_000 });
      assert.deepEqual([searched[0]?.from, searched[0]?.to, searched[0]?.of], [40n, 53n, 13n]);
      await assert.rejects(find(ABORTED, {}, { from: { group: "nobody" } }), { code: "notFound" });
      await assert.rejects(find(TIMES, {}, { from: { group: GROUP } }), /no committed offset here/);
      await assert.rejects(find(name("nothing"), {}), { code: "notFound" });
      // What earlier tests have left may disappear meanwhile.
      assert.deepEqual(
        (await everything()).filter((one) => !before.includes(one)),
        [],
      );
    } finally {
      await admin.deleteGroups([GROUP]);
      await admin.disconnect();
    }
  });

  it("is followed into a partition that is added meanwhile", async () => {
    const topic = await tools.topicFactory("search.servers")("added");
    const source = session.search ?? assert.fail();
    const request = { filter: compileFilter({}), limit: 100, follow: true };
    let { cursor } = await source.search(at("topics", topic), request, NEVER);
    await tools.tool("TopicCommand", ["--alter", "--topic", topic, "--partitions", "2"]);
    await eventually(() => tools.produce(topic, [{ value: NEEDLE }], 1));
    await eventually(async () => {
      const step = await source.search(at("topics", topic), { ...request, cursor }, NEVER);
      cursor = step.cursor;
      assert.deepEqual(step.hits[0]?.address.path, ["topics", topic, "1", "0"]);
    });
  });

  describe("in a count", () => {
    const connection = { system: "kafka", brokers: kafka.brokers };
    const createTopic = tools.topicFactory("search.servers");
    const order = (status: string, total = "0.10") => ({
      key: status,
      value: `{"status":"${status}","total":${total}}`,
    });

    it("is included if a read_committed consumer gets it", async () => {
      const topic = await createTopic("committed");
      const producer = tools.client.producer({
        transactionalId: topic,
        maxInFlightRequests: 1,
        idempotent: true,
        transactionTimeout: 900_000,
      });
      const send = async (...statuses: string[]) => {
        const transaction = await producer.transaction();
        await transaction.send({ topic, messages: statuses.map((status) => order(status)) });
        return transaction;
      };
      await producer.connect();
      try {
        await (await send("paid", "aborted")).abort();
        await (await send("paid", "paid", "new")).commit();
        await tools.produce(topic, [order("paid", "0.2"), { key: "new", value: null }]);
        const open = await send("open");
        await tools.produce(topic, [order("late")]);
        await withCount([connection], async (count) => {
          const byStatus = () => count(`kafka/topics/${topic}`, { by: ["status"], measure: "total" });
          await eventually(async () => {
            const { total, why } = await byStatus();
            assert.match(`${total} ${why}`, /^5 2 offsets were skipped\. .*until the open transaction/);
          });
          await open.abort();
          await eventually(async () => assert.ok((await byStatus()).complete));
          const groups = listGroups(await byStatus());
          assert.deepEqual(groups, [
            ["paid", 3, "0.40"],
            ["new", 1, "0.10"],
            [null, 1],
            ["late", 1, "0.10"],
          ]);
          const consumed = await tools.tool("consumer.ConsoleConsumer", [
            ...["--topic", topic, "--partition", "0", "--offset", "earliest"],
            ...["--isolation-level", "read_committed", "--max-messages", "6"],
          ]);
          const statuses = consumed
            .trim()
            .split("\n")
            .map((line) => JSON.parse(line)?.status ?? null);
          assert.deepEqual(statuses.sort(), groups.flatMap(([status, times]) => Array(times).fill(status)).sort());
        });
      } finally {
        await producer.disconnect();
      }
    });

    it("is included only within the range and with the key, in any partition and connection", async () => {
      const topic = await createTopic("ranges", 2);
      const start = Date.now() - HOUR;
      const timed = (status: string, ms: number) => ({ ...order(status), timestamp: `${start + ms}` });
      await tools.produce(topic, [timed("a", 0), timed("b", 20), timed("a", 10)], 0);
      await tools.produce(topic, [timed("a", 30), timed("c", 40)], 1);
      await tools.commit(topic, topic, [2, 1]);
      await withCount([connection, { ...connection, name: "second" }], async (count) => {
        const keys = async (options: CountOptions, below = "") =>
          listGroups(await count(`kafka/topics/${topic}${below}`, { by: ["key"], ...options }))
            .map(String)
            .sort();
        assert.deepEqual(await keys({ minCount: 2 }), ["a,3"]);
        assert.deepEqual(await keys({ key: "a" }), ["a,3"]);
        assert.deepEqual(await keys({ from: start + 5, to: start + 15 }), ["a,1"]);
        assert.deepEqual(await keys({ from: { offset: 1 }, to: { offset: 2 } }), ["b,1", "c,1"]);
        assert.deepEqual(await keys({ from: { group: topic } }), ["a,1", "c,1"]);
        assert.deepEqual(await keys({ expression: 'status != "a"' }), ["b,1", "c,1"]);
        assert.deepEqual(await keys({ where: [{ field: "status", equals: "b" }] }), ["b,1"]);
        assert.deepEqual(await keys({}, "/1"), ["a,1", "c,1"]);
        assert.deepEqual(await keys({}, "/0/1"), ["b,1"]);
      });
      const search = ["kafka", "second"].map((name) => `${name}/topics/${topic}`);
      const profiles = [{ name: "p", search, connections: [connection, { ...connection, name: "second" }] }];
      assert.deepEqual(listGroups(await withCount([], (count) => count(""), { profiles })), [[10]]);
    });

    it("is grouped by the fields of its schema in the registry", async () => {
      const topic = await createTopic("avro");
      // The magic byte, the schema's id, and a long in zigzag encoding.
      const avro = (id: number, long: string) => ({ value: Buffer.from(`000000000${id}${long}`, "hex") });
      const [even, odd] = ["8080808080808020", "8280808080808020"] as const;
      await tools.produce(topic, [avro(1, odd), avro(1, even), avro(1, odd), avro(2, odd)]);
      const registry = await fixedRegistry({ 1: avroRecord("Order", { id: "long" }) });
      const { groups, why } = await withCount([{ ...connection, registry: { url: registry.url } }], (count) =>
        count(`kafka/topics/${topic}`, { by: ["id"] }),
      ).finally(registry.close);
      assert.deepEqual(groups, [
        { values: [2n ** 53n + 1n], count: 2 },
        { values: [2n ** 53n], count: 1 },
      ]);
      assert.match(why ?? "", /^1 record was skipped\./);
    });
  });
});
