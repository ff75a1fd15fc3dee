import { toPlainNumber } from "../../../core/values/number-format";
import type { TextRanges } from "../../column-scan";
import type { Row } from "../../table";
import { classifyNumber, type NumberFormat } from "./csv-numbers";

const [COMMA, POINT] = [0x2c, 0x2e];

/**
 * Finds the columns in which an assumed decimal mark matters. Their first number with a mark decides, which may be far
 * behind the sample.
 */
export class NumberDoubts {
  /** the columns whose numbers would be others with the other mark */
  readonly columns = new Set<number>();
  private readonly open: Set<number>;

  constructor(private readonly format: NumberFormat) {
    this.open = new Set(format.columns);
  }

  checkRow(row: Row): void {
    for (const column of this.open) {
      const cell = row[column];
      if (typeof cell === "string" && /[.,]/.test(cell)) this.checkCell(column, cell);
    }
  }

  checkColumn(column: number, { bytes, starts, ends }: TextRanges): void {
    if (!this.open.has(column)) return;
    for (let slot = 0; slot < starts.length; slot++) {
      const end = ends[slot] as number;
      let at = starts[slot] as number;
      while (at < end && bytes[at] !== POINT && bytes[at] !== COMMA) at++;
      if (at < end && this.checkCell(column, bytes.toString("utf8", starts[slot], end))) return;
    }
  }

  /** Returns whether the cell decides. */
  private checkCell(column: number, cell: string): boolean {
    const { decimal, isContradicted } = this.format;
    if (isContradicted && toPlainNumber(cell, "point") === toPlainNumber(cell, "comma")) return false;
    const evidence = classifyNumber(cell);
    if (evidence === "text") return false;
    if (evidence !== decimal || evidence === "comma") this.columns.add(column);
    return this.open.delete(column);
  }
}
