// Data as the system's own client reads it, in one form for all systems.

/** The members of a key, the records of a partition, or the digest of a document or file. */
export type Elements = readonly string[];

/** The items of an area, by name. */
export type Snapshot = ReadonlyMap<string, Elements>;

/** The second client writes only items and elements that contain this word. */
export const BUSY = "busy";

/** The names of the items of one group contain this word. Each run writes to it, but the second client does not. */
export const QUIET = "quiet";

/** The element that holds an item's time to live begins with this word. */
export const EXPIRY = "expiry";

/** The data that the second client never touches. An item that has only its elements is left out. */
export function withoutBusy(snapshot: Snapshot): Snapshot {
  const items = [...snapshot]
    .filter(([name]) => !name.includes(BUSY))
    .map(([name, elements]) => [name, elements.filter((one) => !one.includes(BUSY))] as const);
  return new Map(items.filter(([, elements]) => elements.length > 0));
}

export const isSame = (one: Elements | undefined, other: Elements | undefined): boolean =>
  one?.length === other?.length && (one ?? []).every((element, index) => element === other?.[index]);

/** The names of the items that differ, or that only one side has. */
export const listDifferences = (one: Snapshot, other: Snapshot): string[] =>
  [...new Set([...one.keys(), ...other.keys()])].filter((name) => !isSame(one.get(name), other.get(name)));

/** Says how the first of some items differs. */
export function describeItems(names: readonly string[], actual: Snapshot, expected: Snapshot): string {
  const [name = ""] = names;
  const others = names.length > 1 ? ` (and ${names.length - 1} more items)` : "";
  return `${JSON.stringify(name.slice(0, 80))} ${describeElements(actual.get(name), expected.get(name))}${others}`;
}

function describeElements(actual: Elements | undefined, expected: Elements | undefined): string {
  if (!actual) return "is missing";
  if (!expected) return "is there";
  const [has, wanted] = [new Set(actual), new Set(expected)];
  const show = (elements: Elements) =>
    `${elements.length}${elements[0] ? `, such as ${elements[0].slice(0, 80)}` : ""}`;
  const [lacking, unexpected] = [expected.filter((one) => !has.has(one)), actual.filter((one) => !wanted.has(one))];
  return `has ${actual.length} elements for ${expected.length} (lacking: ${show(lacking)}; unexpected: ${show(unexpected)})`;
}
