// Finds the places that one is likely to be compared with on its own server.
import { type Address, formatAddress, toParentAddress } from "../../core/address";
import type { Node } from "../../core/contract/system";
import type { Observer } from "../observer";
import { listPartitionColumns } from "./subject";

const MAX_SIBLINGS = 200;
/** The directories that are listed to find the previous partition: 27 years of days. */
const MAX_PARTITIONS = 10_000;

export interface Neighbors {
  /** The partition before a directory such as `dt=2026-03-04`. */
  readonly previous?: Address;
  /** The other rows of its kind in its folder. */
  readonly siblings: readonly Node[];
}

const inNaturalOrder = new Intl.Collator("en", { numeric: true }).compare;
const getName = ({ path }: Address): string => path.at(-1) ?? "";
const findColumn = (address: Address): string | undefined =>
  listPartitionColumns({ ...address, path: [getName(address)] })[0];

export async function findNeighbors(observer: Observer, place: Address, signal: AbortSignal): Promise<Neighbors> {
  const node = place.path.length ? await observer.find(place, signal) : undefined;
  // The neighbors of a single item are too many to choose from, and listing them may read their values.
  const parent = node && (node.expandable || node.tabular) && (await observer.ancestors(place, signal)).at(-1);
  if (!node || !parent) return { siblings: [] };
  const previous = node.tabular && node.expandable ? await findPrevious(observer, place, signal) : undefined;
  const { nodes } = await observer.children(parent, { limit: MAX_SIBLINGS, brief: true }, signal);
  const taken = [place, previous ?? place].map(formatAddress);
  return {
    previous,
    siblings: nodes.filter(({ kind, address }) => kind === node.kind && !taken.includes(formatAddress(address))),
  };
}

/** Before `day=2/hour=00` comes the last hour of `day=1`. */
async function findPrevious(observer: Observer, place: Address, signal: AbortSignal): Promise<Address | undefined> {
  const column = findColumn(place);
  const parent = toParentAddress(place);
  if (column === undefined || !parent) return undefined;
  const partitions = await listPartitions(observer, parent, column, signal);
  const earlier = partitions.findLast((other) => inNaturalOrder(getName(other), getName(place)) < 0);
  if (earlier) return earlier;
  const above = await findPrevious(observer, parent, signal);
  return above && (await listPartitions(observer, above, column, signal)).at(-1);
}

/** The partitions of a column in a directory, in order. There are none if they cannot all be listed. */
async function listPartitions(
  observer: Observer,
  directory: Address,
  column: string,
  signal: AbortSignal,
): Promise<readonly Address[]> {
  const all: Node[] = [];
  for (let cursor: string | undefined; all.length < MAX_PARTITIONS;) {
    const page = await observer.children(directory, { limit: 1_000, brief: true, cursor }, signal);
    all.push(...page.nodes);
    cursor = page.next;
    if (cursor !== undefined && page.nodes.length) continue;
    return all
      .filter(({ expandable, address }) => expandable && findColumn(address) === column)
      .map(({ address }) => address)
      .sort((one, other) => inNaturalOrder(getName(one), getName(other)));
  }
  return [];
}
