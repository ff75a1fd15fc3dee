import { type DecimalMark, isAmbiguousNumber, toPlainNumber } from "../../../core/number-format";
import type { TextOptions } from "../../table";
import { isMissing, NUMBER } from "./cell-types";
import { HIVE_DELIMITER } from "./hive-cells";

/** What a cell says about the decimal mark. "whole": it is the same number with both. */
export type NumberEvidence = DecimalMark | "ambiguous" | "whole" | "text";

export interface NumberFormat {
  readonly decimal: DecimalMark;
  /** true: neither the user nor the sample has settled it */
  readonly isAssumed: boolean;
  /** the indexes of the columns of numbers, or of nothing yet, that may have the other mark */
  readonly columns: readonly number[];
}

/** Min share of numbers in a column that counts as evidence. A total or a repeated header may be among them. */
const MIN_NUMBER_SHARE = 0.75;
const MAX_CELL_LENGTH = 100;
const IP_ADDRESS = /^(?:[12]?\d?\d\.){3}[12]?\d?\d$/;

export function classifyNumber(cell: string): NumberEvidence {
  if (cell.length > MAX_CELL_LENGTH) return "text";
  // A price or a percentage shows the format, too.
  const written = cell.replace(/[\p{Sc}%]/u, "").trim();
  if (isAmbiguousNumber(written)) return "ambiguous";
  if (NUMBER.test(toPlainNumber(written, "point"))) return /[.,]/.test(written) ? "point" : "whole";
  return NUMBER.test(toPlainNumber(written, "comma")) && !IP_ADDRESS.test(written) ? "comma" : "text";
}

/** Decides the decimal mark: by the options, then by the other files of the table, then by all columns of the sample. */
export function detectNumberFormat(
  rows: readonly (readonly string[])[],
  delimiter: string,
  { decimal: chosen, detected: sibling }: TextOptions,
): NumberFormat {
  if (chosen || delimiter === HIVE_DELIMITER) return { decimal: chosen ?? "point", isAssumed: false, columns: [] };
  const numeric = Array.from({ length: Math.max(0, ...rows.map(({ length }) => length)) }, (_, index) => {
    const cells = rows.map((row) => row[index]?.trim() ?? "").filter((cell) => !isMissing(cell));
    return { index, cells, kinds: cells.map(classifyNumber) };
  }).filter(
    ({ kinds }) => kinds.filter((kind) => kind !== "text").length >= Math.round(kinds.length * MIN_NUMBER_SHARE),
  );
  const proving = (mark: DecimalMark) => numeric.filter(({ kinds }) => kinds.includes(mark));
  const proofs = { point: proving("point"), comma: proving("comma") };
  const ambiguous = numeric.flatMap(({ cells, kinds }) => cells.filter((_, at) => kinds[at] === "ambiguous"));
  // Where columns disagree, a comma must not change the numbers of a column with a point.
  const fitsComma =
    proofs.comma.length >= proofs.point.length && !proofs.point.some(({ kinds }) => kinds.includes("ambiguous"));
  const suggestsComma = delimiter === ";" && ambiguous.length > 0 && ambiguous.every((cell) => cell.includes(","));
  const decimal = sibling?.decimal ?? (fitsComma && (proofs.comma.length > 0 || suggestsComma) ? "comma" : "point");
  // Between commas, `"1,2"` may as well be a list.
  const isProven = proofs[decimal].length > 0 && !(decimal === "comma" && delimiter === ",");
  const isRefuted = proofs[decimal === "point" ? "comma" : "point"].length > 0;
  return {
    decimal,
    isAssumed: isRefuted || !(isProven || sibling?.isDecimalAssumed === false),
    columns: numeric
      .filter(({ kinds }) => decimal === "comma" || !kinds.includes("point") || kinds.includes("comma"))
      .map(({ index }) => index),
  };
}
