// @needs own:mongodb

import assert from "node:assert/strict";
import type { Document } from "mongodb";
import { freePort } from "../../../dev/servers/process";
import { SentLog } from "../../../src/core/contract/sent";
import type { Session, Values } from "../../../src/core/contract/system";
import { mongodb } from "../../../src/systems/mongodb/system";
import { healthOf } from "../../support/health";
import { withPublishedPorts } from "../../support/published-ports";
import { facts, NEVER, openSystem, using } from "../../support/session";
import { Tunnel } from "../../support/tunnel";
import { eventually } from "../../workbench/eventually";
import { describeMongodb } from "./own-server";
import { ADMIN_USER, OwnSet } from "./own-set";

type Health = Awaited<ReturnType<typeof healthOf>>;

const { password } = ADMIN_USER;
const open = (url: string, values: Values = {}, sent?: SentLog) =>
  openSystem(
    mongodb,
    "mongodb",
    { url: `mongodb://${url}`, user: "monitor", ...values },
    { secrets: { password }, sent },
  );
const until = (session: Session, what: string, accept: (health: Health) => boolean) =>
  eventually(what, () => healthOf(session), accept);
const rules = ({ findings }: Health) => findings.map(({ rule }) => rule);
const members = ({ quorums }: Health) => quorums[0]?.members ?? [];
const isUp = (health: Health, id: string) => members(health).find((member) => member.id === id)?.up;

/** Starts a replica set for a suite, and restores it before each test. */
function replicaSet(...settings: readonly Document[]): OwnSet {
  const set = new OwnSet(settings);
  before(async () => {
    await set.start();
    await set.settled();
    await set.admin({ createUser: "monitor", pwd: password, roles: ["clusterMonitor"], writeConcern: { w: 1 } });
    await set.admin({
      createUser: "reader",
      pwd: password,
      roles: [{ role: "read", db: "shop" }],
      writeConcern: { w: 1 },
    });
  });
  beforeEach(async () => {
    await set.restart();
    // Afterwards, every regular member has the users.
    await set.write(settings.filter(({ arbiterOnly, hidden }) => !arbiterOnly && !hidden).length);
    await set.settled();
  });
  after(() => set.stop());
  return set;
}

