import type { ReplicaSet } from "./placement";

/** The coordinator's response to a read from all replicas of one range. */
export interface ReplicaCount {
  readonly nodes: readonly string[];
  /** how many of them its failure detector considers alive; absent: the read timed out */
  readonly alive?: number;
}

/** By node id: true if it is up, false if it is down. Nodes of unknown state are absent. */
export type Liveness = ReadonlyMap<string, boolean>;

/** Up to this many nodes, each gets a read of its own, so that one that hangs leaves no other in doubt. */
const MAX_SINGLY_READ_NODES = 16;

/** Everything that follows from the counts and from what is known already. */
export function deduce(counts: readonly ReplicaCount[], known: Liveness): Liveness {
  const states = new Map(known);
  for (let size = -1; size !== states.size;) {
    size = states.size;
    for (const { nodes, alive } of counts) {
      if (alive === undefined) continue;
      const open = nodes.filter((id) => !states.has(id));
      const left = alive - nodes.filter((id) => states.get(id)).length;
      if (left === 0 || left === open.length) for (const id of open) states.set(id, left > 0);
    }
  }
  return states;
}

/**
 * Settles what the counts leave open ("two of these three are alive") with signs of life. These are weaker evidence, so
 * they are ignored where they would make more nodes alive than the coordinator has counted.
 */
export function withSignsOfLife(counts: readonly ReplicaCount[], known: Liveness, signs: Iterable<string>): Liveness {
  const added = new Set([...signs].filter((id) => !known.has(id)));
  const contradicted = counts.filter(
    ({ nodes, alive }) => alive !== undefined && nodes.filter((id) => known.get(id) || added.has(id)).length > alive,
  );
  for (const { nodes } of contradicted) for (const id of nodes) added.delete(id);
  return deduce(counts, new Map([...known, ...[...added].map((id) => [id, true] as const)]));
}

/** The nodes of unknown state that may have caused a timeout. */
export const findSuspects = (counts: readonly ReplicaCount[], known: Liveness): ReadonlySet<string> =>
  new Set(counts.flatMap(({ nodes, alive }) => (alive === undefined ? nodes.filter((id) => !known.has(id)) : [])));

/**
 * The replica sets to count next: each node of unknown state is in at most one. Run it with `inSlices`.
 * @param ringSize the number of nodes
 */
export function* planCounts(
  sets: readonly ReplicaSet[],
  counts: readonly ReplicaCount[],
  known: Liveness,
  ringSize: number,
): Generator<void, readonly ReplicaSet[]> {
  const asked = new Set(counts.map(({ nodes }) => nodes));
  const listUnknown = ({ nodes }: ReplicaCount): readonly string[] => nodes.filter((id) => !known.has(id));
  // A node that alone explains a timeout would cause another one.
  const hanging = counts.filter((count) => count.alive === undefined && listUnknown(count).length === 1);
  const taken = new Set(hanging.flatMap(listUnknown));
  const bySize: ReplicaSet[][] = [];
  for (const set of sets) {
    const size = listUnknown(set).length;
    if (size > 0 && !asked.has(set.nodes)) {
      bySize[size] ??= [];
      bySize[size].push(set);
    }
    yield;
  }
  // A large ring is probably healthy, which the fewest reads show if each covers many nodes.
  if (ringSize > MAX_SINGLY_READ_NODES && counts.length === 0) bySize.reverse();
  const planned: ReplicaSet[] = [];
  for (const set of bySize.flat()) {
    const open = listUnknown(set);
    if (!open.some((id) => taken.has(id))) {
      for (const id of open) taken.add(id);
      planned.push(set);
    }
    yield;
  }
  return planned;
}
