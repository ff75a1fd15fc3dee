// Data as the system's own client reads it. An item has named parts, since an undo may take back one field of many.
import { isDeepStrictEqual } from "node:util";

/** The parts of a key, a file, an offset or a setting. One that does not exist has none. */
export type Item = Readonly<Record<string, string | undefined>>;

export type State = ReadonlyMap<string, Item>;

export interface Change<T = Item> {
  readonly before: T;
  readonly after: T;
}

/** The part with a list's elements, which have spaces between them and none inside. */
export const ELEMENTS = "elements";

/** The parts that come and go with a collection's first and last entry. */
export const FRAME = ["type", "expiry"];

/** The part with the highest ID that a stream has lost. It stays when the entry comes back, so it counts only for whole keys. */
export const LAST_DELETED = "lastDeleted";

/** What the second client writes contains this word, wherever it can. */
export const THEIRS = "theirs";

/** The names of the keys that expire during their edit's step begin with this. */
export const MORTAL = "mortal:";

export const getItem = (state: State, name: string): Item => state.get(name) ?? {};

export const listChangedParts = (one: Item, other: Item): string[] =>
  Object.keys({ ...one, ...other }).filter((part) => one[part] !== other[part]);

export const isSameItem = (one: Item, other: Item): boolean => listChangedParts(one, other).length === 0;

export const isAbsent = (item: Item): boolean => isSameItem(item, {});

export function listChanges({ before, after }: Change<State>): Map<string, Change> {
  const names = [...new Set([...before.keys(), ...after.keys()])];
  const all = names.map((name) => [name, { before: getItem(before, name), after: getItem(after, name) }] as const);
  return new Map(all.filter(([, change]) => !isDeepStrictEqual(change.before, change.after)));
}

export const listElements = (item: Item): string[] => item[ELEMENTS]?.split(" ") ?? [];

/** The elements of `one` that remain when each of `other` has removed an equal one. */
export function subtract(one: readonly string[], other: readonly string[]): string[] {
  const rest = [...other];
  return one.filter((element) => !rest.includes(element) || !rest.splice(rest.indexOf(element), 1));
}

/** Says how the first few parts differ. */
export function describeChange(name: string, { before, after }: Change): string {
  const show = (part: string | undefined) => (part === undefined ? "none" : JSON.stringify(part.slice(0, 200)));
  const parts = listChangedParts(before, after).slice(0, 3);
  return `${JSON.stringify(name)} (${parts.map((part) => `${part}: ${show(before[part])} → ${show(after[part])}`).join(", ")})`;
}
