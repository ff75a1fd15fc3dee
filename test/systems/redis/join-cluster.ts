import assert from "node:assert/strict";
import { redisCli } from "../../../dev/servers/redis";
import { eventually } from "../../support/eventually";
import type { OwnServer } from "./own-server";

/** Makes one cluster of empty servers. */
export async function joinCluster(nodes: readonly OwnServer[]): Promise<OwnServer> {
  const [first] = nodes;
  assert.ok(first);
  const places = nodes.map(({ port }) => `127.0.0.1:${port}`);
  await redisCli(first, ["--cluster", "create", ...places, "--cluster-yes", "--cluster-replicas", "0"]);
  for (const node of nodes) {
    const state = () => redisCli(node, ["CLUSTER", "INFO"]);
    await eventually("the cluster", state, (told) => told.includes("cluster_state:ok"));
  }
  return first;
}
