import { getOrCreate } from "../../../core/collections/group-by";
import type { Member } from "./members";
import type { Replication } from "./replication";
import type { TokenSpace } from "./tokens";

type Owner = Pick<Member, "id" | "datacenter" | "rack" | "tokens">;

/** A token of a node. It ends the range that begins after the previous one. */
export interface VirtualNode {
  readonly token: bigint;
  readonly owner: Owner;
}

/** All token ranges that have the same replicas. */
export interface ReplicaSet {
  /** ids, sorted */
  readonly nodes: readonly string[];
  readonly ranges: number;
  /** the size of the ranges */
  readonly tokens: bigint;
  /** a token in one of the ranges */
  readonly example: bigint;
}

/** Steps between two yields. */
const BATCH = 1_000;

/** Returns undefined if a token is not a number, or if there is none. Run it with `inSlices`. */
export function* sortRing(owners: readonly Owner[]): Generator<void, readonly VirtualNode[] | undefined> {
  // One sort of a large ring would block for long, so it is sorted in buckets: tokens are spread evenly.
  const buckets = new Map<number, VirtualNode[]>();
  for (const owner of owners) {
    for (const written of owner.tokens) {
      if (!/^-?\d{1,39}$/.test(written)) return undefined;
      const token = BigInt(written);
      getOrCreate(buckets, Number(Number(written).toPrecision(2)), () => []).push({ token, owner });
    }
    yield;
  }
  const ring: VirtualNode[] = [];
  for (const [, bucket] of [...buckets].sort(([one], [other]) => one - other)) {
    for (const node of bucket.sort((one, other) => (one.token < other.token ? -1 : 1))) ring.push(node);
    yield;
  }
  return ring.length ? ring : undefined;
}

/** The distinct replica sets of a keyspace, as Cassandra places them. Run it with `inSlices`. */
export function* placeReplicas(
  ring: readonly VirtualNode[],
  replication: Replication,
  space: TokenSpace,
): Generator<void, readonly ReplicaSet[]> {
  const walks = yield* buildWalks(ring, replication);
  const sets = new Map<string, ReplicaSet>();
  for (const [index, { token }] of ring.entries()) {
    const nodes = walks.flatMap((walk) => walk.findReplicas(token)).sort();
    const previous = ring.at(index - 1)?.token ?? token;
    const tokens = token > previous ? token - previous : token - previous + space.size;
    // Not the range's own end: a query for the smallest token would mean the whole ring.
    const example = previous < space.max ? previous + 1n : token;
    const key = nodes.join();
    const known = sets.get(key) ?? { nodes, ranges: 0, tokens: 0n, example };
    sets.set(key, { ...known, ranges: known.ranges + 1, tokens: known.tokens + tokens });
    if (index % 16 === 0) yield;
  }
  return [...sets.values()];
}

/** The ids of the replicas of one token. Run it with `inSlices`. */
export function* findReplicas(
  ring: readonly VirtualNode[],
  replication: Replication,
  token: bigint,
): Generator<void, readonly string[]> {
  return (yield* buildWalks(ring, replication)).flatMap((walk) => walk.findReplicas(token));
}

/** Each data center has its own walk, so that a small one is not searched for among the tokens of a large one. */
function* buildWalks(
  ring: readonly VirtualNode[],
  { factor, datacenters }: Replication,
): Generator<void, readonly Walk[]> {
  const parts = new Map<string, { readonly ring: VirtualNode[]; readonly owners: Set<Owner> }>();
  for (const [index, node] of ring.entries()) {
    const part = getOrCreate(parts, datacenters ? node.owner.datacenter : "", () => ({
      ring: [],
      owners: new Set<Owner>(),
    }));
    part.ring.push(node);
    part.owners.add(node.owner);
    if (index % BATCH === 0) yield;
  }
  return [...parts].map(([name, { ring: own, owners }]) => {
    if (!datacenters) return new Walk(own, Math.min(factor, owners.size), Number.POSITIVE_INFINITY);
    const local = datacenters.get(name) ?? 0;
    return new Walk(own, Math.min(local, owners.size), local - Map.groupBy(owners, ({ rack }) => rack).size);
  });
}

/** Takes distinct nodes clockwise from a token. A rack is repeated only as often as there are too few racks. */
class Walk {
  private start = 0;
  private replicas: readonly string[] | undefined;

  constructor(
    private readonly ring: readonly VirtualNode[],
    private readonly wanted: number,
    private readonly rackRepeats: number,
  ) {}

  /** @param token not smaller than in the previous call */
  findReplicas(token: bigint): readonly string[] {
    for (; (this.ring[this.start]?.token ?? token) < token; this.start++) this.replicas = undefined;
    this.replicas ??= this.collect();
    return this.replicas;
  }

  private collect(): readonly string[] {
    const [nodes, racks] = [new Set<string>(), new Set<string>()];
    let repeats = this.rackRepeats;
    for (let step = 0; nodes.size < this.wanted && step < this.ring.length; step++) {
      const owner = this.ring[(this.start + step) % this.ring.length]?.owner;
      if (!owner || nodes.has(owner.id) || (racks.has(owner.rack) && repeats-- <= 0)) continue;
      nodes.add(owner.id);
      racks.add(owner.rack);
    }
    return [...nodes];
  }
}
