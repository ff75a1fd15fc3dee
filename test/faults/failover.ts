import assert from "node:assert/strict";
import { redisCli } from "../../dev/servers/redis";
import { child, root } from "../../src/core/address";
import type { Session } from "../../src/core/contract/system";
import { Failure } from "../../src/core/failure";
import { text } from "../../src/core/text";
import { hdfs } from "../../src/systems/hdfs/system";
import { kafka } from "../../src/systems/kafka/system";
import { computeSlot } from "../../src/systems/redis/client/cluster";
import { redis } from "../../src/systems/redis/system";
import type { LaneTest } from "../support/lanes";
import { type OwnServer, writer } from "../systems/redis/own-server";
import type { FaultCluster } from "./fault-cluster";
import { watchedMaster } from "./watched-master";

/** One server takes the place of another. The one of Kafka stays away. */
export function failover(cluster: FaultCluster, inLane: LaneTest): void {
  describe("failover", () => {
    inLane("Sentinel", "Redis: a Sentinel makes the replica the master", async () => {
      const watched = await watchedMaster();
      try {
        const look = async (session: Session, signal: AbortSignal) => {
          const page = await session.children(child(root("p", "redis"), "0"), { limit: 10, refresh: true }, signal);
          assert.deepEqual(
            page.nodes.map(({ label }) => label),
            ["kept"],
          );
          return page;
        };
        const subject = { system: redis, values: { url: `redis://127.0.0.1:${watched.port}`, master: "main" }, look };
        const fault = { cause: () => watched.master.end(), heal: () => watched.allowFailover() };
        await cluster.trial("failover", subject, ["refused", "closed"], fault);
        assert.equal(await roleOf(watched.replica), "master");
      } finally {
        await watched.stop();
      }
    });

    inLane("Redis Cluster with replicas", "Redis Cluster: a replica takes its master's slots", async () => {
      const master = await masterOf(cluster.servers.replicated, "kept");
      const others = cluster.servers.replicated.filter((one) => one !== master);
      const client = writer(master);
      await client.set("kept", "1");
      await client.wait(1, 0);
      client.disconnect();
      const look = async (session: Session, signal: AbortSignal) =>
        assert.ok(await session.find(child(root("p", "redis"), "0", "kept"), signal));
      const subject = { system: redis, values: { url: `redis://127.0.0.1:${others[0]?.port}` }, look };
      // The failover starts only after the fault was seen.
      const heal = () =>
        Promise.all(others.map((one) => redisCli(one, ["CONFIG", "SET", "cluster-node-timeout", "2000"])));
      await cluster.trial("failover, in a cluster", subject, ["refused", "closed"], {
        cause: () => master.end(),
        heal,
      });
      assert.notEqual((await masterOf(others, "kept")).port, master.port);
    });

    inLane("two brokers", "Kafka: the other replica leads", async () => {
      const { brokers, second } = cluster.servers.twoBrokers;
      const look = async (session: Session, signal: AbortSignal) => {
        const at = child(root("p", "kafka"), "topics", "copied", "0");
        const page = await session.children(at, { limit: 10, refresh: true }, signal);
        if (page.nodes.length === 0) throw new Failure({ code: "unavailable", what: text("No record is shown.") });
        return page;
      };
      const subject = { system: kafka, values: { brokers: [...brokers] }, look };
      const codes = ["shown", "refused", "closed", "unavailable", "timeout"] as const;
      await cluster.trial("failover", subject, codes, { cause: () => second.kill(), heal: () => {} });
    });

    inLane("two NameNodes", "HDFS: the standby NameNode becomes active", async () => {
      const { twoNameNodes } = cluster.servers;
      const subject = { system: hdfs, values: twoNameNodes.values };
      const fault = { cause: () => twoNameNodes.kill("nn1"), heal: () => twoNameNodes.activate("nn2") };
      const seen = await cluster.trial("failover", subject, ["refused", "closed"], fault);
      assert.match(seen.words, /All other NameNodes are on standby/);
    });
  });
}

async function roleOf(server: OwnServer): Promise<string | undefined> {
  const client = writer(server);
  try {
    return /^role:(\w+)/m.exec(await client.info("replication"))?.[1];
  } finally {
    client.disconnect();
  }
}

/** The master of a key's slot, as the nodes that are alive know it. */
async function masterOf(nodes: readonly OwnServer[], key: string): Promise<OwnServer> {
  const slot = computeSlot(Buffer.from(key));
  for (const node of nodes) {
    const client = writer(node);
    try {
      const ranges = await client.cluster("SLOTS");
      const [, , master] = ranges.find(([from, to]) => from <= slot && slot <= to) ?? [];
      const found = nodes.find(({ port }) => port === master?.[1]);
      if (found) return found;
    } finally {
      client.disconnect();
    }
  }
  throw new Error("No node is the master.");
}
