import { joinSentences, type Text, text } from "../../core/text";

/**
 * The mark of a row that is not ordinary data, such as an aborted record. It lets a sum over an export leave the row
 * out.
 */
export interface RowMark {
  /** The heading of the column that an export adds for it. */
  readonly column: Text;
  /** The row's value in that column, which is never translated. */
  readonly value: string;
  describe(rows: number): Text;
}

/** The number of an export's rows with each mark. */
export class MarkCounts {
  private readonly counts = new Map<RowMark, number>();

  add(mark: RowMark): void {
    this.counts.set(mark, (this.counts.get(mark) ?? 0) + 1);
  }

  /**
   * Returns the notes to show after the export.
   * @param column The name of the column that has the marks.
   */
  describe(column: string): readonly Text[] {
    const sentences = [...this.counts].map(([mark, rows]) => mark.describe(rows));
    return sentences.length ? [[...sentences, text("See the column “{0}”.", column)].reduce(joinSentences)] : [];
  }
}
