/** The items with the most frequent key. Of several such groups, the one that occurs first. */
export const largestGroup = <T>(items: Iterable<T>, getKey: (item: T) => unknown): readonly T[] =>
  [...Map.groupBy(items, getKey).values()].sort((one, other) => other.length - one.length)[0] ?? [];

export function countBy<T>(items: Iterable<T>, getValues: (item: T) => readonly string[]): Map<string, number> {
  const counts = new Map<string, number>();
  for (const item of items) for (const value of getValues(item)) counts.set(value, (counts.get(value) ?? 0) + 1);
  return counts;
}

/** The rows of a snapshot by their ids. A snapshot never changes, so its index is made once. */
export function indexBy<S extends object, R>(
  getRows: (snapshot: S) => readonly R[],
  getId: (row: R) => string,
): (snapshot: S) => ReadonlyMap<string, R> {
  const known = new WeakMap<S, ReadonlyMap<string, R>>();
  return (snapshot) => getOrCreate(known, snapshot, () => new Map(getRows(snapshot).map((row) => [getId(row), row])));
}

/** The value of a key in a `Map` or `WeakMap`, which is created and stored on first use. */
export function getOrCreate<K, V>(
  map: { get(key: K): V | undefined; set(key: K, value: V): void },
  key: K,
  create: () => NoInfer<V>,
): V {
  const value = map.get(key) ?? create();
  map.set(key, value);
  return value;
}

/** The items with the given ids, in the order of the ids. */
export function chosenBy<R>(ids: readonly string[], all: readonly R[], getId: (row: R) => string): readonly R[] {
  const byId = new Map(all.map((row) => [getId(row), row]));
  return ids.flatMap((id) => byId.get(id) ?? []);
}
