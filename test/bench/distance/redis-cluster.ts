import assert from "node:assert/strict";
import { Cluster } from "ioredis";
import { child, root } from "../../../src/core/address";
import { joinCluster } from "../../systems/redis/join-cluster";
import { ownServer } from "../../systems/redis/own-server";
import { applyEdit, type Stage, type Work } from "./compare";

const NAMES = Array.from({ length: 200 }, (_, at) => `cart:${at}`);

/** The deletion of 200 hashes on three primaries, with a copy. */
export async function setUpClusterDeletion({ link, onClose }: Stage): Promise<Work> {
  const nodes = await Promise.all([1, 2, 3].map(() => ownServer(["--cluster-enabled", "yes"])));
  onClose(() => Promise.all(nodes.map((node) => node.stop())));
  const seeds = [{ host: "127.0.0.1", port: (await joinCluster(nodes)).port }];
  const natMap = await link.map(nodes.map(({ port }) => `127.0.0.1:${port}`));
  const toHostPort = (address = "") => ({ host: "127.0.0.1", port: Number(address.split(":")[1]) });
  const [first] = Object.values(natMap);
  const forEachName = async (client: Cluster, send: (name: string) => Promise<unknown>) =>
    Promise.all(NAMES.map(send)).finally(() => client.disconnect());
  const keys = NAMES.map((name) => child(root("p", "redis"), "0", name));
  return {
    connection: { system: "redis", url: `redis://${first}`, natMap },
    prepare() {
      const direct = new Cluster(seeds);
      return forEachName(direct, async (name) => assert.equal(await direct.hset(name, { item: "tea", amount: 2 }), 2));
    },
    ours: (observer) => applyEdit(observer, "delete", keys),
    peer() {
      const client = new Cluster([toHostPort(first)], { natMap: (address) => toHostPort(natMap[address] ?? address) });
      return forEachName(client, (name) => client.multi().hgetall(name).pttl(name).unlink(name).exec());
    },
  };
}
