import { toHeldKey } from "../shared/kept-widths";
import { cellText, type Line } from "./lines";
import { type Cell, type Column, FIELD, type Row } from "./protocol/table";

const MIN_WIDTH = 64;
/** Pixels of a cell's padding, with room for kerning, and of the sort arrow and the menu button in a header. */
const PADDING = 18;
const HEAD_ICON = 20;
/** Pixels of a tree's twistie and of each of its levels. */
const TWISTIE = 18;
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

/** Returns the pixels of a cell's content. */
type MeasureCell = (cell: Cell | undefined) => number;

/** After so many rows, a text is measured only if it is longer than all before it. */
const SAMPLES = 200;

/** Pixels that the widest cell of a column needs. Measuring ends at `limit`. */
export function measureColumn(
  { id, align }: Column,
  lines: readonly Line[],
  measure: MeasureCell,
  { limit = Number.POSITIVE_INFINITY, isIndented = false } = {},
): number {
  let [widest, longest, seen] = [0, 0, 0];
  for (const { row, level, open } of lines) {
    const { length } = cellText(row.cells[id]);
    if (seen++ >= SAMPLES && length <= longest && align !== "end") continue;
    const indent = isIndented && (level > 1 || open !== undefined) ? (level - 1) * INDENT + TWISTIE : 0;
    longest = Math.max(longest, length);
    widest = Math.max(widest, measure(row.cells[id]) + indent + PADDING);
    if (widest >= limit) return limit;
  }
  return Math.ceil(widest);
}

export const measureHead = ({ label, field }: Column, measure: MeasureCell): number =>
  Math.ceil(measure(label) + PADDING + HEAD_ICON * (field === undefined ? 1 : 2));

const widen = (column: Column, pixels: number): Column => ({
  ...column,
  minWidth: Math.max(minWidth(column), pixels),
  ...(column.narrow && { narrow: { ...column.narrow, minWidth: Math.max(column.narrow.minWidth, pixels) } }),
});

/**
 * Like `columnsThatFit`, but the name comes first. It displaces other columns until it has half of the table, except
 * those that are essential or have the highest priority. Beyond that, it gets the space that they do not need.
 * @param wanted the pixels of the longest name
 */
export function fitAroundName(all: readonly Column[], width: number, wanted: number): readonly FittedColumn[] {
  const highest = Math.max(1, ...all.map(({ priority = 0 }) => priority));
  const kept = all.filter(({ isName, essential, priority }) => !isName && (essential || priority === highest));
  const claimed = Math.floor(Math.min(wanted, width / 2, width - sumWidths(kept)));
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
 * Widens columns to their content. A numeric one has no limit, since a number that is cut would be wrong.
 * @param known the pixels of the content so far, by column id: they only grow, so that columns do not jitter
 */
export function widenColumns(
  columns: readonly Column[],
  lines: readonly Line[],
  known: Map<string, number>,
  measure: MeasureCell,
): Column[] {
  return columns.map((column, at) => {
    const { id, align, isName, fitsUpTo } = column;
    if (align !== "end" && !isName && !fitsUpTo) return column;
    const limit = align === "end" || isName ? undefined : fitsUpTo;
    const width = Math.max(known.get(id) ?? 0, measureColumn(column, lines, measure, { limit, isIndented: at === 0 }));
    known.set(id, width);
    const fitted = fitsUpTo
      ? {
          grow: width < fitsUpTo ? 1 : 4,
          ...column,
          minWidth: Math.min(fitsUpTo, Math.max(minWidth(column), width, measureHead(column, measure))),
        }
      : column;
    return align === "end" ? widen(fitted, width) : fitted;
  });
}

/** Gives columns the widths that the user has set, as far as that cuts no number. @param known see `widenColumns` */
export const applySizes = (
  columns: readonly FittedColumn[],
  sizes: ReadonlyMap<string, number>,
  known: ReadonlyMap<string, number>,
): readonly FittedColumn[] =>
  columns.map((column) => {
    const held = sizes.get(toHeldKey(column.id));
    const size = sizes.get(column.id) ?? (held && Math.max(held, minWidth(column)));
    const least = column.align === "end" ? (known.get(column.id) ?? 0) : 0;
    return size === undefined ? column : { ...column, grow: 0, minWidth: Math.max(size, least) };
  });
