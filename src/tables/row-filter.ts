import type { SearchedItem } from "../core/contract/search";
import { Failure, isFailure } from "../core/failure";
import { checkQueryLength } from "../core/input/query-length";
import { matcher } from "../core/names/matcher";
import { type Text, text } from "../core/text";
import type { Decoded } from "../core/values/decoded";
import { formatValue } from "../core/values/format-value";
import { isNotJsonRow } from "../core/values/not-json";
import { findDecimalMark } from "../core/values/number-format";
import type { PartitionCells, PartitionFilter } from "../decoders/column-scan";
import { listItems } from "../decoders/sparse-rows";
import { findRowShape, type Row, type Table } from "../decoders/table";
import { findFixedText } from "../features/search/cell-text";
import { classifyColumnInput, explainUnknownColumn } from "../features/search/column-input";
import type { Condition, Truth } from "../features/search/condition";
import { checkExpressionLength, parseExpression } from "../features/search/expression";
import { type Field, parseField } from "../features/search/fields";
import { explainFields, type UsedColumn } from "../features/search/remarks";
import { type ColumnPath, listColumnNames, locate } from "./column-names";
import { compileBatchCondition } from "./columns/batch-condition";
import { type BatchFilter, combineBatchFilters, NO } from "./columns/batch-filter";
import { compileBatchText } from "./columns/batch-text";
import { compilePartitionFilter, joinPartitionFilters } from "./partition-filter";
import { explainUnreadCell, type TableBatch } from "./read-batches";
import { toNamedRow } from "./rows";

export interface RowFilter {
  readonly kind: "text" | "condition";
  /** Why input that resembles a condition is searched as text. */
  readonly hint?: Text;
  /** The paths that the filter reads, apart from a search for `text`. */
  readonly paths: readonly ColumnPath[];
  /** The fields of a condition, for `explainAssumptions`. */
  readonly used?: readonly UsedColumn[];
  /** What the user has typed, for `listEncodingGaps`. */
  readonly typed?: readonly string[];
  /** The same fields as they are compiled, for `shareMetKinds`. */
  readonly fields?: readonly Field[];
  /** Text in lower case that every match contains. It is set if the filter searches all columns. */
  readonly text?: string;
  /** True if `test` needs all cells of a row. */
  readonly needsRows?: boolean;
  /** Decides most rows of a batch without `test`. Without it, every row matches. */
  readonly filterBatch?: BatchFilter;
  /** Rules out whole folders and files of a directory. */
  readonly partitions?: PartitionFilter;
  /**
   * Whether a row matches.
   * @param hasGaps True if a missing cell may have a value that could not be read.
   */
  test(row: Row, hasGaps: boolean): Truth | Promise<Truth>;
  /** A hint about the values that a condition has met so far. */
  readonly explain?: () => Text | undefined;
  /** Collects hints. It is called after each batch, with the rows that were looked at. */
  inspect?(batch: TableBatch, rows: Int32Array, signal: AbortSignal): Promise<void>;
}

export const ALL_ROWS: RowFilter = { kind: "text", paths: [], test: () => true };

const NO_BYTES = new Uint8Array();
const NO_FACTS: SearchedItem["facts"] = new Map();

/** Whether input is a condition on the columns of a table, or text to find. */
export function classifyRowInput(input: string, table: Pick<Table, "columns">): Pick<RowFilter, "kind" | "hint"> {
  const names = listColumnNames(table);
  return classifyColumnInput(input, names, (path) => locate(path, names) !== undefined);
}

/**
 * Compiles the input of a search box. Throws a `Failure` for an invalid condition.
 * @param meaning Whether the input is a text or a condition. By default, `classifyRowInput` decides.
 */
export function rowFilter(
  input: string,
  table: Pick<Table, "columns" | "format" | "decimal">,
  meaning?: RowFilter["kind"],
): RowFilter {
  checkQueryLength(input);
  const { kind, hint } = meaning ? { kind: meaning, hint: undefined } : classifyRowInput(input, table);
  if (kind === "text") return textFilter(input, hint);
  const names = listColumnNames(table);
  const filter = conditionFilter(
    table,
    (resolve) => parse(input, resolve),
    (path) => {
      const found = locate(path, names);
      // `status:paid` is first tried as a name.
      if (found || path.includes(":")) return found;
      throw new Failure({ code: "invalid", what: explainUnknownColumn(path, input, names) });
    },
  );
  return { ...filter, typed: [input] };
}

export function textFilter(input: string, hint?: Text): RowFilter {
  const matches = matcher(input);
  if (/^\**$/.test(input.trim())) return { ...ALL_ROWS, hint };
  const fixed = findFixedText(input);
  const test = (row: Row) => listItems(row).some((value) => matches(formatValue(value)));
  return {
    kind: "text",
    hint,
    typed: [input],
    paths: [],
    text: fixed,
    filterBatch: compileBatchText(fixed, matches),
    test,
  };
}

