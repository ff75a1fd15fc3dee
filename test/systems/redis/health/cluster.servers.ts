// @needs own:redis

import assert from "node:assert/strict";
import { stripVTControlCharacters } from "node:util";
import { freePort, running } from "../../../../dev/servers/process";
import { redisCli } from "../../../../dev/servers/redis";
import { computeSlot } from "../../../../src/systems/redis/client/cluster";
import { openDuringOutage } from "../../../../src/systems/redis/health/open-during-outage";
import { redisHealth } from "../../../../src/systems/redis/health/source";
import { eventually } from "../../../support/eventually";
import { healthOf } from "../../../support/health";
import { NEVER, sessionContext } from "../../../support/session";
import { type OwnServer, ownServer } from "../own-server";
import {
  cli,
  connectionTo,
  hasRule,
  healthAt,
  idOf,
  membersOf,
  type Observer,
  observe,
  rulesOf,
  signal,
  type Verdict,
} from "./observer";

/** One key in the slots of each master. */
const KEYS = ["b", "c", "a"];
const OPTIONS = ["--cluster-enabled", "yes", "--cluster-node-timeout", "2000", "--repl-diskless-sync", "no"];
const isWhole = (health: Verdict) => health.summary === "Available, tolerates 1 failure" && !health.missing.length;

