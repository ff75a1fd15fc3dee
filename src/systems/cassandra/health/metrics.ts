import { shown } from "../../../core/bytes";
import type { MetricsSample } from "../../../core/contract/overview";
import { text, verbatim } from "../../../core/text";
import { known } from "../../kit/health";
import { buildCounter, buildGauge, listRefusals, orRefusal, parseTotal, sumAll } from "../../kit/metrics";
import type { Querier } from "../client/client";
import { readSystem } from "../client/schema";

const NODE = { release_version: "text", broadcast_address: "inet", gossip_generation: "int" };
const POOLS = { name: "text", completed_tasks: "bigint", pending_tasks: "int" };
const TABLE_COUNTS = { keyspace_name: "text", count: "bigint" };
/** The server's own tables are left out. One conditional update, for example, writes three times to `system.paxos`. */
const SYSTEM_KEYSPACE = /^system(?:_(?:accord|auth|cluster_metadata|distributed|schema|traces))?$/;

/** The metrics of the connected node, from the virtual tables of Cassandra 4.0. CQL has none of the whole ring. */
export async function readMetrics(client: Querier, signal: AbortSignal): Promise<MetricsSample> {
  const [[version, host, generation] = []] = await readSystem(client, "system.local", NODE, signal);
  const pools = await readSystem(client, "system_views.thread_pools", POOLS, signal).catch(orRefusal);
  const clients = await readSystem(client, "system_views.clients", { port: "int" }, signal).catch(orRefusal);
  const reads = await readTableCounts(client, ["read", "scan"], signal).catch(orRefusal);
  const writes = await readTableCounts(client, ["write"], signal).catch(orRefusal);
  const rows = known(pools);
  // A pool is listed from its first task on. The generation changes with each start of the node.
  const completed = (pool: string) =>
    new Map([[`${host} ${generation}`, rows && parseTotal(String(rows.find(([name]) => name === pool)?.[1] ?? 0))]]);
  // A dropped table takes its count with it, so totals of different numbers of tables are not compared.
  const sum = (counts: readonly (bigint | undefined)[] | undefined) =>
    new Map([[`${host} ${generation} ${counts?.length}`, counts && sumAll(counts)]]);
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
      buildCounter("reads", text("Reads"), sum(known(reads)), "system_views: local_read_latency + local_scan_latency"),
      buildCounter("writes", text("Writes"), sum(known(writes)), "system_views: local_write_latency"),
      buildGauge("pending", text("Pending tasks"), pending, "nodetool tpstats: Pending"),
      buildGauge("clients", text("Clients"), known(clients)?.length, "nodetool clientstats"),
    ],
    missing: listRefusals(pools, clients, reads, writes),
  };
}

/** The operations on each table. The thread pools miss the tasks that run in the thread of their request. */
async function readTableCounts(
  client: Querier,
  kinds: readonly string[],
  signal: AbortSignal,
): Promise<(bigint | undefined)[]> {
  const counts: (bigint | undefined)[] = [];
  for (const kind of kinds)
    for (const [keyspace, count] of await readSystem(
      client,
      `system_views.local_${kind}_latency`,
      TABLE_COUNTS,
      signal,
    ))
      if (!SYSTEM_KEYSPACE.test(String(keyspace))) counts.push(parseTotal(String(count)));
  return counts;
}
