// @needs own:kafka

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { brokerProcess, type KafkaStart, startKafka, stopKafka } from "../../../dev/servers/kafka";
import { freePort, isAlive, signalGroup } from "../../../dev/servers/process";
import type { Session } from "../../../src/core/contract/system";
import { isComplete } from "../../../src/core/coverage";
import { compileFilter } from "../../../src/features/search/filter";
import { findProbeGroup } from "../../../src/systems/kafka/client/coordinators";
import { GROUPS_TOPIC } from "../../../src/systems/kafka/client/metadata";
import { withCount } from "../../support/count";
import { eventually } from "../../support/eventually";
import { NEVER, say } from "../../support/session";
import { FollowedTree } from "./live/followed-tree";
import { at, detail, opened, rows } from "./opened";
import { searchAll } from "./search/search-all";
import { Tools } from "./tools";
import { readTable } from "./tree/table/read";

const GROUPS = Array.from({ length: 12 }, (_, n) => `group ${String(n).padStart(2, "0")}`);

/** A cluster of its own, of two brokers: the first is the controller, the second is frozen, killed and brought back. */
describe("a cluster whose broker goes away", () => {
  const dir = mkdtempSync(join(tmpdir(), "kafka-outage-"));
  let start: KafkaStart;
  let tools: Tools;
  let session: Session;

  before(async () => {
    const ports = { port: await freePort(), controllerPort: await freePort() };
    // The frozen broker must keep its partition while the calls before the read of that partition time out.
    const properties = { "broker.session.timeout.ms": "20000" };
    start = { libs: ".local/lib", dir, nodes: 2, heap: "384m", properties, ...ports };
    tools = new Tools(await startKafka(start));
    await tools.createTopics(
      {
        topic: "split",
        replicaAssignment: [
          { partition: 0, replicas: [1] },
          { partition: 1, replicas: [2] },
        ],
      },
      { topic: "copied", replicaAssignment: [{ partition: 0, replicas: [1, 2] }] },
    );
    await tools.produce("split", [{ value: "on one" }], 0);
    await tools.produce("split", [{ value: "on two" }], 1);
    await tools.produce("copied", [{ value: "on both" }], 0);
    await Promise.all(GROUPS.map((groupId) => tools.commit(groupId, "split", [1])));
    session = await opened({ brokers: [tools.server.brokers[0] ?? ""] }, { timeout: 5_000 });
  });

  after(async () => {
    await session?.close();
    for (const id of [1, 2]) signalGroup(brokerProcess(dir, id)?.pid ?? 0, "SIGCONT");
    await stopKafka(dir);
    rmSync(dir, { recursive: true, force: true });
  });

  const children = (...path: string[]) => session.children(at(...path), { limit: 100, refresh: true }, NEVER);
  const pidOf = (id: number) => {
    const pid = brokerProcess(dir, id)?.pid;
    assert.ok(pid);
    return pid;
  };
  const groupsAreWhole = async () => {
    const page = await children("groups");
    assert.deepEqual(Object.keys(rows(page)), GROUPS);
    assert.equal(isComplete(page.coverage), true);
  };

  /** A search finds what the other broker has, and says which partition was not read. */
  const searchesWhatAnswers = async (why: RegExp) => {
    const request = { filter: compileFilter({ text: "on " }), limit: 10 };
    const { hits, last } = await searchAll(session.search, ["topics", "split"], request);
    assert.deepEqual([hits, last.state], [["split/0/0"], "paused"]);
    const [read, unread] = last.searched;
    assert.deepEqual([read?.of, read?.problem, unread?.what], [1n, undefined, "split/1"]);
    assert.match(say(unread?.problem), why);
  };

  it("is whole at first, from whichever broker is asked", async () => {
    // The coordinators may still be loading partitions that none of the commits has needed.
    await eventually(groupsAreWhole);
    assert.deepEqual(Object.keys(rows(await children("brokers"))), ["1", "2"]);
    const dead = await freePort();
    const other = await opened({ brokers: [`localhost:${dead}`, tools.server.brokers[1] ?? ""] });
    try {
      assert.match(detail(await other.find(at("topics", "split"), NEVER)), /^≤ 2 records · 2 partitions/);
    } finally {
      await other.close();
    }
  });

  it("probes a coordinator with a group that Kafka assigns to it", async () => {
    const admin = tools.client.admin();
    await admin.connect();
    try {
      const before = await admin.fetchTopicOffsets(GROUPS_TOPIC);
      const groupId = findProbeGroup(1, before.length) ?? "";
      await admin.setOffsets({ groupId, topic: "split", partitions: [{ partition: 0, offset: "1" }] });
      await admin.deleteGroups([groupId]);
      const after = await admin.fetchTopicOffsets(GROUPS_TOPIC);
      const [from, to] = [before, after].map((ends) => ends.find(({ partition }) => partition === 1)?.high);
      assert.ok(Number(to) > Number(from));
    } finally {
      await admin.disconnect();
    }
  });

  it("names the broker that does not answer, and shows what the others know", async () => {
    signalGroup(pidOf(2), "SIGSTOP");
    try {
      const [groups, topics, records, table] = await Promise.all([
        children("groups"),
        children("topics"),
        children("topics", "split", "0"),
        readTable(session),
      ]);
      assert.match(table.texts.split?.join("|") ?? "", /^unknown\|≥ \d+ B\|2\|[^|]+\|(≥ \d+|unknown)$/);
      assert.match(
        table.missing.join("\n"),
        /^Records: .*broker 2 .*\nSize: .*broker 2 .*\nConsumer Groups: .*broker 2 /s,
      );
      assert.equal(isComplete(groups.coverage), false);
      assert.equal(groups.coverage.gaps[0]?.state, "final");
      assert.match(say(groups.coverage.gaps[0]?.why), /groups of Kafka broker 2 at localhost:\d+ are missing/);
      assert.ok(groups.nodes.length > 0 && groups.nodes.length < GROUPS.length);
      assert.match(rows(topics).split ?? "", /messages unknown · 2 partitions/);
      assert.match(detail(records.nodes[0]), / · on one/);
      await assert.rejects(children("topics", "split", "1"), { code: "timeout" });
      assert.equal(rows(await children("topics", "split"))["0"]?.split(" · ")[0], "≤ 1 record");
      // After a while the cluster takes the leadership from it.
      await searchesWhatAnswers(/broker 2 at localhost:\d+ did not respond|no leader/);
    } finally {
      signalGroup(pidOf(2), "SIGCONT");
    }
    await eventually(groupsAreWhole);
    await eventually(async () => assert.match(rows(await children("topics")).split ?? "", /≤ 2/));
  });

  it("shows offline and under-replicated partitions and a broker that is down", async () => {
    const tree = new FollowedTree(session, ["", "topics", "topics/split", "brokers"]);
    await eventually(async () => void (await tree.update()));
    const pid = pidOf(2);
    signalGroup(pid, "SIGKILL");
    await eventually(async () => {
      const topics = await children("topics");
      assert.match(rows(topics).split ?? "", /^offline: 1 of 2 · messages unknown · 2 partitions/);
      assert.match(rows(topics).copied ?? "", /^under-replicated: 1 of 1 · /);
      assert.deepEqual(
        topics.nodes.map(({ tone }) => tone),
        ["warning", "warning"],
      );
    });
    assert.equal(isAlive(pid), false);
    const [, offline] = (await children("topics", "split")).nodes;
    assert.match(detail(offline), /^offline · messages unknown · replicas 2/);
    assert.equal(offline?.tone, "error");
    await assert.rejects(children("topics", "split", "1"), { code: "unavailable", message: /no leader/ });
    await searchesWhatAnswers(/no leader/);
    const connection = { system: "kafka", brokers: tools.server.brokers.slice(0, 1) };
    const { groups, why } = await withCount([connection], (count) => count("kafka/topics/split", { by: ["value"] }));
    assert.deepEqual(groups, [{ values: ["on one"], count: 1 }]);
    assert.match(why ?? "", /no leader/);
    assert.match(detail((await children("topics", "copied", "0")).nodes[0]), / · on both/);
    const brokers = await children("brokers");
    assert.match(rows(brokers)["2"] ?? "", /^down · /);
    assert.equal(brokers.nodes[1]?.tone, "error");
    await eventually(async () => {
      await tree.update();
      assert.equal(tree.describe("", "Brokers"), "1 of 2");
      assert.equal(tree.describe("topics", "copied"), "under-replicated: 1 of 1 · ≤ 1 record");
      const { texts } = await readTable(session);
      assert.match(texts.split?.join("|") ?? "", /^unknown\|≥ \d+ B\|2\|unlimited\|/);
      assert.match(texts.copied?.join("|") ?? "", /^≤ 1\|\d+ B\|1\|unlimited\|/);
      assert.match(tree.describe("topics/split", "1") ?? "", /^offline/);
      assert.match(tree.describe("brokers", "2") ?? "", /^down/);
    });
    // Its groups have moved to the other broker.
    await eventually(groupsAreWhole);
  });

  it("goes on when the broker is back", async () => {
    await startKafka(start);
    await eventually(async () => assert.match(rows(await children("topics")).split ?? "", /≤ 2/));
    assert.match(detail((await children("topics", "split", "1")).nodes[0]), / · on two/);
    await eventually(groupsAreWhole);
  });

  it("says that nobody listens when all are gone, and goes on in the same session when they are back", async () => {
    await stopKafka(dir);
    await assert.rejects(children("topics"), { code: "refused" });
    await startKafka(start);
    // A broker that has just started lists no group. The first list that claims to be complete must have them all.
    const first = await eventually(
      "a complete list",
      () => children("groups"),
      (page) => isComplete(page.coverage),
    );
    assert.deepEqual(Object.keys(rows(first)), GROUPS);
    await eventually(async () => assert.match(rows(await children("topics")).split ?? "", /≤ 2/));
  });
});