describeMongodb("the health of a MongoDB replica set of three", () => {
  const set = replicaSet({}, {}, {});
  const roles = async () => {
    const { primary } = await set.settled();
    const [first = "", second = ""] = set.ids.filter((id) => id !== primary);
    return { primary, first, second };
  };

  it("equals rs.status(), whichever member is listed and however it is read", async () => {
    const { primary, first } = await roles();
    for (const url of [primary, first, `${first}/?readPreference=secondary`, `${first}/?directConnection=true`]) {
      // A secondary learns the states of the others a heartbeat later.
      const health = await using(open(url), (session) => until(session, url, ({ tolerates }) => tolerates === 1));
      const { states, term } = await set.settled();
      assert.equal(health.summary, "Available, tolerates 1 failure");
      assert.deepEqual([health.critical, health.findings, health.missing], [[], [], []]);
      assert.deepEqual(new Map(members(health).map(({ id, role }) => [id, role.toUpperCase()])), states);
      assert.deepEqual(
        [health.quorums[0]?.name, health.quorums[0]?.leader, health.quorums[0]?.term],
        ["rs0", primary, term],
      );
      assert.equal(members(health).filter(({ lagUnit }) => lagUnit === "ms").length, 2);
    }
  });

  it("tells a restricted user's replica set from one with the same name, members and users", async () => {
    const { primary, first } = await roles();
    const port = Number(primary.split(":")[1]);
    const twin = await new Tunnel(port).start();
    const requests: string[] = [];
    twin.onRequest = (request) => requests.push(request);
    twin.rewrite = (response) => response.replace(/(keyId\0).{8}/s, "$1stranger");
    const use = async (session: Session) => {
      assert.match(facts(await session.check(NEVER)).Role ?? "", /^secondary/);
      await healthOf(session);
    };
    const values = { url: `mongodb://${first}`, user: "reader" };
    await withPublishedPorts(mongodb, values, { [port]: twin.port }, use, { secrets: { password } }).finally(() =>
      twin.stop(),
    );
    assert.doesNotMatch(requests.join(), /saslStart/);
  });

  it("asks only the primary once it is known, over the sockets that it has", async () => {
    const { primary } = await roles();
    const sent = new SentLog();
    await using(open(set.ids.join(), {}, sent), async (session) => {
      await healthOf(session);
      const before = sent.after(0).length;
      await healthOf(session);
      assert.deepEqual(
        sent
          .after(0)
          .slice(before)
          .map(({ to, operation }) => `${to} ${operation}`),
        ["ismaster", "replSetGetStatus", "replSetGetConfig", "currentOp", "serverStatus"].map(
          (name) => `${primary} ${name}`,
        ),
      );
      const logins = sent.after(0).filter(({ operation }) => operation.startsWith("sasl"));
      assert.deepEqual([...new Set(logins.map(({ to }) => to))], [primary]);
    });
  });

  it("believes a secondary about members that are unreachable from here", async () => {
    const { primary, first, second } = await roles();
    const closedPort = await freePort();
    const hostMap = { [primary]: `127.0.0.1:${closedPort}`, [second]: `127.0.0.1:${closedPort}` };
    // A secondary learns the states of the others a heartbeat later.
    const health = await using(open(first, { hostMap }), (own) =>
      until(own, "its view", ({ tolerates }) => tolerates === 1),
    );
    assert.deepEqual([health.summary, health.quorums[0]?.leader], ["Available, tolerates 1 failure", primary]);
  });

  it("names a wrong replica set rather than a listed server that is down", async () => {
    const { first } = await roles();
    const opening = open(`127.0.0.1:${await freePort()},${first}/?replicaSet=other`);
    await assert.rejects(using(opening, healthOf), /not a member of the replica set/);
  });

  it("shows a restricted user the members, and names the missing role", async () => {
    const { primary, first } = await roles();
    await using(open(primary, { user: "reader" }), async (session) => {
      const [{ states, term }, health] = await Promise.all([set.settled(), healthOf(session)]);
      assert.equal(health.summary, "Available, failure tolerance unknown");
      assert.deepEqual(new Map(members(health).map(({ id, role }) => [id, role.toUpperCase()])), states);
      assert.deepEqual([health.quorums[0]?.leader, health.quorums[0]?.term], [primary, term]);
      assert.match(JSON.stringify(health.missing), /replSetGetStatus requires the role clusterMonitor/);
      await set.kill(first);
      const later = await healthOf(session);
      assert.deepEqual([isUp(later, first), rules(later)], [null, ["node-unreachable"]]);
    });
  });

  it("shows a restricted user that the primary is locked", async () => {
    const { primary } = await roles();
    await set.admin({ fsync: 1, lock: true });
    const waiting = set.write();
    try {
      const health = await using(open(primary, { user: "reader" }), healthOf);
      assert.deepEqual([health.state, rules(health)], ["unavailable", ["fsync-lock"]]);
    } finally {
      await set.admin({ fsyncUnlock: 1 });
      await waiting;
    }
  });

  it("fails on a refused login, so that polling does not repeat it", async () => {
    const { primary } = await roles();
    await set.admin({ createUser: "rotated", pwd: password, roles: [] });
    await using(open(primary, { user: "rotated" }), async (session) => {
      await set.admin({ updateUser: "rotated", pwd: "another" });
      await assert.rejects(healthOf(session), { code: "authentication" });
    });
  });

  it("follows the election after its primary freezes", async () => {
    const { primary } = await roles();
    await using(open(primary), async (session) => {
      const before = await healthOf(session);
      set.signal(primary, "SIGSTOP");
      try {
        const health = await until(
          session,
          "a new primary",
          (one) => one.state === "degraded" && isUp(one, primary) === false,
        );
        assert.ok((health.quorums[0]?.term ?? 0) > (before.quorums[0]?.term ?? Infinity));
      } finally {
        await set.kill(primary);
      }
    });
  });

  it("predicts that writes survive the loss of the primary, and not that of a critical member", async () => {
    const { primary, first, second } = await roles();
    await using(open(primary), async (session) => {
      await until(session, "full health", ({ tolerates }) => tolerates === 1);
      await set.kill(primary);
      await set.write();
      const degraded = await until(
        session,
        "a new primary",
        ({ state, tolerates }) => state === "degraded" && tolerates === 0,
      );
      assert.equal(degraded.summary, `Degraded: member ${primary} is down; the next failure stops writes to rs0`);
      assert.deepEqual(degraded.critical, [first, second]);

      await set.kill(first);
      await assert.rejects(set.write("majority", 3_000), {
        name: /^Mongo(ServerSelection|OperationTimeout|WriteConcern|Server)Error$/,
      });
      const lost = await until(
        session,
        "no primary",
        (one) => rules(one).includes("no-primary") && isUp(one, first) === false,
      );
      assert.equal(lost.summary, "Unavailable: rs0 has no primary");
    });
    for (const user of ["monitor", "reader"]) {
      for (const mode of ["primary", "secondary", "nearest&readPreferenceTags=dc:none"]) {
        const health = await using(open(`${set.ids.join()}/?readPreference=${mode}`, { user }), healthOf);
        assert.deepEqual([health.summary, members(health).length], ["Unavailable: rs0 has no primary", 3]);
      }
    }
  });
});

