import { cellText, type Line } from "./lines";
import { type Cell, type Column, FIELD, type Row } from "./protocol/table";

const MIN_WIDTH = 64;
/** Allows for the difference between the measured and the drawn width of a number. */
const SLACK = 1.04;
/** pixels of a cell's icon, and of the padding on both sides */
const ICON = 22;
const PADDING = 16;
/** pixels of an average character of a name, and of a tree's twistie and each of its levels */
const LETTER = 7;
const TWISTIE = 16;
export const INDENT = 8;
const minWidth = (column: Column): number => column.minWidth ?? MIN_WIDTH;

/** A column as it is drawn. */
export interface FittedColumn extends Column {
  /** true: it has its `narrow` form */
  readonly isNarrow?: boolean;
  /** The number of columns that its cell covers, if it is more than one. */
  readonly span?: number;
}

export const sumWidths = (columns: readonly Column[]): number =>
  columns.reduce((sum, column) => sum + minWidth(column), 0);

const toNarrow = (column: Column): FittedColumn =>
  column.narrow ? { ...column, minWidth: column.narrow.minWidth, isNarrow: true } : column;

export const isField = ({ id }: Column): boolean => id.startsWith(FIELD);

/** For a table with fields, which scrolls sideways instead of hiding data. */
export const narrowToFit = (columns: readonly Column[], width: number): readonly FittedColumn[] =>
  sumWidths(columns) > width ? columns.map(toNarrow) : columns;

/** The columns of one row. If it has none of the fields, as a malformed record, its whole value covers them. */
export function listRowColumns(
  columns: readonly FittedColumn[],
  row: Row,
  value: Column | undefined,
): readonly FittedColumn[] {
  const ofValue = columns.filter((column) => isField(column) && !column.id.startsWith(`${FIELD}headers.`));
  const last = ofValue.at(-1);
  if (!value || !last || ofValue.some(({ id }) => id in row.cells)) return columns;
  // The headers after them stay, since they may say what is wrong with the record.
  const fields = columns.slice(0, columns.indexOf(last) + 1).filter(isField);
  return columns.flatMap((column) =>
    column === fields[0] ? { ...value, span: fields.length } : fields.includes(column) ? [] : column,
  );
}

/** The columns that fit, chosen by their priority. The first stays unless others are essential. */
export function columnsThatFit(all: readonly Column[], width: number): readonly FittedColumn[] {
  const isTight = sumWidths(all.filter(({ essential, priority }) => essential || priority)) > width;
  const columns = isTight ? all.map(toNarrow) : all;
  const essential = columns.filter((column) => column.essential);
  const shown = new Set(essential.length ? essential : columns.slice(0, 1));
  let used = sumWidths([...shown]);
  if (used > width) return narrowMatchColumns([...shown], used - width);
  // What the narrow forms save must not go to less useful columns.
  const others = columns.filter((column) => !shown.has(column) && (!isTight || column.priority));
  for (const column of others.sort((one, other) => (other.priority ?? 0) - (one.priority ?? 0))) {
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
  columns.filter(({ id, optional, onlyIfVaried }) => {
    if (onlyIfVaried) return rows.some(({ cells }) => cellText(cells[id]) !== cellText(rows[0]?.cells[id]));
    return !optional || !rows.every(({ cells }) => isEmpty(cells[id]));
  });

/** Pixels that the longest name needs, with its indentation in a tree. */
export function measureNames(columns: readonly Column[], lines: readonly Line[]): number {
  const name = columns.find(({ isName }) => isName);
  if (!name) return 0;
  let widest = 0;
  for (const { row, level, open } of lines) {
    const indent = level > 1 || open !== undefined ? level * INDENT + TWISTIE : 0;
    widest = Math.max(widest, cellText(row.cells[name.id]).length * LETTER + indent);
  }
  return Math.ceil(widest + PADDING);
}

/**
 * Like `columnsThatFit`, but the name comes first. It displaces other columns until it has half of the table, except
 * those that are essential or have the highest priority. Beyond that, it gets the space that they do not need.
 * @param wanted see `measureNames`
 */
export function fitAroundName(all: readonly Column[], width: number, wanted: number): readonly FittedColumn[] {
  const highest = Math.max(1, ...all.map(({ priority = 0 }) => priority));
  const kept = all.filter(({ isName, essential, priority }) => !isName && (essential || priority === highest));
  const claimed = Math.floor(Math.min(wanted, width / 2, width - sumWidths(kept)));
  const widen = (column: Column, pixels: number): Column => ({
    ...column,
    minWidth: Math.max(minWidth(column), pixels),
    ...(column.narrow && { narrow: { ...column.narrow, minWidth: Math.max(column.narrow.minWidth, pixels) } }),
  });
  const shown = columnsThatFit(
    all.map((column) => (column.isName ? widen(column, claimed) : column)),
    width,
  );
  const spare = Math.floor(width - sumWidths(shown));
  return shown.map((column) => (column.isName ? widen(column, Math.min(wanted, minWidth(column) + spare)) : column));
}

/** For `grid-template-columns`. */
export const gridTemplate = (columns: readonly Column[]): string =>
  columns.map((column) => `minmax(${minWidth(column)}px, ${column.grow ?? 1}fr)`).join(" ");

/**
 * Makes numeric columns wide enough for the longest number: a truncated number would be wrong.
 * @param known the widths so far, by column id: they only grow, so that columns do not jitter
 * @param measure returns the pixels of a text
 */
export function widenNumberColumns(
  columns: readonly Column[],
  lines: readonly Line[],
  known: Map<string, number>,
  measure: (text: string) => number,
): Column[] {
  return columns.map((column) => {
    if (column.align !== "end") return column;
    let longest = 0;
    for (const { row } of lines) {
      const cell = row.cells[column.id];
      const icon = typeof cell === "object" && "icon" in cell ? ICON : 0;
      longest = Math.max(longest, measure(cellText(cell)) * SLACK + icon);
    }
    const width = Math.max(known.get(column.id) ?? 0, Math.ceil(longest + PADDING));
    known.set(column.id, width);
    const narrow = column.narrow && { ...column.narrow, minWidth: Math.max(column.narrow.minWidth, width) };
    return { ...column, minWidth: Math.max(minWidth(column), width), ...(narrow && { narrow }) };
  });
}
