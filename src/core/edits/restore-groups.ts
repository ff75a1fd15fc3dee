// The differences that a restore finds, in the groups that the user reviews and can leave out.
import { type Address, containsAddress, formatAddress, shownPath } from "../address";
import { getOrCreate } from "../collections/group-by";
import type { Text } from "../text";
import type { Noun } from "../wording/quantity";

/** Max groups of a connection. Names that begin with an ID would make one for each item. */
const MAX_GROUPS = 500;
/** Max items that are named for one action in one group, and for a whole connection. */
const [MAX_GROUP_ITEMS, MAX_ITEMS] = [1_000, 10_000];
/** Items that each action in each group names in any case. */
const MIN_GROUP_ITEMS = 3;

/**
 * What a restore does with an item, the most destructive first. `expire` sets only its time to live, `move` commits an
 * offset, and `keep` leaves a difference that cannot be restored.
 */
export const RESTORE_ACTIONS = ["delete", "trash", "replace", "move", "add", "expire", "keep"] as const;
export type RestoreAction = (typeof RESTORE_ACTIONS)[number];

/** A prefix, a collection, a directory or a consumer group. */
export interface RestoreGroup {
  /** The database, such as `db0`; empty in a system without databases. */
  readonly database: string;
  /** Such as `cart:*`; empty for the items of the database that are in no other group. */
  readonly name: string;
  /** true: it is a place that the user has excluded from runs */
  readonly isExcluded: boolean;
  isLeftOut: boolean;
}

/** What an attempt at a restore has left out in one connection. Version 0.4.0 stored neither member. */
export interface RestoreChoices {
  /** The places that formed groups of their own. Version 0.5.0 did not store them. */
  readonly excluded?: readonly Address[];
  /** All groups that the attempt had found. Version 0.5.0 stored only those that the user had changed. */
  readonly chosen?: readonly RestoreGroup[];
}

/** The groups of one connection. All comparisons of a restore share them, so that an item stays in its group. */
export class RestoreGroups {
  private readonly groups = new Map<string, RestoreGroup>();
  private readonly excluded: readonly Address[];

  /**
   * @param excluded places that form groups of their own, which start left out
   * @param earlier the choices to start with. Their places stay excluded, so that each item is in the same group again.
   */
  constructor(excluded: readonly Address[] = [], earlier: RestoreChoices = {}) {
    const places = [...(earlier.excluded ?? []), ...excluded];
    this.excluded = [...new Map(places.map((place) => [formatAddress(place), place])).values()];
    for (const { database, name, isExcluded, isLeftOut } of earlier.chosen ?? [])
      this.getOrAdd(database, name, isExcluded).isLeftOut = isLeftOut;
  }

  get choices(): RestoreChoices {
    return { excluded: this.excluded, chosen: [...this.groups.values()] };
  }

  /** @param locate returns the addresses of the item; it is called only if there are excluded places */
  find(database: string, name: string, locate: () => readonly Address[]): RestoreGroup {
    const place = this.excluded.length ? this.findExcluded(locate()) : undefined;
    if (place) return this.getOrAdd(database, nameExcluded(place, database), true);
    const isKept = this.groups.size < MAX_GROUPS || this.groups.has(toKey(database, name, false));
    return this.getOrAdd(database, isKept ? name : "", false);
  }

  findExcluded(addresses: readonly Address[]): Address | undefined {
    return this.excluded.find((place) => addresses.some((address) => containsAddress(place, address)));
  }

  private getOrAdd(database: string, name: string, isExcluded: boolean): RestoreGroup {
    const create = () => ({ database, name, isExcluded, isLeftOut: isExcluded });
    return getOrCreate(this.groups, toKey(database, name, isExcluded), create);
  }
}

/** The choices that undo all attempts at one restore: a group is left out unless an attempt may have written to it. */
export function joinChoices(first: RestoreChoices, later: readonly RestoreChoices[]): RestoreChoices {
  const attempts = [first, ...later];
  const all = attempts.flatMap(({ chosen = [] }) => chosen);
  const byKey = Map.groupBy(all, ({ database, name, isExcluded }) => toKey(database, name, isExcluded));
  const chosen = [...byKey.values()].flatMap((versions) => {
    const isLeftOut = versions.every((group) => group.isLeftOut);
    // Version 0.5.0 did not store the ordinary groups that it included.
    const isImplied = attempts.some((one) => !one.excluded && !one.chosen?.some((group) => versions.includes(group)));
    return versions
      .slice(0, 1)
      .map((group) => ({ ...group, isLeftOut: isLeftOut && (group.isExcluded || !isImplied) }));
  });
  return { excluded: first.excluded, chosen };
}

const toKey = (database: string, name: string, isExcluded: boolean): string => `${isExcluded} ${database}\0${name}`;

function nameExcluded({ path }: Address, database: string): string {
  const below = database ? path.slice(1) : path;
  if (below.length === 0) return "*";
  return below.at(-1) === "" ? `${shownPath(below.slice(0, -1))}*` : shownPath(below);
}

/** An item that differs. */
export interface DifferingItem {
  readonly name: string;
  /** More about the difference, such as the old and the new offset. Never a stored value. */
  readonly detail?: Text;
  /** A digest of what the restore destroys, which tells whether a later comparison has found the same. */
  readonly version?: string | number;
}

/** The items of one kind in one group that get the same action. */
export interface Difference {
  readonly group: RestoreGroup;
  readonly action: RestoreAction;
  readonly noun: Noun;
  count: number;
  /** The first ones. */
  readonly items: DifferingItem[];
}

/** The result of one comparison. Its size is bounded, however many items differ. */
export class Differences {
  private readonly byGroup = new Map<RestoreGroup, Difference[]>();
  private named = 0;

  get all(): readonly Difference[] {
    return [...this.byGroup.values()].flat();
  }

  /** Counts an item. Returns whether it is to be written, which it is unless its group is left out. */
  add(group: RestoreGroup, action: RestoreAction, noun: Noun, describe: () => DifferingItem): boolean {
    const own = getOrCreate(this.byGroup, group, () => []);
    let difference = own.find((one) => one.action === action && one.noun === noun);
    if (!difference) {
      difference = { group, action, noun, count: 0, items: [] };
      own.push(difference);
    }
    if (difference.count++ < (this.named < MAX_ITEMS ? MAX_GROUP_ITEMS : MIN_GROUP_ITEMS)) {
      difference.items.push(describe());
      this.named++;
    }
    return !group.isLeftOut;
  }

  /** The number of items with these actions, without the groups that are left out. */
  count(...actions: readonly RestoreAction[]): number {
    return sumCounts(this.all.filter(({ group, action }) => !group.isLeftOut && actions.includes(action)));
  }
}

export const sumCounts = (differences: readonly Difference[]): number =>
  differences.reduce((sum, { count }) => sum + count, 0);
