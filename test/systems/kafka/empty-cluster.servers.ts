// @needs own:kafka

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ConfigResourceTypes } from "kafkajs";
import { startKafka, stopKafka } from "../../../dev/servers/kafka";
import { freePort } from "../../../dev/servers/process";
import type { Session } from "../../../src/core/contract/system";
import { coverageOf } from "../../../src/core/coverage";
import { eventually } from "../../support/eventually";
import { NEVER, say } from "../../support/session";
import { FollowedTree } from "./live/followed-tree";
import { allNodes, at, detail, withSession } from "./opened";
import { Tools } from "./tools";
import { readTable } from "./tree/table/read";
import { lookAtAll } from "./walk";

/** A cluster of its own: nobody has made a group or a topic in it, and its log is compacted without delay. */
describe("a new cluster", () => {
  const dir = mkdtempSync(join(tmpdir(), "kafka-empty-"));
  let tools: Tools;

  before(async () => {
    const ports = { port: await freePort(), controllerPort: await freePort() };
    const properties = { "log.cleaner.backoff.ms": "200", "log.initial.task.delay.ms": "500" };
    tools = new Tools(await startKafka({ libs: ".local/lib", dir, ...ports, properties }));
  });

  after(async () => {
    await stopKafka(dir);
    rmSync(dir, { recursive: true, force: true });
  });

  const use = <T>(call: Parameters<typeof withSession<T>>[2]) =>
    withSession({ brokers: tools.server.brokers }, {}, call);

  it("has no topic and no group after it was looked at, not even the one of commits", async () => {
    await use(async (session) => {
      const page = await session.children(at(), { limit: 10 }, NEVER);
      assert.deepEqual(page.nodes.map(detail), ["0", "0", "1"]);
      await lookAtAll(session);
      await session.check(NEVER);
      for (const path of [
        ["topics", "mistyped"],
        ["topics", "mistyped", "0"],
        ["groups", "mistyped"],
      ]) {
        assert.equal(await session.find(at(...path), NEVER), undefined);
        await assert.rejects(session.describe(at(...path), NEVER), { code: "notFound" });
        await assert.rejects(session.read(at(...path), { offset: 0, length: 9 }, NEVER), { code: "notFound" });
        await assert.rejects(session.children(at(...path), { limit: 9 }, NEVER), { code: "notFound" });
      }
    });
    assert.equal((await tools.tool("TopicCommand", ["--list"])).trim(), "");
    assert.equal((await tools.tool("GroupsCommand", ["--list"])).trim().split("\n").length, 1);
  });

  it("says that it has no authorizer, which is not an empty list of ACLs", () =>
    use(async (session) => {
      const failure = { code: "unsupported", message: /no authorizer/ };
      for (const address of [at("acls"), at("acls", "topics", "orders")]) {
        await assert.rejects(session.children(address, { limit: 9 }, NEVER), failure);
        await assert.rejects(session.read(address, { offset: 0, length: 9 }, NEVER), failure);
        const { nodes } = await session.children(address, { limit: 9, shownIn: "sidebar" }, NEVER);
        assert.deepEqual(
          nodes.map(({ label }) => label),
          ["No authorizer"],
        );
      }
    }));

  it("shows the records that compaction has left, across gaps of any width", async () => {
    const topic = "compacted";
    const configEntries = [
      { name: "cleanup.policy", value: "compact" },
      { name: "min.cleanable.dirty.ratio", value: "0.001" },
      { name: "max.compaction.lag.ms", value: "100" },
      { name: "segment.ms", value: "100" },
    ];
    await tools.createTopics({ topic, numPartitions: 1, configEntries });
    await tools.produce(topic, [{ key: "first", value: "stays" }]);
    for (let batch = 0; batch < 20; batch++) {
      await tools.produce(
        topic,
        Array.from({ length: 2_000 }, (_, n) => ({ key: "same", value: `${batch}/${n}` })),
      );
    }
    await tools.produce(topic, [{ key: "last", value: "stays too" }]);
    // The segment that is written to is not compacted: the next record begins a new one.
    await new Promise((resolve) => setTimeout(resolve, 300));
    await tools.produce(topic, [{ key: "newest", value: "end" }]);
    await use(async (session) => {
      await eventually(async () => {
        const page = await session.children(at("topics", topic, "0"), { limit: 100 }, NEVER);
        assert.deepEqual(
          page.nodes.map(({ address, label, detail: [, value] = [] }) => [address.path.at(-1), label, say(value)]),
          [
            ["40002", "newest", "end"],
            ["40001", "last", "stays too"],
            ["40000", "same", "19/1999"],
            ["0", "first", "stays"],
          ],
        );
        assert.equal(page.next, undefined);
      });
      assert.equal((await allNodes(session, at("topics", topic, "0"), 1)).length, 4);
      assert.match(detail(await session.find(at("topics", topic), NEVER)), /^≤ 40,003 /);
      assert.equal(await session.find(at("topics", topic, "0", "17"), NEVER), undefined);
    });
  });

  it("ends at once where everything was deleted", async () => {
    const topic = "deleted";
    await tools.createTopics({ topic, numPartitions: 1 });
    await tools.produce(
      topic,
      Array.from({ length: 100 }, (_, n) => ({ value: `${n}` })),
    );
    await tools.deleteRecords(topic, 0, -1);
    await use(async (session) => {
      const page = await session.children(at("topics", topic, "0"), { limit: 10 }, NEVER);
      assert.deepEqual(page, { nodes: [], coverage: coverageOf(0) });
      assert.match(detail(await session.find(at("topics", topic), NEVER)), /empty/);
    });
  });

  /** The number of records in the table, in the rows of the topic and its partition, and in their rows as parents. */
  async function readCounts(session: Session, topic: string): Promise<ReadonlySet<string | undefined>> {
    const inTable = (await readTable(session)).texts[topic]?.[0];
    const list = (...path: string[]) =>
      session.children(at("topics", ...path), { limit: 100, withParent: true }, NEVER);
    const [topics, partitions, records] = [await list(), await list(topic), await list(topic, "0")];
    const nodes = [
      topics.nodes.find(({ label }) => label === topic),
      partitions.parent,
      partitions.nodes[0],
      records.parent,
    ];
    return new Set([inTable, ...nodes.map((node) => say(node?.detail?.[0]).replace(" records", ""))]);
  }

  it("gives an upper bound for a topic that was compacted before it was first read", async () => {
    const topic = "counted";
    await tools.createTopics({ topic, numPartitions: 1 });
    await tools.produce(
      topic,
      [..."abc"].map((key) => ({ key, value: key })),
    );
    const admin = tools.client.admin();
    const setPolicy = async (value: string) => {
      const configEntries = [{ name: "cleanup.policy", value }];
      await admin.alterConfigs({
        validateOnly: false,
        resources: [{ type: ConfigResourceTypes.TOPIC, name: topic, configEntries }],
      });
    };
    await admin.connect();
    try {
      await setPolicy("compact");
      await setPolicy("delete");
      await use((session) =>
        eventually(async () => assert.deepEqual(await readCounts(session, topic), new Set(["≤ 3"]))),
      );
    } finally {
      await admin.disconnect();
    }
  });

  it("includes the marker of a transaction in the upper bound, also in a tree that follows", async () => {
    const topic = "transactional";
    await tools.createTopics({ topic, numPartitions: 1 });
    await tools.produce(topic, [{ value: "a" }, { value: "b" }]);
    const producer = tools.client.producer({
      transactionalId: topic,
      maxInFlightRequests: 1,
      idempotent: true,
      transactionTimeout: 900_000,
    });
    await use(async (session) => {
      const tree = new FollowedTree(session, ["topics", `topics/${topic}`]);
      const shows = (records: string) =>
        eventually(async () => {
          await tree.update();
          assert.deepEqual([tree.describe("topics", topic), tree.describe(`topics/${topic}`, "0")], [records, records]);
        });
      await shows("≤ 2 records");
      try {
        await eventually(() => producer.connect());
        const transaction = await producer.transaction();
        await transaction.send({ topic, messages: [{ value: "c" }] });
        await transaction.commit();
      } finally {
        await producer.disconnect();
      }
      // Three records and a marker.
      await shows("≤ 4 records");
    });
    assert.deepEqual(await use((session) => readCounts(session, topic)), new Set(["≤ 4"]));
  });
});
