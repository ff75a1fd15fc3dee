// @needs own:zookeeper

import assert from "node:assert/strict";
import { LIBS } from "../../../dev/servers/folders";
import { fetchLibrary } from "../../../dev/servers/maven";
import { type OwnNeighbour, type Place, startOwn } from "../../../dev/servers/neighbours/neighbour";
import { curatorHolder, startZooKeeper, tellZooKeeper } from "../../../dev/servers/neighbours/zookeeper";
import { freePort } from "../../../dev/servers/process";
import { SentLog } from "../../../src/core/contract/sent";
import type { Session, Values } from "../../../src/core/contract/system";
import { zookeeper } from "../../../src/systems/zookeeper/system";
import { healthOf } from "../../support/health";
import { openSystem, type SessionOptions, using } from "../../support/session";
import { eventually } from "../../workbench/eventually";
import { OwnEnsemble } from "./own-ensemble";
import { transactions } from "./tools";

type Health = Awaited<ReturnType<typeof healthOf>>;

const open = (values: Values, options: SessionOptions = {}) => openSystem(zookeeper, "zookeeper", values, options);
const until = (session: Session, what: string, accept: (health: Health) => boolean) =>
  eventually(what, () => healthOf(session), accept);
const rules = ({ findings }: Health) =>
  findings.map(({ rule }) => rule).filter((rule) => !rule.startsWith("unbalanced"));
const members = ({ quorums }: Health) => quorums[0]?.members ?? [];
const isUp = (health: Health, id: string) => members(health).find((member) => member.id === id)?.up;

/** Writes with ZooKeeper's Java client. */
async function write(place: Place, path = "/written-"): Promise<void> {
  const curator = await curatorHolder(place);
  await curator
    .ask("a", "create", path, path.endsWith("-") ? "PERSISTENT_SEQUENTIAL" : "PERSISTENT", "")
    .finally(() => curator.kill());
}

describe("the health of a standalone ZooKeeper", () => {
  const servers: OwnNeighbour[] = [];

  afterEach(() => Promise.all(servers.splice(0).map((server) => server.stop())));

  for (const version of ["3.9", "3.5"]) {
    it(`is available without an alarm in ${version}, and leaves no trace`, async () => {
      const library = { name: "zookeeper-3.5.10", artifacts: ["org.apache.zookeeper:zookeeper:3.5.10"] } as const;
      const jars = version === "3.5" ? await fetchLibrary(LIBS, library) : undefined;
      const server = await startOwn({ id: "zookeeper", start: (place) => startZooKeeper(place, { jars }) });
      servers.push(server);
      await using(open({ servers: [`127.0.0.1:${server.port}`] }), async (session) => {
        const { takenAt: _, ...health } = await healthOf(session);
        assert.deepEqual(health, {
          state: "available",
          tolerates: 0,
          critical: ["0"],
          summary: "Available, tolerates 0 failures",
          quorums: [],
          findings: [],
          balance: [],
          missing: [],
          complete: true,
        });
        assert.deepEqual(
          (await transactions(server)).map(({ type }) => type),
          ["createSession"],
        );
      });
    });
  }
});

