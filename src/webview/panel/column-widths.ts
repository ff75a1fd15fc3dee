import { cellText, type Line } from "./lines";
import type { Cell, Column, Row } from "./protocol";

const MIN_WIDTH = 64;
/** pixels of a digit, and of the padding on both sides */
const DIGIT = 7.6;
const PADDING = 16;
const minWidth = (column: Column): number => column.minWidth ?? MIN_WIDTH;

/** The columns that fit. The last are hidden first; the first stays unless others are essential. */
export function columnsThatFit(columns: readonly Column[], width: number): readonly Column[] {
  const essential = columns.filter((column) => column.essential);
  const shown = new Set(essential.length ? essential : columns.slice(0, 1));
  let used = [...shown].reduce((sum, column) => sum + minWidth(column), 0);
  if (used > width) return narrowMatchColumns([...shown], used - width);
  for (const column of columns.filter((other) => !shown.has(other))) {
    used += minWidth(column);
    if (used > width) break;
    shown.add(column);
  }
  return columns.filter((column) => shown.has(column));
}

/** Takes `excess` pixels from the columns that show matches, since their cells keep the match in view. */
function narrowMatchColumns(columns: readonly Column[], excess: number): readonly Column[] {
  const total = columns.reduce((sum, column) => sum + (column.showsMatches ? minWidth(column) : 0), 0);
  const narrow = (column: Column) => Math.max(MIN_WIDTH, Math.floor(minWidth(column) * (1 - excess / total)));
  return columns.map((column) => (column.showsMatches ? { ...column, minWidth: narrow(column) } : column));
}

const isEmpty = (cell: Cell | undefined): boolean => ["", "–"].includes(cellText(cell));

export const withoutEmptyColumns = (columns: readonly Column[], rows: readonly Row[]): readonly Column[] =>
  columns.filter(({ id, optional }) => !optional || !rows.every(({ cells }) => isEmpty(cells[id])));

/** For `grid-template-columns`. */
export const gridTemplate = (columns: readonly Column[]): string =>
  columns.map((column) => `minmax(${minWidth(column)}px, ${column.grow ?? 1}fr)`).join(" ");

/**
 * Makes numeric columns wide enough for the longest number: a truncated number would be wrong.
 * @param known the widths so far, by column id: they only grow, so that columns do not jitter
 */
export function widenNumberColumns(
  columns: readonly Column[],
  lines: readonly Line[],
  known: Map<string, number>,
): Column[] {
  return columns.map((column) => {
    if (column.align !== "end") return column;
    let longest = 0;
    for (const { row } of lines) longest = Math.max(longest, cellText(row.cells[column.id]).length);
    const width = Math.max(minWidth(column), known.get(column.id) ?? 0, Math.ceil(longest * DIGIT + PADDING));
    known.set(column.id, width);
    return { ...column, minWidth: width };
  });
}
