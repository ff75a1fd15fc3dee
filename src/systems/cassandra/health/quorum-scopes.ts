import { getOrCreate } from "../../../core/collections/group-by";
import type { KeyspaceGroup } from "./layout";
import type { ReplicaSet } from "./placement";
import type { Reading } from "./reading";

/** The replicas of a keyspace among which a request needs a majority. */
export interface QuorumScope {
  /** set for LOCAL_QUORUM in this data center; absent for QUORUM, if the keyspace is not spread over several */
  readonly datacenter?: string;
  /** true: only the clients of another data center depend on it */
  readonly isRemote: boolean;
  readonly factor: number;
  readonly sets: readonly Pick<ReplicaSet, "nodes" | "ranges">[];
}

/** The data center of the first listed server, also while it is down. Drivers choose their local one in the same way. */
export function findLocalDatacenter({ members, direct }: Reading): string | undefined {
  const [first] = direct.keys();
  return (members.find(({ id }) => id === first) ?? members[0])?.datacenter;
}

/**
 * Splits a keyspace by data center. Run it with `inSlices`.
 * @param locations the data center of each node, by id
 */
export function* splitByDatacenter(
  { replication: { factor, datacenters }, sets }: KeyspaceGroup,
  locations: ReadonlyMap<string, string>,
  local: string | undefined,
): Generator<void, readonly QuorumScope[]> {
  if (!datacenters || datacenters.size < 2) return [{ isRemote: false, factor, sets }];
  // Without local replicas, the keyspace is used from its own data centers.
  const hasLocal = local !== undefined && datacenters.has(local);
  const scopes: QuorumScope[] = [];
  for (const [datacenter, own] of datacenters) {
    const merged = new Map<string, { readonly nodes: readonly string[]; ranges: number }>();
    for (const set of sets) {
      const nodes = set.nodes.filter((id) => locations.get(id) === datacenter);
      getOrCreate(merged, nodes.join(), () => ({ nodes, ranges: 0 })).ranges += set.ranges;
      yield;
    }
    scopes.push({ datacenter, isRemote: hasLocal && datacenter !== local, factor: own, sets: [...merged.values()] });
  }
  return scopes;
}
