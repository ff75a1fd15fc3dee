// Turns the fields that values share into columns: those of records, list elements, stream entries and job arguments.
import { clip, shown } from "../../../core/bytes";
import { countBy, getOrCreate } from "../../../core/collections/group-by";
import { same } from "../../../core/collections/same";
import { Decimal, type Decoded } from "../../../core/values/decoded";
import { decodedLine } from "../../../core/values/decoded-json";
import { withIsoDates } from "../../../core/values/extended-dates";
import { walkCells } from "../../../features/fields/walk";
import { type Cell, type Column, FIELD, type Fields } from "../../../webview/panel/protocol/table";

/** Characters of a value in a cell. */
export const MAX_CELL_LENGTH = 400;
/** Objects that are nested deeper stay one field. */
const MAX_DEPTH = 3;
const MAX_OFFERED = 300;
/** More columns than these appear only if the user chooses them. */
const MAX_AUTOMATIC = 12;
/** The number of values from which columns are chosen. */
const SAMPLES = 200;
/** Pixels up to which a column widens to its texts. */
const MAX_WIDTH = 300;

export interface FieldValue {
  /** The names that lead to it, which a name with dots cannot tell. */
  readonly path: readonly string[];
  readonly value: Decoded;
}

/** The fields of one value by their names, such as `device.os`. */
export type RowFields = ReadonlyMap<string, FieldValue>;

/** Empty unless the value is an object. @param prefix begins each name: `value.` */
export function listFields(value: Decoded | undefined, prefix = ""): RowFields {
  const fields = new Map<string, FieldValue>();
  const take = (path: readonly string[], inner: Decoded) => {
    if (path.length > 0) getOrCreate(fields, prefix + path.join("."), () => ({ path, value: inner }));
    return fields.size < MAX_OFFERED;
  };
  if (value !== undefined) walkCells(value, MAX_DEPTH, take);
  return fields;
}

/** The field columns of one panel. Within one search, they keep their order and alignment, so that new rows do not move them. */
export class FieldColumns {
  private automatic: readonly string[] = [];
  private readonly columns = new Map<string, Column>();
  private query: unknown;
  private isOutdated = false;

  /** Lets the first values of another query choose the columns again. The old ones stay until it has any. */
  follow(query: unknown): this {
    this.isOutdated ||= !same(query, this.query);
    this.query = query;
    return this;
  }

  /**
   * @param chosen the user's choice; undefined: the fields that at least half of the values have
   * @param prefix the beginning of names that labels leave out
   */
  select(rows: readonly RowFields[], chosen: readonly string[] | undefined, prefix = ""): Fields {
    const samples = rows.slice(0, SAMPLES);
    const counts = countBy(samples, (fields) => [...fields.keys()]);
    if (this.isOutdated && rows.length > 0) {
      this.isOutdated = false;
      this.automatic = [];
      this.columns.clear();
    }
    // Columns that no row has any longer would show nothing.
    if (rows.length > 0 && !rows.some((fields) => this.automatic.some((name) => fields.has(name)))) {
      const shared = [...counts].filter(([, count]) => count * 2 >= samples.length);
      this.automatic = shared.slice(0, MAX_AUTOMATIC).map(([name]) => name);
    }
    const names = chosen ?? this.automatic;
    const toLabel = (name: string) => (name.startsWith(prefix) ? name.slice(prefix.length) : name);
    const offered = [...new Set([...this.automatic, ...[...counts.keys()].slice(0, MAX_OFFERED), ...names])];
    return {
      columns: names.map((name) => {
        const build = () => buildColumn(name, toLabel(name), samples);
        return counts.has(name) ? getOrCreate(this.columns, name, build) : (this.columns.get(name) ?? build());
      }),
      offered: offered.map((name) => ({ name, label: toLabel(name) })),
    };
  }
}

function buildColumn(name: string, label: string, samples: readonly RowFields[]): Column {
  const values = samples.map((fields) => fields.get(name)?.value ?? null).filter((value) => value !== null);
  const isNumeric = values.length > 0 && values.every((value) => toDigits(value) !== undefined);
  return {
    id: FIELD + name,
    label,
    sortable: true,
    showsMatches: true,
    fitsUpTo: MAX_WIDTH,
    ...(isNumeric && { align: "end" }),
  };
}

/** A number as programs write it into a text. One with leading zeros is an ID. */
const NUMBER_TEXT = /^-?(0|[1-9]\d{0,39})(\.\d{1,40})?$/;

/** The digits of a number, or of a text that holds one, as all fields of a stream entry do. */
function toDigits(value: Decoded): string | undefined {
  if (value instanceof Decimal) return value.digits;
  if (typeof value === "number" || typeof value === "bigint") return String(value);
  return typeof value === "string" && NUMBER_TEXT.test(value) ? value : undefined;
}

/** A text in one line. Line breaks, and spaces at its ends, get a sign, since they are often the bug that is looked for. */
export const markWhitespace = (value: string): string =>
  clip(value, MAX_CELL_LENGTH)
    .replace(/^ +| +$/g, (spaces) => "␣".repeat(spaces.length))
    .replace(/\r?\n/g, "↵");

const formatField = (value: Decoded): string =>
  typeof value === "string" ? markWhitespace(value) : clip(toDigits(value) ?? formatCell(value), MAX_CELL_LENGTH);

export function buildFieldCell(value: Decoded): Extract<Cell, { readonly text: string }> {
  if (value === null) return { text: "null", tone: "muted", sort: "" };
  if (value === "") return { text: '""', tone: "muted", sort: "" };
  const digits = toDigits(value);
  // The webview compares integers of any size by their text.
  const isFraction = digits !== undefined && /[.eE]/.test(digits);
  return { text: formatField(value), ...(isFraction && { sort: Number(digits) }) };
}

/** The cells of one value. A field that it lacks has no cell. */
export function buildFieldCells(fields: RowFields, { columns }: Fields): Record<string, Cell> {
  const cells: Record<string, Cell> = {};
  for (const { id } of columns) {
    const field = fields.get(id.slice(FIELD.length));
    if (field) cells[id] = buildFieldCell(field.value);
  }
  return cells;
}

/** A value in one line. */
export const formatCell = (value: Decoded): string =>
  shown(
    clip(
      (typeof value === "string" ? clip(value, MAX_CELL_LENGTH * 2) : withIsoDates(decodedLine(value, MAX_CELL_LENGTH)))
        .replace(/\s*[\n\t]\s*/g, " ")
        .trim(),
      MAX_CELL_LENGTH,
    ),
  );
