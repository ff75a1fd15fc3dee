import type { Table } from "../../decoders/table";
import type { Row } from "../../decoders/tables/blocks";
import { compareKeys, type SortKey, sortKeys } from "../../observer/tables/sort-key";
import type { DataCell, DataRow, DataSort } from "../../webview/data/protocol";
import { formatCell } from "./cells";

/** of the rows that are kept; the characters are those of their cells and keys */
const LIMITS = { rows: 10_000, characters: 16_000_000 };

interface Ranked {
  readonly key: SortKey;
  readonly index: number;
}

interface Entry extends Ranked {
  /** as JSON, which is compact and does not keep alive the large strings that cells were cut from */
  readonly cells: string;
}

const entrySize = ({ key, cells }: Entry): number => key.exact.length + cells.length;

/**
 * The first rows of a sort order, from one pass over a table. It keeps their cells, since fetching them afterwards would
 * read most of the file again for every page.
 */
export class TopRows {
  private readonly entries: Entry[] = [];
  private characters = 0;
  /** No later row is kept, even if there is room again, so the result never has holes. */
  private firstDropped: Ranked | undefined;
  private readonly sortKey: ReturnType<typeof sortKeys>;

  constructor(
    table: Pick<Table, "format" | "columns">,
    private readonly sort: DataSort,
    private readonly limits = LIMITS,
  ) {
    this.sortKey = sortKeys(table, sort.column);
  }

  add(index: number, row: Row): void {
    const key = this.sortKey(row[this.sort.column]);
    if (this.firstDropped && this.compare({ key, index }, this.firstDropped) > 0) return;
    // A copy, for the same reason as the cells.
    const exact: string = JSON.parse(JSON.stringify(key.exact));
    const entry = { key: { ...key, exact }, index, cells: JSON.stringify(row.map(formatCell)) };
    this.entries.push(entry);
    this.characters += entrySize(entry);
    if (this.entries.length >= 2 * this.limits.rows || this.characters >= 2 * this.limits.characters) this.trim();
  }

  rows(): readonly DataRow[] {
    this.trim();
    return this.entries.map(({ index, cells }) => ({ index, cells: JSON.parse(cells) as DataCell[] }));
  }

  private trim(): void {
    this.entries.sort((one, other) => this.compare(one, other));
    this.characters = 0;
    for (const [at, entry] of this.entries.entries()) {
      if (at >= this.limits.rows || (at > 0 && this.characters + entrySize(entry) > this.limits.characters)) {
        this.firstDropped = { key: entry.key, index: entry.index };
        this.entries.length = at;
        return;
      }
      this.characters += entrySize(entry);
    }
  }

  private compare(one: Ranked, other: Ranked): number {
    return compareKeys(one.key, other.key, this.sort.descending) || one.index - other.index;
  }
}
