import type { Row } from "../../table";
import { isFigure } from "./cell-types";
import type { Marks } from "./csv-records";

/** Lines of equal width that are no chance, even if all their cells are text. */
const MIN_TEXT_LINES = 5;
/** Max lines of an address or a note, which may look like rows by chance. */
const MAX_CHANCE_LINES = 8;

/** Whether a merged row has too many lines to be a coincidence. */
export const isLongMerge = (row: Row, { lineBreak }: Marks): boolean =>
  row.join().split(String.fromCharCode(lineBreak)).length > MAX_CHANCE_LINES;

/**
 * Whether a row would be several whole rows without its quotes. That happens if a writer never quotes, one cell begins
 * with a quote, and a later one has another.
 */
export function isMergedRow(row: Row, { delimiter, lineBreak }: Marks, width: number): boolean {
  const end = String.fromCharCode(lineBreak);
  const isMultiline = (cell: Row[number]) => typeof cell === "string" && cell.includes(end);
  if (width < 2 || !row.some(isMultiline)) return false;
  const lines = row
    .map((cell) => (isMultiline(cell) ? cell : `${cell ?? ""}`.replaceAll(delimiter, "")))
    .join(delimiter)
    .split(end)
    .filter((line) => line !== "" && line !== "\r")
    .map((line) => line.split(delimiter).map((cell) => cell.trim()));
  if (lines.length < 2 || lines.some(({ length }) => length !== width)) return false;
  if (lines.length >= MIN_TEXT_LINES) return true;
  // The lines of an address may have commas, but not figures in the same columns.
  const figures = row.flatMap((cell, at) => (typeof cell === "string" && isFigure(cell) ? at : []));
  if (figures.length === 0) return delimiter === "\t" && lines.every(([first]) => first !== "");
  return figures.every((at) => lines.every(({ [at]: cell = "" }) => isFigure(cell)));
}