/** Compiles a condition whose fields are columns. It tests the items of `toCellsItem`. */
export function compileColumnCondition(
  compile: (resolve: (path: string) => Field) => Condition,
  findColumn: (path: string) => ColumnPath | undefined,
) {
  const paths = new Map<readonly string[] | undefined, ColumnPath>();
  // Columns go by their index, since Search gives `key`, `value` and `headers` a meaning of their own.
  const columnField = (path: string): Field => {
    const found = findColumn(path);
    if (!found) return parseField("value.absent");
    const field = parseField(`value.c${found.column}${found.rest}`);
    // A path with a `*` has no vector, so `findPath` must not find it.
    paths.set(field.inValue?.path ?? [], found);
    return { ...field, name: path };
  };
  const condition = compile(columnField);
  return { condition, paths: [...paths.values()], findPath: ({ inValue }: Field) => paths.get(inValue?.path) };
}

/** The item of a row of which these cells are known, by the indexes of their columns. */
export const toCellsItem = (cells: PartitionCells, shape: SearchedItem["shape"]): SearchedItem =>
  toRowItem(new Map([...cells].map(([column, cell]) => [`c${column}`, cell])), shape, undefined);

export function conditionFilter(
  table: Pick<Table, "format" | "decimal">,
  compile: (resolve: (path: string) => Field) => Condition,
  findColumn: (path: string) => ColumnPath | undefined,
): RowFilter {
  const shape = findRowShape(table);
  const { condition, paths, findPath } = compileColumnCondition(compile, findColumn);
  const used = new Set(paths.map(({ column }) => column));
  return {
    kind: "condition",
    paths,
    used: condition.fields.map(({ name = "", asNumber }) => ({ name, asNumber })),
    fields: condition.fields,
    explain: () => explainFields(condition.fields),
    filterBatch: compileBatchCondition(condition, findPath, findDecimalMark(shape)),
    partitions: compilePartitionFilter(
      condition,
      (field) => findPath(field)?.column,
      (cells) => toCellsItem(cells, shape),
    ),
    test(row, hasGaps) {
      const cells = new Map<string, Decoded>();
      for (const column of used) if (row[column] !== undefined) cells.set(`c${column}`, row[column]);
      const known = shape || hasGaps ? undefined : condition.holdsFor(cells);
      return (
        known ??
        condition.holds(
          toRowItem(cells, shape, hasGaps && cells.size < used.size ? explainUnreadCell(table) : undefined),
        )
      );
    },
  };
}

function parse(input: string, columnField: (path: string) => Field) {
  // The fix below is only for mistakes in the syntax.
  checkExpressionLength(input);
  try {
    // Tables show instants in UTC.
    return parseExpression(input, "UTC", columnField);
  } catch (error) {
    if (!isFailure(error)) throw error;
    const fix = text(
      "Example: {0}. To find text instead, click “Condition” in the search box.",
      'total > 300 and city = "Oslo"',
    );
    throw new Failure({ code: "invalid", what: error.what, why: error.why, fix });
  }
}

/**
 * Converts rows to the items in which a count reads its fields.
 * @param columns The columns that were read, or undefined for all.
 */
export function compileRowItems(
  table: Pick<Table, "columns" | "format" | "decimal">,
  columns: readonly number[] | undefined,
): (row: Row, hasGaps: boolean) => SearchedItem {
  const names = listColumnNames(table);
  const shape = findRowShape(table);
  const classify = isTextTable(table) ? () => "text" as const : undefined;
  return (row, hasGaps) => {
    const isUnread = hasGaps && (columns?.map((column) => row[column]) ?? row).includes(undefined);
    const named = columns
      ? new Map(columns.flatMap((column) => (row[column] === undefined ? [] : [[names[column] ?? "", row[column]]])))
      : toNamedRow(table, row);
    return toRowItem(named, shape, isUnread ? explainUnreadCell(table) : undefined, classify);
  };
}

/** Whether a table is stored as text, so that its cells are searched as they are written. */
export const isTextTable = ({ format }: Pick<Table, "format">): boolean =>
  format.some((name) => name === "csv" || name.startsWith("json"));

export const toRowItem = (
  cells: Decoded,
  shape: SearchedItem["shape"],
  problem: Text | undefined,
  classify?: SearchedItem["classify"],
): SearchedItem => ({
  isRow: true,
  classify,
  shape,
  key: null,
  value: NO_BYTES,
  headers: [],
  facts: NO_FACTS,
  text: () => undefined,
  decoded: async () => cells,
  // The text of such a line is all there, and a field reports the true cause itself.
  problem: () => (isNotJsonRow(cells) ? undefined : problem),
  decodedHeader: async () => null,
});

/** A filter for the rows that match a filter and a condition. */
export function bothFilters(filter: RowFilter, condition: RowFilter): RowFilter {
  if (condition === ALL_ROWS) return filter;
  if (filter === ALL_ROWS) return condition;
  return {
    ...filter,
    text: filter.text ?? condition.text,
    typed: [...(filter.typed ?? []), ...(condition.typed ?? [])],
    inspect: condition.inspect,
    explain: filter.explain ?? condition.explain,
    needsRows: filter.needsRows || condition.needsRows,
    paths: [...filter.paths, ...condition.paths],
    partitions: joinPartitionFilters(filter.partitions, condition.partitions),
    filterBatch: combineBatchFilters([filter.filterBatch ?? [], condition.filterBatch ?? []].flat(), NO),
    async test(row, hasGaps) {
      const first = await filter.test(row, hasGaps);
      const second = first && (await condition.test(row, hasGaps));
      return second === true ? first : second;
    },
  };
}
