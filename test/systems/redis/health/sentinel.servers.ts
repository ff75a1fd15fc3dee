// @needs own:redis

import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { freePort, isListening, launch, running, waitUntil } from "../../../../dev/servers/process";
import { stopRedis } from "../../../../dev/servers/redis";
import type { RedisServer } from "../../../../dev/servers/shared";
import { openDuringOutage } from "../../../../src/systems/redis/health/open-during-outage";
import { eventually } from "../../../support/eventually";
import { NEVER, sessionContext } from "../../../support/session";
import { type OwnServer, ownServer } from "../own-server";
import { OUT_OF_MEMORY } from "./fill";
import { cli, hasRule, healthAt, idOf, membersOf, type Observer, observe, rulesOf, signal } from "./observer";

const secrets = { password: "of-redis", sentinelPassword: "of-sentinel" };
const OPTIONS = ["--masterauth", secrets.password, "--repl-diskless-sync", "no"];
const askRedis = (server: RedisServer, ...args: string[]) =>
  cli(server, "--no-auth-warning", "-a", secrets.password, ...args);
const askSentinel = (server: RedisServer, ...args: string[]) =>
  cli(server, "--no-auth-warning", "-a", secrets.sentinelPassword, ...args);

async function newSentinel(master: RedisServer): Promise<RedisServer> {
  const [dir, port] = [mkdtempSync(join(tmpdir(), "observer-sentinel-")), await freePort()];
  const lines = [
    `port ${port}`,
    "bind 127.0.0.1",
    `requirepass ${secrets.sentinelPassword}`,
    // One Sentinel detects a failure, but two of the three must authorize the failover.
    `sentinel monitor main 127.0.0.1 ${master.port} 1`,
    `sentinel auth-pass main ${secrets.password}`,
    "sentinel down-after-milliseconds main 2000",
    "sentinel failover-timeout main 4000",
  ];
  writeFileSync(join(dir, "sentinel.conf"), `${lines.join("\n")}\n`);
  return { dir, port };
}

async function startSentinel({ dir, port }: RedisServer): Promise<void> {
  if (running("redis", dir)) return;
  const args = [join(dir, "sentinel.conf"), "--sentinel"];
  await waitUntil(await launch({ name: "redis", dir, command: "redis-server", args }), () => isListening(port));
}

