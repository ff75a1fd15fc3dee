import { countBy, getOrCreate } from "../../core/collections/group-by";
import type { Requirement } from "../../core/contract/health";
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
  /** by node id, or by machine if those are counted: the subjects that its failure alone certainly stops */
  readonly stops: ReadonlyMap<string, ReadonlySet<Text>>;
}

/** Requirements between two yields. */
const BATCH = 1_000;

/**
 * Computes the tolerance in one pass, since the worst case breaks the tightest requirement. Run it with `inSlices`.
 * @param machines by node id; if set, failures of machines are counted, and a node without an entry has its own
 */
export function* computeTolerance(
  requirements: readonly Requirement[],
  machines?: ReadonlyMap<string, string>,
): Generator<void, Tolerance> {
  let [min, max] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  const [unmet, atRisk] = [new Set<Text>(), new Set<Text>()];
  let hasUncertainRisk = false;
  const stops = new Map<string, Set<Text>>();
  for (const [index, requirement] of requirements.entries()) {
    if (index % BATCH === 0) yield;
    const { what } = requirement;
    const { spare, certainSpare, critical } = machines
      ? assessMachines(requirement, machines)
      : assessNodes(requirement);
    hasUncertainRisk ||= certainSpare <= 0 && spare > 0;
    min = Math.min(min, certainSpare);
    max = Math.min(max, spare);
    if (spare < 0) unmet.add(what);
    if (spare !== 0) continue;
    atRisk.add(what);
    for (const id of critical) getOrCreate(stops, id, () => new Set()).add(what);
  }
  return { min, max, unmet, atRisk, hasUncertainRisk, stops };
}

/** How many nodes or machines one requirement can lose. */
interface Margin {
  /** if the uncertain nodes are up */
  readonly spare: number;
  /** if they are down */
  readonly certainSpare: number;
  /** those whose failure breaks the requirement; only meaningful if `spare` is 0 */
  readonly critical: readonly string[];
}

function assessNodes(requirement: Requirement): Margin {
  const { nodes, uncertain = 0, toReplace } = requirement;
  return {
    spare: spareNodes(requirement, nodes.length + uncertain),
    certainSpare: spareNodes(requirement, nodes.length),
    critical: toReplace === undefined ? nodes : [toReplace],
  };
}

/** In the worst case, the machines with the most nodes fail first. Each uncertain node may have a machine of its own. */
function assessMachines(
  { nodes, uncertain = 0, needed, toReplace }: Requirement,
  machines: ReadonlyMap<string, string>,
): Margin {
  const locate = (id: string): string => machines.get(id) ?? id;
  const replaced = toReplace === undefined ? undefined : locate(toReplace);
  // A failover has to do without the nodes on the machine that has just failed.
  const others = nodes.map(locate).filter((machine) => machine !== replaced);
  const sizes = countBy(others, (machine) => [machine]);
  const descending = [...sizes.values()].sort((one, other) => other - one);
  const countSpare = (extra: number): number => {
    if (needed <= 0) return Number.POSITIVE_INFINITY;
    let failures = replaced === undefined ? 0 : 1;
    for (let left = others.length + extra, next = 0; left >= needed; failures++) left -= descending[next++] ?? 1;
    return failures - 1;
  };
  const surplus = others.length + uncertain - needed;
  return {
    spare: countSpare(uncertain),
    certainSpare: countSpare(0),
    critical: replaced === undefined ? [...sizes].flatMap(([id, size]) => (size > surplus ? id : [])) : [replaced],
  };
}

/**
 * How many nodes a requirement can lose. Losing the nodes that a failover needs costs nothing until the node that it
 * would replace fails as well.
 */
function spareNodes({ needed, toReplace }: Requirement, available: number): number {
  if (needed <= 0) return Number.POSITIVE_INFINITY;
  return toReplace === undefined ? available - needed : Math.max(0, available - needed + 1);
}
