// @needs kafka @core @exclusive

import assert from "node:assert/strict";
import { servers } from "../../../dev/servers/shared";
import type { Session } from "../../../src/core/contract/system";
import { isComplete } from "../../../src/core/coverage";
import { keepsTheContract } from "../../support/contract";
import { eventually } from "../../support/eventually";
import { facts, NEVER } from "../../support/session";
import { allNodes, at, detail, document, opened, rows } from "./opened";
import { Tools } from "./tools";
import { readTable } from "./tree/table/read";

const { kafka } = servers();
const tools = new Tools(kafka);
const PLAIN = "topics.servers-plain";
const EMPTY = "topics.servers-empty";
const CUT = "topics.servers-cut";

describe("topics and partitions of a real cluster", () => {
  let session: Session;

  before(async () => {
    await tools.createTopics(
      { topic: PLAIN, numPartitions: 3 },
      { topic: EMPTY, numPartitions: 2 },
      { topic: CUT, numPartitions: 1, configEntries: [{ name: "retention.ms", value: "7200000" }] },
    );
    for (const [partition, count] of [4, 0, 7].entries()) {
      const messages = Array.from({ length: count }, (_, n) => ({ value: `${partition}/${n}` }));
      if (count) await tools.produce(PLAIN, messages, partition);
    }
    await tools.produce(
      CUT,
      Array.from({ length: 10 }, (_, n) => ({ value: String(n) })),
    );
    await tools.deleteRecords(CUT, 0, 6);
    session = await opened({ brokers: kafka.brokers });
  });

  after(async () => {
    await session?.close();
    await tools.cleanUp();
  });

  it("shows the three lists with how much is in them", async () => {
    const page = await session.children(at(), { limit: 10 }, NEVER);
    assert.deepEqual(
      page.nodes.map(({ label, kind }) => [label, kind]),
      [
        ["Topics", "kafka.topics"],
        ["Consumer Groups", "kafka.groups"],
        ["Brokers", "kafka.brokers"],
      ],
    );
    const topics = await allNodes(session, at("topics"), 1_000);
    assert.equal(rows(page).Topics, String(topics.length));
    assert.equal(rows(page).Brokers, String(kafka.brokers.length));
  });

  it("lists what kafka-topics lists, without the internal ones", async () => {
    const printed = (await tools.tool("TopicCommand", ["--list", "--exclude-internal"]))
      .trim()
      .split("\n")
      .filter(Boolean);
    const listed = (await allNodes(session, at("topics"), 3)).map(({ label }) => label);
    const own = (names: readonly string[]) => names.filter((name) => name.startsWith("topics.servers-"));
    assert.deepEqual(own(listed), own(printed));
    assert.deepEqual(listed, [...listed].sort(), "sorted across pages");
    assert.ok(listed.every((name) => !name.startsWith("__")));
  });

  it("pages without gaps and says how many are left", async () => {
    const request = { limit: 2, filter: "topics.servers-" };
    const first = await session.children(at("topics"), request, NEVER);
    assert.deepEqual(Object.keys(rows(first)), [CUT, EMPTY]);
    assert.equal(first.left, 1);
    assert.equal(isComplete(first.coverage), true);
    const second = await session.children(at("topics"), { ...request, cursor: first.next }, NEVER);
    assert.deepEqual(Object.keys(rows(second)), [PLAIN]);
    assert.equal(second.next, undefined);
  });

  it("tells partitions, messages at most and replication of a topic", async () => {
    const page = await session.children(at("topics"), { limit: 10, filter: "topics.servers-*" }, NEVER);
    assert.deepEqual(rows(page), {
      [CUT]: "≤ 4 records · 1 partition · replication 1",
      [EMPTY]: "empty · 2 partitions · replication 1",
      [PLAIN]: "≤ 11 records · 3 partitions · replication 1",
    });
  });

  it("shows the offsets that kafka-get-offsets prints", async () => {
    const pattern = "topics.servers-.*";
    const [starts, ends] = await Promise.all([tools.offsets(pattern, -2), tools.offsets(pattern, -1)]);
    assert.equal(Object.keys(ends).length, 6);
    for (const topic of [PLAIN, CUT, EMPTY]) {
      const page = await session.children(at("topics", topic), { limit: 100 }, NEVER);
      assert.equal(page.nodes.at(-1)?.kind, "kafka.configuration");
      for (const [partition, row] of Object.entries(rows({ ...page, nodes: page.nodes.slice(0, -1) }))) {
        const name = `${topic}:${partition}`;
        assert.ok(row.endsWith(`start ${starts[name]} · end ${ends[name]} · leader 1 · replicas 1 · in sync 1`), row);
      }
    }
  });

  it("has a table with the sizes of kafka-log-dirs, and the groups that have commits or partitions", async () => {
    const [first, second, third] = [`${PLAIN}-first`, `${PLAIN}-second`, `${PLAIN}-third`];
    await tools.commit(first, PLAIN, [1, 0, 1]);
    await tools.commit(first, CUT, [7]);
    await tools.commit(second, PLAIN, [2]);
    const printed = await tools.tool("LogDirsCommand", ["--describe", "--topic-list", [PLAIN, CUT].join()]);
    const logs: { partition: string; size: number }[] = JSON.parse(printed.slice(printed.indexOf("{"))).brokers[0]
      .logDirs[0].partitions;
    const bytes = (topic: string) =>
      BigInt(logs.reduce((sum, { partition, size }) => sum + (partition.startsWith(topic) ? size : 0), 0));
    const consumer = tools.client.consumer({ groupId: third, maxWaitTimeInMs: 100 });
    const admin = tools.client.admin();
    try {
      await consumer.subscribe({ topic: EMPTY });
      await consumer.run({ autoCommit: false, eachMessage: async () => {} });
      await eventually(async () => {
        const { values, texts, missing } = await readTable(session);
        assert.deepEqual(values[CUT], [4n, bytes(CUT), 1n, 7_200_000n, 1n]);
        assert.deepEqual(values[PLAIN]?.toSpliced(3, 1), [11n, bytes(PLAIN), 3n, 2n]);
        assert.deepEqual(texts[EMPTY]?.toSpliced(3, 1), ["0", "0 B", "2", "1"]);
        // The example data has transactions.
        assert.equal(texts[PLAIN]?.[0], "≤ 11");
        assert.deepEqual([missing, Object.keys(values).filter((name) => name.startsWith("__"))], [[], []]);
      });
    } finally {
      await consumer.disconnect();
      await admin.connect();
      await admin.deleteGroups([first, second, third]).finally(() => admin.disconnect());
    }
  });

  keepsTheContract(() => session, at("topics", PLAIN));

  it("finds a topic and a partition by address, and nothing where nothing is", async () => {
    assert.equal((await session.find(at("topics", PLAIN), NEVER))?.label, PLAIN);
    assert.match(detail(await session.find(at("topics", PLAIN, "2"), NEVER)), /end 7/);
    for (const path of [
      ["topics", "topics.servers-none"],
      ["topics", PLAIN, "3"],
      ["topics", PLAIN, "x"],
      ["nothing"],
    ]) {
      assert.equal(await session.find(at(...path), NEVER), undefined, path.join("/"));
    }
  });

  it("describes and documents a topic with its configuration", async () => {
    const told = facts(await session.describe(at("topics", PLAIN), NEVER));
    assert.equal(told.Partitions, "3");
    assert.equal(told["cleanup.policy"], "delete");
    const { json } = await document(session, "topics", PLAIN, "configuration");
    assert.equal(json.topic, PLAIN);
    const partitions = json.partitions as { end: number; bytes: Record<string, number> }[];
    assert.deepEqual(
      partitions.map(({ end }) => end),
      [4, 0, 7],
    );
    assert.ok((partitions[2]?.bytes["1"] ?? 0) > 0);
  });

  it("opens a topic and a partition as their newest records", async () => {
    const { json } = await document(session, "topics", PLAIN);
    const records = json.records as { partition: number; offset: number; value: string }[];
    assert.equal(records.length, 11);
    for (const partition of [0, 2]) {
      const offsets = records.filter((record) => record.partition === partition).map(({ offset }) => offset);
      assert.deepEqual(
        offsets,
        offsets.toSorted((one, other) => other - one),
        "the newest first",
      );
    }
    const cut = await document(session, "topics", CUT, "0");
    assert.deepEqual(
      (cut.json.records as { value: string }[]).map(({ value }) => value),
      ["9", "8", "7", "6"],
    );
    assert.deepEqual((await document(session, "topics", EMPTY)).json.records, []);
  });

  it("counts the messages of a topic and of its partitions at the same moment", async () => {
    await session.children(at("topics"), { limit: 100 }, NEVER);
    await tools.produce(CUT, [{ value: "later" }]);
    const page = await session.children(at("topics", CUT), { limit: 100 }, NEVER);
    assert.match(detail(page.parent), /^≤ 5 records · /);
    assert.match(detail(page.nodes[0]), /^≤ 5 records · /);
  });

  it("counts the topics anew with their rows, also under a filter", async () => {
    const before = Number(rows(await session.children(at(), { limit: 10 }, NEVER)).Topics);
    await tools.createTopics({ topic: "topics.servers-later", numPartitions: 1 });
    const { parent } = await session.children(at("topics"), { limit: 1, filter: "later" }, NEVER);
    assert.equal(detail(parent), `${before + 1}`);
    const lists = (await session.children(at(), { limit: 10 }, NEVER)).nodes;
    for (const list of lists)
      assert.deepEqual((await session.children(list.address, { limit: 1 }, NEVER)).parent, list);
  });

  it("shows internal topics when the setting says so", async () => {
    const other = await opened({ brokers: kafka.brokers }, { showInternal: true });
    try {
      const all = (await allNodes(other, at("topics"), 1_000)).map(({ label }) => label);
      const some = (await allNodes(session, at("topics"), 1_000)).map(({ label }) => label);
      assert.deepEqual(
        some,
        all.filter((name) => !name.startsWith("__")),
      );
    } finally {
      await other.close();
    }
  });

  it("says that a topic is not there, and does not create it", async () => {
    const name = "topics.servers-mistyped";
    await assert.rejects(session.children(at("topics", name), { limit: 1 }, NEVER), { code: "notFound" });
    await assert.rejects(session.read(at("topics", name), { offset: 0, length: 1 }, NEVER), { code: "notFound" });
    await assert.rejects(session.children(at("topics", name, "0"), { limit: 1 }, NEVER), { code: "notFound" });
    assert.equal(await session.find(at("topics", name, "0", "0"), NEVER), undefined);
    const listed = await allNodes(session, at("topics"), 1_000);
    assert.ok(!listed.some(({ label }) => label === name));
  });
});
