import { shown } from "../../../core/bytes";
import type { MetricsSample } from "../../../core/contract/overview";
import { text, verbatim } from "../../../core/text";
import { known } from "../../kit/health";
import { buildCounter, buildGauge, listRefusals, orRefusal, parseTotal, sumAll } from "../../kit/metrics";
import type { Querier } from "../client/client";
import { readSystem } from "../client/schema";

const NODE = { release_version: "text", broadcast_address: "inet", gossip_generation: "int" };
const POOLS = { name: "text", completed_tasks: "bigint", pending_tasks: "int" };

/** The metrics of the connected node, from the virtual tables of Cassandra 4.0. CQL has none of the whole ring. */
export async function readMetrics(client: Querier, signal: AbortSignal): Promise<MetricsSample> {
  const [[version, host, generation] = []] = await readSystem(client, "system.local", NODE, signal);
  const pools = await readSystem(client, "system_views.thread_pools", POOLS, signal).catch(orRefusal);
  const clients = await readSystem(client, "system_views.clients", { port: "int" }, signal).catch(orRefusal);
  const rows = known(pools);
  // A pool is listed from its first task on. The generation changes with each start of the node.
  const completed = (pool: string) =>
    new Map([[`${host} ${generation}`, rows && parseTotal(String(rows.find(([name]) => name === pool)?.[1] ?? 0))]]);
  const pending = rows && sumAll(rows.map(([, , tasks]) => parseTotal(String(tasks))));
  return {
    about: [verbatim(shown(String(version))), text("only {0}", shown(String(host)))],
    metrics: [
      buildCounter(
        "requests",
        text("Requests"),
        completed("Native-Transport-Requests"),
        "nodetool tpstats: Native-Transport-Requests",
      ),
      buildCounter("reads", text("Reads"), completed("ReadStage"), "nodetool tpstats: ReadStage"),
      buildCounter("writes", text("Writes"), completed("MutationStage"), "nodetool tpstats: MutationStage"),
      buildGauge("pending", text("Pending tasks"), pending, "nodetool tpstats: Pending"),
      buildGauge("clients", text("Clients"), known(clients)?.length, "nodetool clientstats"),
    ],
    missing: listRefusals(pools, clients),
  };
}