describe("the health of a master with Sentinels", () => {
  const servers: OwnServer[] = [];
  const sentinels: RedisServer[] = [];
  let master: OwnServer;
  let replica: OwnServer;
  let reserve: OwnServer;
  let observer: Observer;
  const at = <T>(list: readonly T[], index: number): T => list[index] ?? assert.fail("No such node");
  const values = () => ({
    url: `redis://${idOf(at(sentinels, 0))}`,
    master: "main",
    sentinels: sentinels.slice(1).map(idOf),
  });

  /** Writes as a client does: to the master that a Sentinel names. */
  async function write(): Promise<string> {
    const [, port] = (await askSentinel(at(sentinels, 2), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "main")).split("\n");
    return askRedis({ port: Number(port), dir: "" }, "SET", "probe", "1");
  }

  async function whole() {
    for (const sentinel of sentinels) {
      const alone = { url: `redis://${idOf(sentinel)}`, master: "main" };
      await eventually(
        "a whole group",
        () => healthAt(alone, { secrets }),
        (health) => health.summary === "Available, tolerates 1 failure" && membersOf(health).length === 6,
      );
    }
    return observer.until("a whole group", ({ summary }) => summary === "Available, tolerates 1 failure");
  }

  before(async () => {
    // The launcher waits for PONG, so the password is set afterwards.
    const start = async (name: string, ...args: string[]) =>
      at(servers, servers.push(await ownServer([...OPTIONS, ...args], name)) - 1);
    master = await start("master");
    replica = await start("replica", "--replicaof", "127.0.0.1", `${master.port}`);
    reserve = await start("reserve", "--replicaof", "127.0.0.1", `${master.port}`, "--replica-priority", "0");
    for (const server of servers) await cli(server, "CONFIG", "SET", "requirepass", secrets.password);
    await eventually(
      "the replicas",
      () => askRedis(master, "INFO"),
      (info) => info.match(/state=online/g)?.length === 2,
    );
    for (let n = 0; n < 3; n++) sentinels.push(await newSentinel(master));
    await Promise.all(sentinels.map(startSentinel));
    observer = await observe(values(), { secrets });
  });

  beforeEach(async () => {
    await Promise.all(sentinels.map(startSentinel));
    await whole();
  });

  after(async () => {
    await observer?.close();
    await Promise.all([...servers.map((server) => server.stop()), ...sentinels.map(({ dir }) => stopRedis(dir))]);
    for (const { dir } of sentinels) rmSync(dir, { recursive: true, force: true });
  });

  it("has the members that the Sentinels list, under their announced addresses", async () => {
    const health = await healthAt({ ...values(), url: `redis://localhost:${at(sentinels, 0).port}` }, { secrets });
    const listed = async (subcommand: string) =>
      [
        ...(await askSentinel(at(sentinels, 0), "SENTINEL", subcommand, "main")).matchAll(/^ip\n(.*)\nport\n(.*)$/gm),
      ].map(([, ip, port]) => `${ip}:${port}`);
    const withRole = (role: string) =>
      membersOf(health)
        .filter((member) => member.role === role)
        .map(({ id }) => id);
    assert.deepEqual([health.quorums[0]?.leader], await listed("MASTER"));
    assert.deepEqual(withRole("replica").sort(), (await listed("REPLICAS")).sort());
    assert.deepEqual(withRole("sentinel"), [idOf(at(sentinels, 0)), ...(await listed("SENTINELS"))].sort());
    assert.deepEqual([health.critical, health.findings, health.missing], [[], [], []]);
    assert.equal(health.failureUnit, "node", "all nodes are on one machine");
  });

  it("is unavailable when the master is out of memory", async () => {
    await askRedis(master, "CONFIG", "SET", "maxmemory", "1");
    try {
      assert.equal((await observer.now()).summary, OUT_OF_MEMORY);
      assert.match(await write(), /^OOM/);
    } finally {
      await askRedis(master, "CONFIG", "SET", "maxmemory", "0");
    }
  });

  it("has an unknown tolerance for a user who may only ask for the master", async () => {
    const rules = ["on", ">of-app", "+sentinel|get-master-addr-by-name"];
    for (const sentinel of sentinels) await askSentinel(sentinel, "ACL", "SETUSER", "app", ...rules);
    const health = await healthAt(
      { ...values(), sentinelUser: "app" },
      { secrets: { ...secrets, sentinelPassword: "of-app" } },
    );
    assert.equal(health.summary, "Available, failure tolerance unknown");
    assert.match(JSON.stringify(health.missing), /not authorized to run SENTINEL MASTER/);
  });

  it("says so if the URL points at a Sentinel without a master name", async () => {
    const { summary } = await healthAt({ url: values().url }, { secrets: { password: secrets.sentinelPassword } });
    assert.match(summary, /^Unknown: \S+ is a Sentinel: Set “master”/);
  });

  it("makes the master critical with a quorum above the number of Sentinels, as CKQUORUM says", async () => {
    const setQuorum = (quorum: string) =>
      Promise.all(sentinels.map((one) => askSentinel(one, "SENTINEL", "SET", "main", "quorum", quorum)));
    await setQuorum("4");
    try {
      const health = await observer.now();
      assert.deepEqual([health.critical, rulesOf(health)], [[idOf(master)], ["warning sentinel-no-quorum"]]);
      assert.match(await askSentinel(at(sentinels, 0), "SENTINEL", "CKQUORUM", "main"), /^NOQUORUM/);
    } finally {
      await setQuorum("1");
    }
  });

  it("does without a frozen Sentinel", async () => {
    const impatient = await observe(values(), { secrets, timeout: 4_000 });
    signal(at(sentinels, 0), "SIGSTOP");
    try {
      const expected = `Degraded: Sentinel ${idOf(at(sentinels, 0))} is down; tolerates 1 failure`;
      await impatient.until("the frozen Sentinel", ({ summary }) => summary === expected);
      assert.match(await askSentinel(at(sentinels, 2), "SENTINEL", "CKQUORUM", "main"), /^OK 2 usable/);
    } finally {
      signal(at(sentinels, 0), "SIGCONT");
      await impatient.close();
    }
  });

  it("has no failover with a quorum but no majority, also for a new session", async () => {
    await Promise.all(sentinels.slice(0, 2).map(({ dir }) => stopRedis(dir)));
    const risky = await observer.until("the loss of the majority", hasRule("sentinel-no-quorum"));
    assert.deepEqual([risky.state, risky.tolerates], ["degraded", 0]);
    assert.deepEqual(risky.critical, [idOf(master), idOf(at(sentinels, 2))]);
    assert.match(await askSentinel(at(sentinels, 2), "SENTINEL", "CKQUORUM", "main"), /^NOQUORUM/);
    assert.equal(await write(), "OK");

    const log = async () => readFileSync(join(at(sentinels, 2).dir, "redis.log"), "utf8");
    const logged = (await log()).length;
    await master.end();
    try {
      await eventually("a failed election", log, (all) => all.includes("failover-abort-not-elected", logged));
      const health = await observer.now();
      assert.equal(health.summary, `Unavailable: master ${idOf(master)} is down, and no replica has taken over`);
      assert.equal(health.quorums[0]?.leader, null);
      assert.match(await write(), /Connection refused/);
      await assert.rejects(openDuringOutage(observer.connection, sessionContext(values(), { secrets }), NEVER), {
        code: "unavailable",
        message: /the Sentinels have not promoted a replica\. Start the master, or enough Sentinels/,
      });
    } finally {
      await master.start();
      await cli(master, "CONFIG", "SET", "requirepass", secrets.password);
      // Otherwise the Sentinels that return would start a failover.
      await observer.until(
        "the master",
        (health) => health.state === "degraded" && !hasRule("master-suspected")(health),
      );
    }
  });

  it("survives the one failure that it tolerates, and not the next, since a replica has priority 0", async () => {
    const before = (await observer.now()).quorums[0];
    const [first, second] = before?.leader === idOf(master) ? [master, replica] : [replica, master];
    await first.end();
    await eventually("writes", write, (reply) => reply === "OK");
    const expected = `Degraded: replica ${idOf(first)} is down; the next failure stops reads and writes`;
    const degraded = await observer.until("the failover", ({ summary }) => summary === expected);
    assert.deepEqual([degraded.quorums[0]?.leader, degraded.critical], [idOf(second), [idOf(second)]]);
    assert.ok((degraded.quorums[0]?.term ?? 0) > (before?.term ?? 0));
    assert.ok(hasRule("no-promotable-replica")(degraded));

    await second.end();
    const logs = async () => sentinels.map(({ dir }) => readFileSync(join(dir, "redis.log"), "utf8")).join();
    await eventually("a failed failover", logs, (all) =>
      all.includes(`no-good-slave master main 127.0.0.1 ${second.port}`),
    );
    // Each Sentinel lists the old master as a new replica, which counts as promotable until it is flagged again.
    await eventually(async () => {
      const { state, findings } = await observer.now();
      assert.equal(state, "unavailable");
      assert.equal(findings[0]?.fix, "Start the master: it has no replica that can take over.");
    });
    assert.match(await write(), /Connection refused/);
    assert.match(await askRedis(reserve, "SET", "probe", "1"), /^READONLY/);
  });
});