describeMongodb("the health of a MongoDB with a secondary, an arbiter and a delayed member", () => {
  const delayed = { priority: 0, votes: 0, hidden: true, secondaryDelaySecs: 3_600 };
  const set = replicaSet({}, { priority: 0 }, { arbiterOnly: true }, delayed);

  it("needs its secondary only for writes with w: majority, which are not its default", async () => {
    const [primary = "", secondary = "", arbiter = "", last = ""] = set.ids;
    await using(open(arbiter), async (session) => {
      // The arbiter learns the states of the others a heartbeat later.
      const isKnown = (one: Health) => one.state === "available" && members(one).every(({ up }) => up);
      const health = await until(session, "all members", isKnown);
      assert.deepEqual([health.summary, health.critical], ["Available, tolerates 0 failures", [primary]]);
      assert.deepEqual((await using(open(`${primary}/?w=majority`), healthOf)).critical, [primary, secondary]);
      assert.deepEqual(
        members(health).map(({ role }) => role),
        ["primary", "secondary", "arbiter", "delayed"],
      );
      await set.kill(arbiter, last);
      await set.write();
      await set.restart();
      await set.settled();

      await set.kill(secondary);
      await assert.rejects(set.write("majority", 3_000), { name: "MongoOperationTimeoutError" });
      await set.write("default");
      const lost = await until(session, "the secondary down", (one) => isUp(one, secondary) === false);
      assert.deepEqual([lost.state, rules(lost)], ["degraded", ["node-down", "no-write-majority"]]);
    });
    const strict = await using(open(`${primary}/?w=majority`), healthOf);
    assert.equal(strict.summary, "Unavailable: rs0 cannot acknowledge writes with w: majority");
    assert.equal((await using(open(primary, { user: "reader" }), healthOf)).state, "unknown");
  });

  it("is unavailable on first contact if only the arbiter is left", async () => {
    const [primary = "", secondary = "", arbiter = "", last = ""] = set.ids;
    await set.kill(primary, secondary, last);
    await using(open(set.ids.join()), async (session) => {
      const health = await until(session, "no primary", ({ state }) => state === "unavailable");
      assert.deepEqual([health.summary, isUp(health, arbiter)], ["Unavailable: rs0 has no primary", true]);
    });
  });
});
