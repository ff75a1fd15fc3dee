/** A visible row of a tree. */
export interface Row {
  /** index among all rows whose parents are expanded, from 0 */
  readonly index: number;
  /** 1 for a root */
  readonly level: number;
  readonly label: string;
  readonly description: string;
  /** undefined: cannot be expanded */
  readonly expanded?: boolean;
  /** the label for screen readers */
  readonly accessible: string;
  /** whether it is the last row */
  readonly last: boolean;
}

/** Whether a row stands for this profile. The only profile of the single tree is named in the row Overview. */
export function isProfile({ level, label, description, expanded }: Row, name: string): boolean {
  if (level !== 1) return false;
  return label === "Overview" ? description.split(" · ").includes(name) : label === name && expanded !== undefined;
}

/** Finds a row by the labels from the root down to it. The only profile of the single tree may be named too. */
export function follow(rows: readonly Row[], path: readonly string[]): Row | undefined {
  const sorted = [...rows].sort((one, other) => one.index - other.index);
  const top = sorted.find(({ label }) => label === "Overview");
  if (top && isProfile(top, path[0] ?? "")) return path.length > 1 ? follow(sorted, path.slice(1)) : top;
  let parent: Row | undefined;
  for (const label of path) {
    const above: Row | undefined = parent;
    const end = above && sorted.find((row) => row.index > above.index && row.level <= above.level);
    const inside = (row: Row) =>
      !above || (row.index > above.index && row.level === above.level + 1 && row.index < (end?.index ?? Infinity));
    parent = sorted.find((row) => row.label === label && inside(row));
    if (!parent) return undefined;
  }
  return parent;
}
