import { countBy } from "../../core/collections/group-by";
import type { CollectionType, Entry } from "../../core/contract/entries";

export interface ListedEntry extends Entry {
  /** Stays with an element when its list shifts, so that a selection or an edit never passes to another one. */
  readonly rowId: string;
  /** When it was seen to appear or change, in milliseconds since 1970. */
  readonly changedAt?: number;
}

/** Recognizes the entries of one read in the next. */
export class RowIdentities {
  private known = new Map<string, ListedEntry>();
  private wasComplete = false;
  private edited: ListedEntry | undefined;

  /** Lets an element that the user has just changed keep its row. */
  keep(entry: ListedEntry): void {
    this.edited = entry;
  }

  /** @param rereadAt present if the same rows were read again, so that a difference is a change at the server */
  identify(type: CollectionType, entries: readonly Entry[], isComplete: boolean, rereadAt?: number): ListedEntry[] {
    const { known, edited } = this;
    const identities = listIdentities(type, entries);
    const used = new Set(identities.map((identity) => known.get(identity)?.rowId));
    // Rows that have moved up from the part that was not loaded are not new.
    const end = this.wasComplete ? entries.length : identities.findLastIndex((identity) => known.has(identity));
    this.known = new Map();
    for (const [at, entry] of entries.entries()) {
      const identity = identities[at] ?? entry.id;
      const old = known.get(identity);
      let rowId = old?.rowId ?? (edited?.id === entry.id ? edited.rowId : identity);
      while (!old && used.has(rowId)) rowId += "+";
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
