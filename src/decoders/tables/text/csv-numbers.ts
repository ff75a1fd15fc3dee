import { type DecimalMark, isAmbiguousNumber, toPlainNumber } from "../../../core/values/number-format";
import type { TextOptions } from "../../table";
import { isMissing, NUMBER } from "./cell-types";
import { HIVE_DELIMITER } from "./hive-cells";

/** What a cell says about the decimal mark. "whole": it is the same number with both. */
export type NumberEvidence = DecimalMark | "ambiguous" | "whole" | "text";

export interface NumberFormat {
  readonly decimal: DecimalMark;
  /** true: neither the user nor the sample has settled it */
  readonly isAssumed: boolean;
  /** true: `decimal` is that of the directory, and this file has the other mark */
  readonly isContradicted?: boolean;
  /** the indexes of the columns of numbers, or of nothing yet, that may have the other mark */
  readonly columns: readonly number[];
}

/** Min share of numbers in a column that counts as evidence. A total or a repeated header may be among them. */
const MIN_NUMBER_SHARE = 0.75;
const MAX_CELL_LENGTH = 100;
const DAY = /^[0-3]\d\.[0-3]\d$/;
const LIST = /^\d+(?:,\d+){2,}$/;
/** `1.234,50`, `2,50 €`: what cannot be a list */
const COMMA_AMOUNT = /\.\d{3},\d|[\p{Sc}%]/u;
const IP_ADDRESS = /^(?:[12]?\d?\d\.){3}[12]?\d?\d$/;

export function classifyNumber(cell: string): NumberEvidence {
  if (cell.length > MAX_CELL_LENGTH) return "text";
  if (/^\d+$/.test(cell)) return "whole";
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
  const numeric = listNumberColumns(rows);
  const own = suggestsComma(numeric, delimiter) ? "comma" : "point";
  const decimal = sibling?.decimal ?? own;
  const isShown = (mark: DecimalMark) => numeric.some((column) => proves(column, mark));
  const isRefuted = numeric.some(({ kinds }) => kinds.includes(decimal === "point" ? "comma" : "point"));
  const isOtherDialect = delimiter === "," && (sibling?.delimiter ?? delimiter) !== delimiter;
  if (own !== decimal && !isShown(decimal) && (own === "comma" ? isRefuted : isShown(own) || isOtherDialect))
    return { decimal, isAssumed: true, isContradicted: true, columns: numeric.map(({ index }) => index) };

  // Between commas, `"2,1"` may as well be a list.
  const isProven = isShown(decimal) && !(decimal === "comma" && delimiter === ",");
  const isAssumed = isRefuted || !(isProven || sibling?.isDecimalAssumed === false);
  // One column speaks for the others only if the delimiter agrees: semicolons go with a decimal comma.
  const fitsDelimiter = (decimal === "comma") === (delimiter === ";");
  const isDoubted = (column: NumberColumn) =>
    proves(column, decimal)
      ? isAssumed && column.kinds.includes("comma")
      : isAssumed ||
        !fitsDelimiter ||
        (decimal === "point" && (resemblesThousands(column.cells) || column.cells.some(isRisingPair)));
  return { decimal, isAssumed, columns: numeric.filter(isDoubted).map(({ index }) => index) };
}

interface NumberColumn {
  readonly index: number;
  readonly cells: readonly string[];
  readonly kinds: readonly NumberEvidence[];
}

const listNumberColumns = (rows: readonly (readonly string[])[]): readonly NumberColumn[] =>
  Array.from({ length: Math.max(0, ...rows.map(({ length }) => length)) }, (_, index) => {
    const cells = rows.map((row) => row[index]?.trim() ?? "").filter((cell) => !isMissing(cell));
    const kinds: NumberEvidence[] = [];
    let textsLeft = cells.length - Math.round(cells.length * MIN_NUMBER_SHARE);
    for (const cell of cells) {
      kinds.push(classifyNumber(cell));
      if (kinds.at(-1) === "text" && --textsLeft < 0) return [];
    }
    return [{ index, cells, kinds }];
  }).flat();

/** Whether a column has numbers that need this mark, and that do not look like days, lists or versions. */
function proves({ cells, kinds }: NumberColumn, mark: DecimalMark): boolean {
  const marked = cells.filter((_, at) => kinds[at] === mark);
  if (marked.length === 0) return false;
  if (mark === "point") return !(marked.every((cell) => DAY.test(cell)) && marked.some((cell) => cell.startsWith("0")));
  if (kinds.includes("ambiguous")) return true;
  return !cells.some((cell) => LIST.test(cell)) && marked.some((cell) => cell.includes(",") && !isRisingPair(cell));
}

/** `38,40` */
function isRisingPair(cell: string): boolean {
  const [, first = "", second = ""] = /^([1-9]\d*),(\d+)$/.exec(cell) ?? [];
  return first.length === second.length && first < second;
}

/** `1.200` beside `950`: a writer that pads fractions with zeros would have written `950.000`. */
const resemblesThousands = (cells: readonly string[]): boolean =>
  cells.some((cell) => /\.\d\d0$/.test(cell)) && cells.some((cell) => /^-?\d{2,3}$/.test(cell));

function suggestsComma(columns: readonly NumberColumn[], delimiter: string): boolean {
  const isAmbiguous = ({ kinds }: NumberColumn) => kinds.includes("ambiguous");
  const points = columns.filter((column) => proves(column, "point"));
  const commas = columns.filter((column) =>
    delimiter === ";" ? column.kinds.includes("comma") : proves(column, "comma"),
  );
  // Where columns disagree, a comma must not change the numbers of a column with a point.
  if (commas.length < points.length || points.some(isAmbiguous)) return false;
  if (commas.length === 0) {
    const ambiguous = columns.flatMap(({ cells, kinds }) => cells.filter((_, at) => kinds[at] === "ambiguous"));
    return delimiter === ";" && ambiguous.length > 0 && ambiguous.every((cell) => cell.includes(","));
  }
  if (delimiter === ";" || commas.some(({ cells }) => cells.some((cell) => COMMA_AMOUNT.test(cell)))) return true;
  const changesOthers = columns.some((column) => isAmbiguous(column) && !commas.includes(column));
  return points.length === 0 && !(delimiter === "," && changesOthers);
}
