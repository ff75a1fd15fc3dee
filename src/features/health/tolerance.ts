import type { Requirement } from "../../core/contract/health";
import { getOrCreate } from "../../core/group-by";
import type { Text } from "../../core/text";

/** How many failures all requirements together tolerate. Nodes of unknown state make it a range. */
export interface Tolerance {
  /** further failures that are survived if the uncertain nodes are down; negative: something fails already */
  readonly min: number;
  /** the same if they are up */
  readonly max: number;
  /** the subjects of requirements that are certainly not met */
  readonly unmet: ReadonlySet<Text>;
  /** the subjects that one more failure certainly can stop */
  readonly atRisk: ReadonlySet<Text>;
  /** true: whether one more failure stops something else depends on nodes of unknown state */
  readonly hasUncertainRisk: boolean;
  /** by node id: the subjects that its failure alone certainly stops */
  readonly stops: ReadonlyMap<string, ReadonlySet<Text>>;
}

/** Requirements between two yields. */
const BATCH = 1_000;

/** Computes the tolerance in one pass, since the worst case breaks the tightest requirement. Run it with `inSlices`. */
export function* computeTolerance(requirements: readonly Requirement[]): Generator<void, Tolerance> {
  let [min, max] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  const [unmet, atRisk] = [new Set<Text>(), new Set<Text>()];
  let hasUncertainRisk = false;
  const stops = new Map<string, Set<Text>>();
  for (const [index, requirement] of requirements.entries()) {
    if (index % BATCH === 0) yield;
    const { what, nodes, uncertain = 0, toReplace } = requirement;
    const spare = spareNodes(requirement, nodes.length + uncertain);
    const certainSpare = spareNodes(requirement, nodes.length);
    hasUncertainRisk ||= certainSpare <= 0 && spare > 0;
    min = Math.min(min, certainSpare);
    max = Math.min(max, spare);
    if (spare < 0) unmet.add(what);
    if (spare !== 0) continue;
    atRisk.add(what);
    for (const node of toReplace === undefined ? nodes : [toReplace])
      getOrCreate(stops, node, () => new Set()).add(what);
  }
  return { min, max, unmet, atRisk, hasUncertainRisk, stops };
}

/**
 * How many nodes a requirement can lose. Losing the nodes that a failover needs costs nothing until the node that it
 * would replace fails as well.
 */
function spareNodes({ needed, toReplace }: Requirement, available: number): number {
  if (needed <= 0) return Number.POSITIVE_INFINITY;
  return toReplace === undefined ? available - needed : Math.max(0, available - needed + 1);
}
