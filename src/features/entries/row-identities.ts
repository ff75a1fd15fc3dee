import { countBy } from "../../core/collections/group-by";
import type { CollectionType, Entry } from "../../core/contract/entries";

export interface ListedEntry extends Entry {
  /** Stays with an element when its list shifts, so that a selection or an edit never passes to another one. */
  readonly rowId: string;
  /** When it was seen to appear or change, in milliseconds since 1970. */
  readonly changedAt?: number;
}

/** The `rowId` of an edit, and the entries that were shown when it began. */
export interface EditedRow {
  readonly row: string;
  readonly entries: readonly ListedEntry[];
}

/** Recognizes the entries of one read in the next. */
export class RowIdentities {
  private known = new Map<string, ListedEntry>();
  private wasComplete = false;
  private edited: EditedRow | undefined;

  /** Lets an element that the user has just changed keep its row. */
  keep(edited: EditedRow): void {
    this.edited = edited;
  }

  /** @param rereadAt present if the same rows were read again, so that a difference is a change at the server */
  identify(type: CollectionType, entries: readonly Entry[], isComplete: boolean, rereadAt?: number): ListedEntry[] {
    const { known, edited } = this;
    const identities = listIdentities(type, entries);
    const rows = identities.map((identity) => known.get(identity)?.rowId);
    const editedAt = edited && type === "list" ? findEdited(edited, entries, rows) : undefined;
    const used = new Set(rows);
    // Rows that have moved up from the part that was not loaded are not new.
    const end = this.wasComplete ? entries.length : identities.findLastIndex((identity) => known.has(identity));
    this.known = new Map();
    for (const [at, entry] of entries.entries()) {
      const identity = identities[at] ?? entry.id;
      const old = known.get(identity);
      let rowId = edited && at === editedAt ? edited.row : (old?.rowId ?? identity);
      while (rowId !== old?.rowId && used.has(rowId)) rowId += "+";
      used.add(rowId);
      const isChanged = old ? old.version !== entry.version : at < end;
      this.known.set(identity, { ...entry, rowId, changedAt: isChanged ? rereadAt : old?.changedAt });
    }
    this.wasComplete = isComplete;
    this.edited = undefined;
    return [...this.known.values()];
  }
}

/** An element is known by its content. Among equal ones, it is known only while its index and the row above stay. */
function listIdentities(type: CollectionType, entries: readonly Entry[]): readonly string[] {
  if (type !== "list") return entries.map(({ id }) => id);
  const counts = countBy(entries, ({ id, version = id }) => [version]);
  return entries.map(({ id, version = id }, at) =>
    counts.get(version) === 1 ? version : `${version} ${id} ${entries[at - 1]?.version?.slice(0, 8)}`,
  );
}

/**
 * The position of the element that an edit has written, which is new and has the place of the old one. The list may have
 * shifted, so its neighbors tell that place before its index does.
 * @param rows the known row of each entry. A poll may have given the element one before the edit has reported it.
 */
function findEdited(
  { row, entries: before }: EditedRow,
  entries: readonly Entry[],
  rows: readonly (string | undefined)[],
): number | undefined {
  const index = before.findIndex(({ rowId }) => rowId === row);
  if (index < 0 || rows.includes(row)) return undefined;
  const byNeighbors = [-1, 1].flatMap((side) => {
    const neighbor = before[index + side]?.rowId;
    return neighbor !== undefined && rows.includes(neighbor) ? rows.indexOf(neighbor) - side : [];
  });
  const places = byNeighbors.length ? byNeighbors : [entries.findIndex(({ id }) => id === before[index]?.id)];
  return places.find((at) => entries[at] && !before.some(({ rowId }) => rowId === rows[at]));
}
