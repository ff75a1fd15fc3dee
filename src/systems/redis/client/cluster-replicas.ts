import { arrayIn, numberIn, type Reply, textIn } from "./replies";

/** A replica in a cluster. */
export interface ListedReplica {
  /** the node ID; absent before Redis 4 */
  readonly id?: string;
  /** one of the slots of its primary */
  readonly slot: number;
  /** host and port, as in CLUSTER SLOTS */
  readonly endpoint: readonly Reply[];
}

/**
 * CLUSTER SLOTS has the addresses that are meant for clients, such as the host names in certificates. But it leaves out
 * a replica until gossip has spread its offset, which takes seconds; CLUSTER NODES supplies those.
 */
export function listReplicas(slots: Reply | undefined, nodes: Reply | undefined): readonly ListedReplica[] {
  const preferred = arrayIn(slots ?? []).flatMap((range) => {
    const [first, , , ...replicas] = arrayIn(range);
    return replicas.map(arrayIn).map((endpoint) => ({
      id: endpoint[2] ? textIn(endpoint[2]) : undefined,
      slot: numberIn(first),
      endpoint,
    }));
  });
  const listed = new Set(preferred.map(({ id }) => id));
  return [...preferred, ...replicasInNodes(textIn(nodes ?? "")).filter(({ id }) => !listed.has(id))];
}

function replicasInNodes(nodes: string): readonly ListedReplica[] {
  // <id> <ip:port@cport> <flags> <primary> <ping> <pong> <epoch> <link> <slots…>
  const lines = nodes.split("\n").map((line) => line.trim().split(" "));
  const firstSlots = new Map(lines.map((fields) => [fields[0], /^\d{1,5}/.exec(fields[8] ?? "")?.[0]]));
  return lines.flatMap(([id, address = "", flags = "", primary = ""]) => {
    const [, host = "", port] = /^([^@]*):([1-9]\d*)/.exec(address) ?? [];
    const slot = firstSlots.get(primary);
    const isGone = flags.split(",").some((flag) => flag === "fail" || flag === "noaddr");
    return port && slot && !isGone ? [{ id, slot: Number(slot), endpoint: [host, port] }] : [];
  });
}
