// Finds what keeps changing while no run is going on, so that the user can exclude it.
import { type Address, containsAddress, formatAddress } from "../../../core/address";
import { getOrCreate } from "../../../core/collections/group-by";
import type { Change } from "../change";
import { findGroupPlace } from "../exclusion";
import { findGroupName, toPattern } from "../names";
import { toNamedPattern, toOwnerPattern } from "../rules/named-siblings";

/** A key, prefix, directory, topic, collection or table that changed in two periods in a row. */
export interface BusyPlace {
  readonly address: Address;
  /** Such as `plays` or `ratelimit:*`. */
  readonly name: string;
}

/** If the same few keys change each time, only they are busy, and not their whole prefix. */
const MAX_SINGLE_ITEMS = 3;
/** Each place is compared with each change of the run. Once these are excluded, the next run offers more. */
const MAX_PLACES = 30;
/** The number of changes between two `yield`s. */
const STEP = 500;

interface Activity {
  /** Undefined for an item that is in no group. */
  readonly group: BusyPlace | undefined;
  readonly items: Map<string, BusyPlace>;
  readonly patterns: Set<string>;
}

/**
 * One write proves little: a worker may have finished the run's last job. So a place must have changed in both periods.
 * Run it with `inSlices`.
 * @param run a place is not offered if that would also hide other kinds of names among these changes
 */
export function* findBusyPlaces(
  earlier: readonly Change[],
  later: readonly Change[],
  run: readonly Change[],
): Generator<void, readonly BusyPlace[]> {
  const [first, second] = [yield* groupActivity(earlier), yield* groupActivity(later)];
  const patterns = new Set<string>();
  const candidates = [...second].flatMap(([id, now]) => {
    const before = first.get(id);
    if (!before) return [];
    for (const pattern of [...before.patterns, ...now.patterns]) patterns.add(pattern);
    const { group, items } = now;
    const isFew = items.size > 0 && items.size <= MAX_SINGLE_ITEMS;
    return isFew && [...items.keys()].every((item) => before.items.has(item)) ? [...items.values()] : (group ?? []);
  });
  const places = new Set(candidates.slice(0, MAX_PLACES));
  for (const [at, change] of places.size ? run.entries() : []) {
    if (at % STEP === 0) yield;
    if (change.record || change.isExpired) continue;
    const { address } = change;
    for (const place of places)
      if (containsAddress(place.address, address) && !patterns.has(generalize(change))) places.delete(place);
  }
  return [...places].sort((one, other) => (one.name < other.name ? -1 : 1));
}

function* groupActivity(changes: readonly Change[]): Generator<void, ReadonlyMap<string, Activity>> {
  const groups = new Map<string, Activity>();
  for (const [at, change] of changes.entries()) {
    if (at % STEP === 0) yield;
    if (change.isExpired) continue;
    const { address, name } = change;
    const place = findGroupPlace(change);
    const { items, patterns } = getOrCreate(
      groups,
      formatAddress(place ?? address),
      (): Activity => ({
        group: place && { address: place, name: findGroupName(name) + (place.path.at(-1) === "" ? "*" : "") },
        items: new Map(),
        patterns: new Set(),
      }),
    );
    patterns.add(generalize(change));
    if (name.member === undefined) items.set(formatAddress(address), { address, name: name.path });
  }
  return groups;
}

function generalize({ name }: Change): string {
  const own = toPattern(name);
  return toNamedPattern(name, own) ?? toOwnerPattern(name, own) ?? own;
}
