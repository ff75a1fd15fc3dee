import { getOrCreate } from "../../../core/collections/group-by";
import type { TableRemark } from "../../../core/contract/search";
import { count, type Text, text, verbatim } from "../../../core/text";

const DESCRIPTIONS = {
  header: (rows: Text) => text("Rows that repeat the header are read as data: {0}.", rows),
  total: (rows: Text) => text("Rows that look like a total of others are read as data: {0}.", rows),
  empty: (rows: Text) => text("Rows with only empty cells are read as data: {0}.", rows),
  ragged: (rows: Text) => text("Rows with more or fewer cells than the others: {0}.", rows),
  merged: (rows: Text) => text("Rows with a quoted cell that seems to contain further rows: {0}.", rows),
  notJson: (rows: Text) => text("Rows that are not JSON: {0}.", rows),
};

export type Oddity = keyof typeof DESCRIPTIONS;

/** Max rows of one oddity that are counted, and that are named. */
const MAX_ROWS = 1_000;
const MAX_NAMED = 3;

/** The rows of a text file that may not be data. In a table, people see them; in a count, they cannot. */
export class OddRows {
  private readonly rows = new Map<Oddity, Set<number>>();

  isFull(oddity: Oddity): boolean {
    return this.rows.get(oddity)?.size === MAX_ROWS;
  }

  /** @param index of the row, from 0. A row may be added again. */
  add(oddity: Oddity | undefined, index: number): void {
    if (oddity && index >= 0 && !this.isFull(oddity)) getOrCreate(this.rows, oddity, () => new Set()).add(index);
  }

  listRemarks(): readonly TableRemark[] {
    return [...this.rows].map(([oddity, indexes]) => {
      const first = [...indexes].sort((one, other) => one - other).slice(0, MAX_NAMED);
      const numbers = verbatim(first.map((index) => index + 1).join(", "));
      const named = first.length === 1 ? text("row {0}", numbers) : text("rows {0}", numbers);
      const all = this.isFull(oddity) ? text("{0} or more", count(MAX_ROWS)) : count(indexes.size);
      return { text: DESCRIPTIONS[oddity](indexes.size > MAX_NAMED ? text("{0}, … ({1} in all)", named, all) : named) };
    });
  }
}
