export interface ListChanges {
  readonly deleted: readonly Buffer[];
  /** The new elements, each with the one whose place it takes. */
  readonly written: readonly { readonly index: number; readonly bytes: Buffer; readonly replaces?: Buffer }[];
}

/**
 * Compares two versions of a list. An element that has only moved is no change. A new element replaces a missing one
 * that had its place, counted from either end.
 */
export function compareLists(before: readonly Buffer[], after: readonly Buffer[]): ListChanges {
  const missing = new Map([...before.entries()].filter(([index, bytes]) => !after[index]?.equals(bytes)));
  const byContent = Map.groupBy([...missing], ([, bytes]) => bytes.toString("latin1"));
  const added = [...after.entries()].filter(([index, bytes]) => {
    if (before[index]?.equals(bytes)) return false;
    const [moved] = byContent.get(bytes.toString("latin1"))?.pop() ?? [];
    if (moved !== undefined) missing.delete(moved);
    return moved === undefined;
  });
  const written = added.map(([index, bytes]) => {
    const place = missing.has(index) ? index : index + before.length - after.length;
    const replaces = missing.get(place);
    missing.delete(place);
    return { index: replaces ? place : index, bytes, replaces };
  });
  return { deleted: [...missing.values()], written };
}

/** The index of the changed element, if nothing else differs. */
export function findOnlyChange(before: readonly Buffer[], after: readonly Buffer[]): number | undefined {
  const changed = before.flatMap((bytes, index) => (after[index]?.equals(bytes) ? [] : index));
  return before.length === after.length && changed.length === 1 ? changed[0] : undefined;
}
