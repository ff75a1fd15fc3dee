import assert from "node:assert/strict";
import { daemonsIn, signalGroup } from "../../dev/servers/process";
import { child, root } from "../../src/core/address";
import type { Session } from "../../src/core/contract/system";
import { hdfs } from "../../src/systems/hdfs/system";
import { kafka } from "../../src/systems/kafka/system";
import { redis } from "../../src/systems/redis/system";
import type { LaneTest } from "../support/lanes";
import type { FaultCluster } from "./fault-cluster";
import { PARTIAL_TIMEOUT } from "./trial";

const keys = (session: Session, signal: AbortSignal) =>
  session.children(child(root("p", "redis"), "0"), { limit: 100, refresh: true }, signal);

/** Freezes one server of several. */
const freeze = (send: (signal: NodeJS.Signals) => void) => ({
  cause: () => send("SIGSTOP"),
  heal: () => send("SIGCONT"),
  timeout: PARTIAL_TIMEOUT,
});

/** One of several servers is away for a while, and no other takes its place. */
export function oneIsAway(cluster: FaultCluster, inLane: LaneTest): void {
  describe("one of several is away for a while", () => {
    inLane("Redis Cluster", "Redis Cluster", async () => {
      const [first, , last] = cluster.servers.redisCluster;
      assert.ok(first && last);
      const subject = { system: redis, values: { url: `redis://127.0.0.1:${first.port}` }, look: keys };
      const signal = (name: NodeJS.Signals) => {
        for (const { pid } of daemonsIn(last.dir)) signalGroup(pid, name);
      };
      const fault = freeze(signal);
      const seen = await cluster.trial("one of 3 frozen", subject, ["shown"], fault).finally(fault.heal);
      assert.match(seen.words, /Keys are missing from nodes that did not respond: 1/);
    });

    inLane("two brokers", "Kafka", async () => {
      const { brokers, second } = cluster.servers.twoBrokers;
      const subject = { system: kafka, values: { brokers: [...brokers] }, look: partitionsOfBoth };
      const fault = freeze((signal) => second.signal(signal));
      const seen = await cluster.trial("one of 2 frozen", subject, ["shown"], fault).finally(fault.heal);
      assert.match(seen.words, /1 \(.*(unknown|did not respond)/);
    });

    inLane("two NameNodes", "HDFS: the active NameNode", async () => {
      const { twoNameNodes } = cluster.servers;
      const subject = { system: hdfs, values: twoNameNodes.values };
      const fault = freeze((signal) => twoNameNodes.signal("nn1", signal));
      const seen = await cluster.trial("one of 2 frozen", subject, ["timeout"], fault).finally(fault.heal);
      assert.match(seen.words, /All other NameNodes are on standby/);
    });

    inLane("two NameNodes", "HDFS: the DataNode that has the file", async () => {
      const { twoNameNodes } = cluster.servers;
      const { keeper, file, values } = twoNameNodes;
      const look = (session: Session, signal: AbortSignal) =>
        session.read(child(root("p", "hdfs"), file), { offset: 0, length: 100 }, signal);
      const fault = { cause: () => twoNameNodes.kill(keeper), heal: () => twoNameNodes.startDataNode(keeper) };
      const seen = await cluster.trial("a DataNode dead", { system: hdfs, values, look }, ["unavailable"], fault);
      assert.match(seen.words, /on the DataNode localhost:\d+, and reading from it failed.*refused the connection/);
    });
  });
}

/** One of several servers never comes back. */
export function oneIsDead(cluster: FaultCluster, inLane: LaneTest): void {
  describe("one of several is dead", () => {
    inLane("Redis Cluster", "Redis Cluster", async () => {
      const [first, , last] = cluster.servers.redisCluster;
      assert.ok(first && last);
      const subject = { system: redis, values: { url: `redis://127.0.0.1:${first.port}` }, look: keys };
      const seen = await cluster.trial("one of 3 dead", subject, ["shown"], {
        cause: () => last.end(),
        heal: () => last.start(),
      });
      assert.match(seen.words, /Keys are missing from nodes that did not respond: 1\./);
    });

    inLane("two brokers", "Kafka", async () => {
      const { brokers, second } = cluster.servers.twoBrokers;
      const subject = { system: kafka, values: { brokers: [...brokers] }, look: partitionsOfBoth };
      await cluster.trial("one of 2 dead", subject, ["shown"], { cause: () => second.kill() });
    });

    inLane("two NameNodes", "HDFS: the first of two NameNodes", async () => {
      // The failover before has killed it.
      await cluster.trial("one of 2 dead", { system: hdfs, values: cluster.servers.twoNameNodes.values }, ["shown"]);
    });
  });
}

/** Each broker has one of the two partitions. */
const partitionsOfBoth = (session: Session, signal: AbortSignal) =>
  session.children(child(root("p", "kafka"), "topics", "split"), { limit: 100, refresh: true }, signal);