describe("the health of three ZooKeepers and an observer that allow mntr", () => {
  const ensemble = new OwnEnsemble({
    voters: 3,
    observers: 1,
    announcesClients: true,
    lines: ["4lw.commands.whitelist=mntr,conf,wchs"],
  });
  let session: Session;

  before(async () => {
    await ensemble.start();
    await write(ensemble.place("1"), "/app");
    session = await open({ servers: ensemble.addresses(["1"]), chroot: "/app" });
  });

  beforeEach(async () => {
    await ensemble.restart(ensemble.ids);
    await ensemble.settled(ensemble.ids);
  });

  after(async () => {
    await session?.close();
    await ensemble.stop();
  });

  it("finds all members from one listed server, below a chroot, as srvr describes them", async () => {
    const { leader, modes } = await ensemble.settled(ensemble.ids);
    const health = await until(session, "no lag", (one) => members(one).filter(({ lag }) => lag === 0).length === 3);
    assert.equal(health.summary, "Available, tolerates 1 failure");
    assert.deepEqual([health.critical, health.missing, rules(health)], [[], [], []]);
    assert.deepEqual(
      members(health).map(({ id, role, up }) => [id, role, up]),
      ensemble.ids.map((id, index) => [id, modes[index], true]),
    );
    const epoch = Number(BigInt((await ensemble.srvr(leader, "Zxid")) ?? "") >> 32n);
    assert.deepEqual([health.quorums[0]?.leader, health.quorums[0]?.term], [leader, epoch]);
  });

  it("names the server with most of the connections", async () => {
    const curator = await curatorHolder(ensemble.place("2"));
    try {
      for (const worker of "abcdef") await curator.ask(worker, "create", "/app/n-", "EPHEMERAL_SEQUENTIAL", "");
      const shares = [1, 6, 0, 0].map((value, index) => ({ node: `${index + 1}`, value }));
      const expected = JSON.stringify([{ what: "connections", shares }]);
      const health = await until(session, "the connections", ({ balance }) => JSON.stringify(balance) === expected);
      assert.match(health.findings[0]?.text ?? "", /server 2 has 3.4 times the mean/);
    } finally {
      await curator.kill();
    }
  });

  it("sends only srvr and one read in the existing session while all is well", async () => {
    const sent = new SentLog();
    await using(open({ servers: ensemble.addresses(["3"]) }, { sent }), async (own) => {
      for (const _ of [1, 2, 3]) await healthOf(own);
      const operations = sent.after(0).map(({ operation }) => operation);
      assert.deepEqual(
        operations.filter((name) => name !== "srvr" && name !== "ping"),
        ["createSession", "getData", "getData", "getData"],
      );
      assert.match(await tellZooKeeper(ensemble.place("3").port, "wchs"), /Total watches:0/);
    });
  });

  it("believes the leader about members that are unreachable from here", async () => {
    const { leader } = await ensemble.settled(ensemble.ids);
    const closedPort = await freePort();
    const others = ensemble.addresses(ensemble.ids.filter((id) => id !== leader));
    const hostMap = Object.fromEntries(others.map((address) => [address, `127.0.0.1:${closedPort}`]));
    const health = await using(open({ servers: ensemble.addresses([leader]), hostMap }), healthOf);
    assert.equal(health.summary, "Available, tolerates 1 failure");
    assert.deepEqual(
      members(health).map(({ up }) => up),
      [true, true, true, true],
    );
  });

  it("does not count the observer as a voter", async () => {
    await ensemble.kill("4");
    const health = await until(session, "the observer down", (one) => isUp(one, "4") === false);
    assert.equal(health.summary, "Degraded: server 4 is down; tolerates 1 failure");
  });

  it("reports a frozen follower, also if the session is on it and has never been sampled", async () => {
    const { leader, followers } = await ensemble.settled(ensemble.ids);
    const [frozen = ""] = followers;
    await using(open({ servers: ensemble.addresses([frozen, leader]) }), async (own) => {
      ensemble.signal(frozen, "SIGSTOP");
      try {
        assert.equal(members(await healthOf(own)).length, 4);
        const health = await until(own, "the follower down", (one) => isUp(one, frozen) === false);
        assert.deepEqual([health.state, health.tolerates], ["degraded", 0]);
      } finally {
        await ensemble.kill(frozen);
      }
    });
  });

  it("predicts that writes survive the loss of the leader, and not that of a critical server", async () => {
    const { leader: old, followers } = await ensemble.settled(ensemble.ids);
    await using(open({ servers: ensemble.addresses([old]) }), async (own) => {
      const before = await until(own, "full health", ({ tolerates }) => tolerates === 1);
      await ensemble.kill(old);
      const { leader } = await ensemble.settled([...followers, "4"]);
      await write(ensemble.place(leader));
      const degraded = await until(own, "the leader down", (one) => isUp(one, old) === false && one.tolerates === 0);
      assert.equal(degraded.summary, `Degraded: server ${old} is down; the next failure stops all reads and writes`);
      assert.deepEqual([degraded.critical, degraded.quorums[0]?.leader], [followers, leader]);
      assert.ok((degraded.quorums[0]?.term ?? 0) > (before.quorums[0]?.term ?? Infinity));

      await ensemble.kill(...followers.filter((id) => id !== leader));
      await ensemble.lostQuorum([leader, "4"]);
      const lost = await until(own, "no quorum", (one) => rules(one).includes("no-quorum"));
      assert.equal(lost.summary, "Unavailable: ZooKeeper has no quorum and serves no requests");
      assert.deepEqual(
        members(lost).map(({ id, up }) => [id, up]),
        ensemble.ids.map((id) => [id, id === leader || id === "4" ? true : null]),
      );
      await assert.rejects(write(ensemble.place(leader)), /ConnectionLoss/);
      await assert.rejects(open({ servers: ensemble.addresses() }), { code: "unavailable", message: /no quorum/ });
    });
  });
});

