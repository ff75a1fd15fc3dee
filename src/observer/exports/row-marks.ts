import { joinSentences, type Text, text } from "../../core/text";

/** Says that a row is no ordinary data, as an aborted record is not. A sum over an export must be able to leave it out. */
export interface RowMark {
  /** The heading of the column that an export adds for it. */
  readonly column: Text;
  /** What that column has, in any language. */
  readonly value: string;
  describe(rows: number): Text;
}

/** The number of an export's rows with each mark. */
export class MarkCounts {
  private readonly counts = new Map<RowMark, number>();

  add(mark: RowMark): void {
    this.counts.set(mark, (this.counts.get(mark) ?? 0) + 1);
  }

  /** The sentences for after the export. @param column the one that has the marks */
  describe(column: string): readonly Text[] {
    const sentences = [...this.counts].map(([mark, rows]) => mark.describe(rows));
    return sentences.length ? [[...sentences, text("See the column “{0}”.", column)].reduce(joinSentences)] : [];
  }
}
