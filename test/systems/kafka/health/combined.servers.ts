// @needs own:kafka python

import assert from "node:assert/strict";
import { freePort } from "../../../../dev/servers/process";
import { countBy } from "../../../../src/core/collections/group-by";
import type { Session } from "../../../../src/core/contract/system";
import { healthOf } from "../../../support/health";
import { opened, withSession } from "../opened";
import { assertSameQuorum, expectHealth, findingOf, ON_THREE, OwnCluster, rulesOf, sharesOf } from "./own-cluster";

describe("the health of three Kafka nodes that are brokers and controllers", () => {
  const cluster = new OwnCluster();
  let session: Session;
  let survivors: readonly string[] = [];

  before(async () => {
    await cluster.start({ nodes: 3, controllers: 3 });
    await cluster.createTopic("orders", 2, ...ON_THREE);
    await cluster.expectWrite("orders", 3, "written");
    session = await opened({ brokers: cluster.brokers });
  });

  after(async () => {
    await session?.close();
    await cluster.remove();
  });

  const expectAvailable = () =>
    expectHealth(session, ({ summary, critical, missing }) =>
      assert.deepEqual([summary, critical, missing], ["Available, tolerates 1 failure", [], []]),
    );

  it("has the quorum, the leaders and the bytes that Kafka's tools print", async () => {
    await expectAvailable();
    await expectHealth(session, async (health) => {
      assert.equal(health.failureUnit, "node", "all nodes are on one machine");
      await assertSameQuorum(health, cluster.tools);
      const topics = await cluster.tools.tool("TopicCommand", ["--describe"]);
      const leaders = countBy(topics.matchAll(/Leader: (\d+)/g), ([, id = ""]) => [id]);
      assert.deepEqual(sharesOf(health, "leaders"), { 1: 0, 2: 0, 3: 0, ...Object.fromEntries(leaders) });
      const printed = await cluster.tools.tool("LogDirsCommand", ["--describe"]);
      const { brokers } = JSON.parse(printed.slice(printed.indexOf("{"))) as {
        brokers: { broker: number; logDirs: { partitions: { size: number }[] }[] }[];
      };
      const sizes = brokers.map(({ broker, logDirs }) => [
        broker,
        logDirs.flatMap(({ partitions }) => partitions).reduce((sum, { size }) => sum + size, 0),
      ]);
      assert.deepEqual(sharesOf(health, "bytes"), Object.fromEntries(sizes));
      assert.ok(sizes.every(([, size]) => size));
    });
  });

  it("counts a broker that is unreachable from here as up, and warns about it", async () => {
    const hostMap = { [cluster.brokers[2] ?? ""]: `127.0.0.1:${await freePort()}` };
    await withSession({ brokers: cluster.brokers.slice(0, 1), hostMap }, {}, (mapped) =>
      expectHealth(mapped, (health) => {
        assert.deepEqual([health.state, health.tolerates], ["available", 1]);
        assert.match(health.summary, /; broker 3 is unreachable from here$/);
        assert.match(findingOf(health, "broker-unreachable")?.uri ?? "", /\/brokers\/3$/);
        assert.deepEqual(Object.keys(sharesOf(health, "bytes")), ["1", "2"]);
      }),
    );
  });

  const activeController = async () => {
    let found = { leader: "", term: 0 };
    await expectHealth(session, ({ tolerates, quorums: [quorum] }) => {
      assert.ok(tolerates === 1 && quorum?.leader && quorum.term);
      found = { leader: quorum.leader, term: quorum.term };
    });
    return found;
  };

  it("is read while the active controller, which is also the broker of the session, is frozen", async () => {
    const { leader } = await activeController();
    await withSession({ brokers: [cluster.brokers[Number(leader) - 1] ?? ""] }, {}, async (own) => {
      await healthOf(own);
      cluster.signal(leader, "SIGSTOP");
      try {
        await expectHealth(own, ({ summary }) =>
          assert.ok(summary.startsWith(`Degraded: broker ${leader} is down; `), summary),
        );
      } finally {
        cluster.signal(leader, "SIGCONT");
      }
    });
    await expectAvailable();
  });

  it("survives the failure that it tolerates, that of the active controller", async () => {
    const { leader, term } = await activeController();
    cluster.signal(leader, "SIGKILL");
    survivors = ["1", "2", "3"].filter((id) => id !== leader);
    await cluster.expectWrite("orders", 3, "written");
    await expectHealth(session, async (health) => {
      const { summary, tolerates, critical, quorums } = health;
      assert.equal(
        summary,
        `Degraded: broker ${leader} is down; the next failure stops writes to orders, among other things`,
      );
      assert.deepEqual([tolerates, critical], [0, survivors]);
      assert.equal(quorums[0]?.members.find(({ id }) => id === leader)?.up, false);
      assert.ok((quorums[0]?.term ?? 0) > term);
      await assertSameQuorum(health, cluster.tools);
    });
  });

  it("is unavailable after a critical node has failed, also for a new session", async () => {
    const [victim = "", last] = survivors;
    cluster.signal(victim, "SIGKILL");
    assert.ok(!(await cluster.write("orders", 3)).includes("written"));
    const expectNoQuorum = (own: Session) =>
      expectHealth(own, (health) => {
        assert.equal(health.summary, "Unavailable: the controller quorum does not respond");
        assert.deepEqual([health.tolerates, health.quorums[0]?.leader, rulesOf(health)[0]], [0, null, "no-controller"]);
        const members = Object.fromEntries(health.quorums[0]?.members.map(({ id, up }) => [id, up]) ?? []);
        assert.deepEqual(members, { 1: false, 2: false, 3: false, [victim]: null, [last ?? ""]: true });
      });
    await Promise.all([expectNoQuorum(session), withSession({ brokers: cluster.brokers }, {}, expectNoQuorum)]);
  });
});