describe("the health of a Redis Cluster", () => {
  const nodes: OwnServer[] = [];
  let seed: OwnServer;
  let observer: Observer;
  const nodeAt = (id: string | null | undefined) =>
    nodes.find((node) => idOf(node) === id) ?? assert.fail(`No node ${id}`);
  const alive = () => nodes.filter(({ dir }) => running("redis", dir));
  const write = async (through = alive()[0] ?? seed) =>
    Promise.all(KEYS.map((key) => cli(through, "-c", "SET", key, "1")));
  const writable = (through?: OwnServer) =>
    eventually(
      "writes",
      () => write(through),
      (all) => all.every((reply) => reply === "OK"),
    );
  const configureAll = (...args: string[]) => Promise.all(alive().map((node) => cli(node, ...args)));

  /** The shards in the order of their slots, as the last verdict has them. */
  let shards: { master: OwnServer; replica: OwnServer; key: string }[];
  const shardAt = (index: number) => shards[index] ?? assert.fail("No such shard");
  const apartFromSeed = () => shards.filter(({ master, replica }) => master !== seed && replica !== seed);

  before(async () => {
    // Replicas stay with their master, so that each test finds the same layout.
    for (let n = 0; n < 6; n++)
      nodes.push(await ownServer([...OPTIONS, "--cluster-migration-barrier", "9"], "cluster"));
    seed = nodes[0] ?? assert.fail();
    await redisCli(seed, ["--cluster", "create", ...nodes.map(idOf), "--cluster-yes", "--cluster-replicas", "1"]);
    observer = await observe({ url: seed.url });
  });

  beforeEach(async () => {
    for (const node of nodes) await node.start();
    await writable();
    for (const node of nodes) await eventually("a whole cluster", () => healthAt({ url: node.url }), isWhole);
    const { quorums } = await observer.until("a whole cluster", isWhole);
    shards = KEYS.map((key, index) => {
      const [master, replica] = quorums[index + 1]?.members ?? [];
      return { master: nodeAt(master?.id), replica: nodeAt(replica?.id), key };
    });
  });

  after(async () => {
    await observer?.close();
    await Promise.all(nodes.map((node) => node.stop()));
  });

  it("has the masters, replicas, slots and keys of redis-cli --cluster check", async () => {
    const health = await observer.now();
    const check = stripVTControlCharacters(await redisCli(seed, ["--cluster", "check", idOf(seed)]));
    const masters = new Map([...check.matchAll(/^M: (\w+) (\S+)/gm)].map(([, key, id]) => [key, id]));
    const pairs = [...check.matchAll(/^S: \w+ (\S+)\n.*\n\s+replicates (\w+)/gm)].map(([, id, key]) => [
      masters.get(key),
      id,
    ]);
    const [cluster, ...ofShards] = health.quorums;
    assert.deepEqual(ofShards.map(({ leader, members }) => [leader, members[1]?.id]).sort(), pairs.sort());
    assert.deepEqual(
      ofShards.map(({ name }) => name),
      ["slots 0-5460", "slots 5461-10922", "slots 10923-16383"],
    );
    assert.deepEqual(
      cluster?.members.map(({ id }) => id),
      [...masters.values()].sort(),
    );
    assert.match(await cli(seed, "CLUSTER", "INFO"), new RegExp(`cluster_current_epoch:${cluster?.term}\\b`));
    const counts = [...check.matchAll(/^(\S+) \(\w+\.\.\.\) -> (\d+) keys \| (\d+) slots/gm)].sort();
    assert.deepEqual(health.balance, [
      { what: "slots", shares: counts.map(([, node, , slots]) => ({ node, value: Number(slots) })) },
      { what: "keys", shares: counts.map(([, node, keys]) => ({ node, value: Number(keys) })) },
    ]);
    assert.deepEqual([health.critical, health.findings], [[], []]);
  });

  it("changes nothing, and sends only INFO, PING and CLUSTER over the same connections", async () => {
    const { master } = apartFromSeed()[0] ?? assert.fail();
    const client = async () => /^id=(\d+) .*name=cluster-observer/m.exec(await cli(master, "CLIENT", "LIST"))?.[1];
    const before = await client();
    await cli(master, "CONFIG", "RESETSTAT");
    await observer.now();
    const sent = [...(await cli(master, "INFO", "commandstats")).matchAll(/^cmdstat_(\w+)/gm)].map(([, name]) => name);
    assert.deepEqual([...new Set(sent)].filter((name) => name !== "config" && name !== "replconf").sort(), [
      "cluster",
      "info",
      "ping",
    ]);
    assert.equal(await client(), before ?? "a connection");
  });

  it("names a master that is out of memory, and a slot that is moving", async () => {
    const { master, key } = shardAt(1);
    await cli(master, "CONFIG", "SET", "maxmemory", "1");
    await cli(master, "CLUSTER", "SETSLOT", "6000", "MIGRATING", await cli(shardAt(2).master, "CLUSTER", "MYID"));
    try {
      const health = await observer.now();
      assert.equal(health.summary, `Unavailable: master ${idOf(master)} is out of memory and refuses writes`);
      assert.deepEqual(rulesOf(health), ["error out-of-memory", "info slots-migrating"]);
      assert.match(await cli(seed, "-c", "SET", key, "1"), /^OOM/);
    } finally {
      await cli(master, "CLUSTER", "SETSLOT", "6000", "STABLE");
      await cli(master, "CONFIG", "SET", "maxmemory", "0");
    }
  });

  it("is unknown, not down, where a master is unreachable from here, and follows both maps", async () => {
    const { master } = apartFromSeed()[0] ?? assert.fail();
    const nowhere = `127.0.0.1:${await freePort()}`;
    for (const field of ["natMap", "hostMap"]) {
      const health = await healthAt({ url: seed.url, [field]: { [idOf(master)]: nowhere } });
      assert.deepEqual([health.state, rulesOf(health)], ["unknown", ["info address-unreachable"]]);
      assert.ok(membersOf(health).every(({ up }) => up));
    }
  });

  it("names what a restricted user lacks", async () => {
    const as = async (...rules: string[]) => {
      await configureAll("ACL", "SETUSER", "app", "reset", "on", ">secret", ...rules);
      return healthAt({ url: seed.url, user: "app" }, { secrets: { password: "secret" } });
    };
    assert.ok(isWhole(await as("+info", "+ping", "+cluster|nodes", "+cluster|info")));
    assert.equal(
      (await as("+info", "+ping")).summary,
      "Unknown: The nodes of the cluster: your user is not authorized to run CLUSTER NODES",
    );
    const withoutInfo = await as("+cluster", "+ping");
    assert.match(withoutInfo.summary, /^Unknown: .*not authorized to run INFO$/);
    assert.equal(withoutInfo.quorums.length, 4);
  });

  it("survives the one failure that it tolerates, and not that of the node which is critical then", async () => {
    const { master, replica, key } = apartFromSeed()[0] ?? assert.fail();
    const before = (await observer.now()).quorums.find(({ leader }) => leader === idOf(master));
    await master.end();
    const degraded = await observer.until("the failover", ({ state }) => state === "degraded");
    assert.equal(
      degraded.summary,
      `Degraded: master ${idOf(master)} is down; the next failure stops reads and writes of ${before?.name}, and by default of all slots`,
    );
    const after = degraded.quorums.find(({ name }) => name === before?.name);
    assert.equal(after?.leader, idOf(replica));
    assert.ok((after?.term ?? 0) > (before?.term ?? 0));
    assert.deepEqual([degraded.tolerates, degraded.critical], [0, [idOf(replica)]]);
    assert.deepEqual(rulesOf(degraded), ["warning node-down", "warning slots-without-replica"]);
    await writable();

    await replica.end();
    // While the nodes learn of the failure, a sample may have the outage without its cause.
    await eventually(
      "all nodes to know of the failure",
      () => configureAll("CLUSTER", "INFO"),
      (all) => all.every((info) => /cluster_state:fail/.test(info) && /cluster_slots_fail:[1-9]/.test(info)),
    );
    const down = await observer.now();
    assert.ok(hasRule("cluster-down")(down));
    assert.equal(down.summary, `Unavailable: master ${idOf(replica)} is down, and no replica has taken over its slots`);
    assert.equal((await healthAt({ url: seed.url })).summary, down.summary);
    assert.match(await cli(seed, "SET", key, "1"), /^CLUSTERDOWN/);

    await configureAll("CONFIG", "SET", "cluster-require-full-coverage", "no");
    const partly = await observer.until("partial coverage", (health) => !hasRule("cluster-down")(health));
    assert.equal(partly.summary, down.summary);
    assert.deepEqual(
      (await write()).map((reply) => reply === "OK"),
      KEYS.map((one) => one !== key),
    );
    await configureAll("CONFIG", "SET", "cluster-require-full-coverage", "yes");
    await replica.start();
  });

  it("is read from other nodes when that of the URL freezes or dies", async () => {
    const { master, replica } = shardAt(0);
    const values = { url: master.url };
    const [connection, context] = [connectionTo(values), sessionContext(values, { timeout: 4_000 })];
    /** A new session each time, as after the loss of a connection. */
    const reopened = async () => {
      const opened = await openDuringOutage(connection, context, NEVER);
      const health = redisHealth(opened, connection, context);
      return healthOf({ health }).finally(() => [health.close(), opened.deployment.close()]);
    };
    const health = redisHealth(undefined, connection, context);
    const hasFailedOver = ({ state, quorums }: Verdict) => state === "degraded" && quorums[1]?.leader === idOf(replica);
    try {
      await eventually("a first sample", () => healthOf({ health }), isWhole);
      signal(master, "SIGSTOP");
      await eventually("the failover", () => healthOf({ health }), hasFailedOver).finally(() =>
        signal(master, "SIGKILL"),
      );
      await master.end();
      await eventually("a new session", reopened, hasFailedOver);
      await assert.rejects(openDuringOutage(connectionTo(values), context, NEVER), { code: "refused" });
      await writable();
    } finally {
      health.close();
    }
  });

  it("is unavailable after one failure more than it tolerates, although each master has a replica", async () => {
    for (const { master } of apartFromSeed()) signal(master, "SIGKILL");
    for (const { master } of apartFromSeed()) await master.end();
    const health = await observer.until("the outage", ({ summary }) => summary.includes("majority"));
    assert.equal(health.summary, "Unavailable: the cluster has no majority of its masters");
    const { master, key } = shards.find((shard) => !apartFromSeed().includes(shard)) ?? assert.fail();
    await eventually(
      "a refusal",
      () => cli(master, "SET", key, "1"),
      (reply) => reply.startsWith("CLUSTERDOWN"),
    );
  });

  it("is unavailable with a slot that no master has", async () => {
    const { master, key } = shardAt(0);
    const slot = `${computeSlot(Buffer.from(key))}`;
    await cli(master, "CLUSTER", "DELSLOTS", slot);
    assert.equal((await healthAt({ url: master.url })).summary, "Unavailable: no master has 1 of the 16,384 slots");
    assert.match(await cli(master, "SET", key, "1"), /^CLUSTERDOWN/);
  });
});
