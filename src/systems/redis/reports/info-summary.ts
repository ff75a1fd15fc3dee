import { computeHitRate } from "../../../core/hit-rate";
import { count, plural, size, type Text, text } from "../../../core/text";
import { parseTotal, sumAll } from "../../kit/metrics";

/** The fields of one node's INFO. */
export type Info = ReadonlyMap<string, string>;

export const sumField = (infos: readonly Info[], name: string): bigint | undefined =>
  sumAll(infos.map((info) => parseTotal(info.get(name))));

/** The node that is closest to its `maxmemory`. It evicts keys or refuses writes however much room the others have. */
export function findFullest(infos: readonly Info[]): { index: number; used: bigint; limit: bigint } | undefined {
  const limited = infos.flatMap((info, index) => {
    const [used, limit] = [parseTotal(info.get("used_memory")), parseTotal(info.get("maxmemory"))];
    return used !== undefined && limit ? [{ index, used, limit }] : [];
  });
  return limited.sort((one, other) => Number(other.used * one.limit - one.used * other.limit))[0];
}

/**
 * The line above Info: the sums over the nodes that responded. A figure that one of them lacks is left out, since managed
 * servers omit some fields.
 * @param nodes the number of nodes that were asked
 */
export function summarizeInfo(infos: readonly Info[], nodes: number): readonly Text[] {
  const sum = (name: string) => sumField(infos, name);
  const describe = (name: string, toText: (total: bigint) => Text): readonly Text[] => {
    const total = sum(name);
    return total === undefined ? [] : [toText(total)];
  };
  const fullest = findFullest(infos);
  const hitRate = computeHitRate(sum("keyspace_hits"), sum("keyspace_misses"));
  return [
    ...describeNodes(infos.length, nodes),
    ...describe("used_memory", (used) =>
      fullest && nodes === 1
        ? text("Memory {0} of {1}", size(used), size(fullest.limit))
        : text("Memory {0}", size(used))),
    ...(fullest && nodes > 1 ? [text("fullest node {0} of {1}", size(fullest.used), size(fullest.limit))] : []),
    ...describe("connected_clients", (clients) => plural(clients, "1 client", "{0} clients")),
    ...describe("instantaneous_ops_per_sec", (commands) => plural(commands, "1 command/s", "{0} commands/s")),
    ...(typeof hitRate === "number" ? [text("hit rate {0}%", hitRate)] : []),
    ...describe("evicted_keys", (keys) => plural(keys, "1 key evicted", "{0} keys evicted")),
    // On a quiet server, a live tree sends most of the commands.
    text("includes Cluster Observer's reads"),
  ];
}

function describeNodes(responding: number, nodes: number): readonly Text[] {
  if (nodes === 1) return [];
  return [
    responding < nodes ? text("{0} of {1} nodes", count(responding), count(nodes)) : text("{0} nodes", count(nodes)),
  ];
}