describe("the health of three ZooKeepers with the default whitelist and no client ports in their configuration", () => {
  const ensemble = new OwnEnsemble({ voters: 3 });

  before(() => ensemble.start());
  after(() => ensemble.stop());

  it("learns the ids from one short session at each server", async () => {
    const { leader, modes } = await ensemble.settled(ensemble.ids);
    const sent = new SentLog();
    await using(open({ servers: ensemble.addresses(["3", "1", "2"]) }, { sent }), async (session) => {
      for (const _ of [1, 2, 3]) {
        const health = await healthOf(session);
        assert.deepEqual([health.tolerates, health.missing, health.quorums[0]?.leader], [1, [], leader]);
        assert.deepEqual(
          members(health).map(({ role }) => role),
          modes,
        );
      }
      assert.equal(sent.after(0).filter(({ operation }) => operation === "createSession").length, 3);
    });
  });

  it("is available with an unknown tolerance if only one follower is listed", async () => {
    const { followers } = await ensemble.settled(ensemble.ids);
    const health = await using(open({ servers: ensemble.addresses(followers.slice(1)) }), healthOf);
    assert.match(
      health.summary,
      /^Available, failure tolerance unknown; the state of server \d is unknown \(and 1 more\)$/,
    );
    assert.deepEqual([health.critical, rules(health), members(health).length], [[], [], 3]);
  });

  it("calls a stopped server unreachable, and names the setting that would tell more", async () => {
    const [stopped = ""] = (await ensemble.settled(ensemble.ids)).followers;
    await ensemble.kill(stopped);
    const health = await using(open({ servers: ensemble.addresses() }), healthOf);
    assert.deepEqual([health.state, health.tolerates, isUp(health, stopped)], ["available", null, null]);
    assert.deepEqual(rules(health), ["node-unreachable"]);
    assert.match(JSON.stringify(health.missing), /“mntr”: add it to 4lw.commands.whitelist/);
  });

  it("is unavailable on first contact with a read-only server", async () => {
    const startReadOnly = async (...lines: string[]) => {
      await ensemble.kill(...ensemble.ids);
      await ensemble.restart(["2"], { jvm: ["-Dreadonlymode.enabled=true"], lines });
      await eventually(
        "read-only mode",
        () => ensemble.srvr("2", "Mode"),
        (mode) => mode === "read-only",
      );
    };
    await startReadOnly();
    await assert.rejects(open({ servers: ensemble.addresses() }), { code: "unavailable", message: /no quorum/ });
    await startReadOnly("localSessionsEnabled=true");
    const health = await using(open({ servers: ensemble.addresses() }), healthOf);
    assert.equal(health.summary, "Unavailable: ZooKeeper has no quorum and is read-only");
    assert.deepEqual(
      members(health).map(({ id, role, up }) => [id, role, up]),
      [
        ["1", "participant", null],
        ["2", "read-only", true],
        ["3", "participant", null],
      ],
    );
  });

  it("says on first contact that there is no quorum, even if the other servers are frozen", async () => {
    await ensemble.kill("2");
    for (const id of ensemble.ids) {
      await ensemble.restart([id]);
      if (id !== "3") ensemble.signal(id, "SIGSTOP");
    }
    const sent = new SentLog();
    await assert.rejects(open({ servers: ensemble.addresses() }, { sent, timeout: 6_000 }), { code: "unavailable" });
    // A second wait for each frozen server would exceed the timeout.
    const attempts = sent.after(0).filter(({ operation }) => operation === "createSession");
    assert.deepEqual(
      attempts.map(({ to }) => to),
      ensemble.addresses(["1", "2", "3", "3"]),
    );
  });
});
