import type { ApiHit, ApiSearch } from "../../api";
import { formatAddress } from "../../core/address";
import { clip } from "../../core/bytes";
import type { Gap } from "../../core/contract/coverage";
import type { SearchQuery } from "../../core/contract/search";
import { coverageOf, gap, IN_PROGRESS, mergeGaps } from "../../core/coverage";
import type { Decoded } from "../../core/decoded";
import { Failure } from "../../core/failure";
import { count, english, render, type Text, text } from "../../core/text";
import { DecodeError } from "../../decoders/budget";
import { TABLE_FORMATS } from "../../decoders/file-kind";
import { findRowShape, type Table } from "../../decoders/table";
import { parseExpression } from "../../features/search/expression";
import { compileQuery } from "../../features/search/filter";
import type { Observer } from "../observer";
import type { Call } from "../operations/call";
import { chooseExport } from "../operations/call";
import { apiCoverage } from "../operations/completeness";
import { type ColumnPath, listColumnNames, locateCounted, parseRowField } from "../tables/column-names";
import { ASK } from "../tables/columns/judge";
import { findRows } from "../tables/find-rows";
import { openTableAtAddress } from "../tables/open-table";
import { bothFilters, conditionFilter, type RowFilter, textFilter, toRowItem, UNREAD_CELL } from "../tables/row-filter";
import { formatValue, toNamedRow } from "../tables/rows";
import { shortenPath, toLocalPath } from "./addresses";

/** Max characters of `found`; `row` has the whole row. */
const MAX_FOUND = 200;

const MAX_CHECKED_NAMES = 100;

/** Whether a name is that of a data file, or of a part or partition as Spark and Hive write them. */
const isDataName = (name: string): boolean =>
  /^part-|^\d+_\d+|=/.test(name) ||
  TABLE_FORMATS.some(({ endings }) => endings.some((ending) => `${name.toLowerCase()}.`.includes(`.${ending}.`)));

/** The table and the gaps so far of each observer's unfinished search, since the next page usually continues it. */
const paused = new WeakMap<Observer, { readonly key: string; readonly table: Table; readonly gaps: readonly Gap[] }>();

/** Finds every matching row of a data file or directory. Undefined if the address is no table. */
export async function searchRows<Link>(
  { observer, address, signal, frontEnd }: Call<Link>,
  query: SearchQuery,
  limit: number,
  cursor: string | undefined,
): Promise<ApiSearch<Link> | undefined> {
  // Other cursors belong to the search of something that is no table.
  const [, position] = /^row (\d+)$/.exec(cursor ?? "row 0") ?? [];
  if (position === undefined) return undefined;
  const toKey = (row: number) => `${formatAddress(address)} ${row}`;
  let searched = Number(position);
  const earlier = paused.get(observer)?.key === toKey(searched) ? paused.get(observer) : undefined;
  const rules = observer.profiles.rulesFor(address.profile);
  const table =
    earlier?.table ??
    (await openTableAtAddress(address, observer, signal, rules).then(
      (opened) => opened.table,
      (error: unknown) => {
        if (!(error instanceof DecodeError)) throw error;
        if (cursor !== undefined) throw new Failure({ code: "invalid", what: error.why });
        return undefined;
      },
    ));
  if (!table) return undefined;
  // Prose with commas can pass for CSV, and is better searched as written.
  const isTextOnly = !query.expression?.trim() && !query.where?.length;
  if (isTextOnly && cursor === undefined && table.format.includes("csv")) {
    const { nodes } = await observer.children(address, { limit: MAX_CHECKED_NAMES }, signal);
    if (!nodes.some(({ label }) => isDataName(label))) return undefined;
  }
  const { filter, explainAbsentFields } = compileRowQuery(table, query);
  const uri = frontEnd.toLink(address);
  const hits: ApiHit<Link>[] = [];
  let gaps = earlier?.gaps ?? [];
  let unfinished: readonly Gap[] = [];
  let total: number | undefined;
  const formatCell = (cell: Decoded | undefined) => cell;
  for await (const step of findRows(table, { filter, limit, from: searched, formatCell }, signal)) {
    for (const { index, cells } of step.rows) {
      const named = toNamedRow(table, cells);
      const plain = Object.fromEntries([...named].map(([name, cell]) => [name, chooseExport(frontEnd)(cell)]));
      hits.push({ uri, found: clip(formatValue(named, MAX_FOUND * 2), MAX_FOUND), row: { index, cells: plain } });
    }
    ({ searched, total } = step);
    const undecided = step.undecided ? [gap(step.undecided.why, { count: step.undecided.rows, unit: "rows" })] : [];
    // The next page reports the gaps of an unfinished batch again.
    gaps = mergeGaps([...gaps, ...(step.isConsumed ? step.gaps : []), ...undecided]);
    if (step.state === "paused") unfinished = [IN_PROGRESS, ...(step.isConsumed ? [] : step.gaps)];
    frontEnd.onProgress?.(render(text("Rows read: {0}", count(searched)), english()));
  }
  if (unfinished.length) paused.set(observer, { key: toKey(searched), table, gaps });
  else paused.delete(observer);
  const hint = cursor === undefined && explainAbsentFields?.(hits.length > 0);
  const of = total === undefined ? {} : { of: total };
  return {
    hits,
    searched: [{ what: shortenPath(toLocalPath(address)), from: 0, to: searched, ...of }],
    ...apiCoverage({ ...coverageOf(searched, ...gaps, ...unfinished), ...of }),
    ...(hint && { hint: render(hint, english()) }),
    ...(unfinished.length > 0 && { cursor: `row ${searched}` }),
  };
}

interface RowQuery {
  readonly filter: RowFilter;
  readonly explainAbsentFields?: (hasHits: boolean) => Text | undefined;
}

/** Decides by column where it can, and otherwise row by row, as a count does. */
function compileRowQuery(table: Table, query: SearchQuery): RowQuery {
  const { expression = "", where = [], timeZone } = query;
  const names = listColumnNames(table);
  const located: (ColumnPath | undefined)[] = [];
  const findColumn = (path: string) => {
    located.push(locateCounted(path, names));
    return located.at(-1);
  };
  const condition = expression.trim()
    ? conditionFilter(table, (resolve) => parseExpression(expression, timeZone, resolve), findColumn)
    : undefined;
  const byColumn = located.every((path) => path?.rest === "") ? condition : undefined;
  if (byColumn && !query.text && !where.length) return { filter: byColumn };
  // The filter of the table editor searches whole pages as bytes. It ignores case, and takes * and ? as wildcards.
  const wanted = query.text?.trim();
  if (wanted && !query.matchCase && !/[*?]/.test(wanted) && !where.length && byColumn === condition) {
    const inCells = textFilter(wanted);
    return { filter: byColumn ? bothFilters(inCells, byColumn) : inCells };
  }
  for (const { field } of where) findColumn(field);
  // A column that is unknown now may come with a later row or file.
  const needsRows = Boolean(query.text) || located.includes(undefined);
  const columns = needsRows ? [] : [...new Set(located.flatMap((path) => path?.column ?? []))];
  const { matches, explainAbsentFields } = compileQuery(query, [], (path) => parseRowField(path, names)).filter;
  const shape = findRowShape(table);
  const byRow: RowFilter = {
    kind: "condition",
    columns,
    needsRows,
    judge: (_batch, verdicts) => verdicts.fill(ASK),
    async test(row, hasGaps) {
      const isUnread = hasGaps && (needsRows ? row : columns.map((column) => row[column])).includes(undefined);
      const match = await matches(toRowItem(toNamedRow(table, row), shape, isUnread ? UNREAD_CELL : undefined));
      return typeof match === "string" || (match ?? false);
    },
  };
  return { filter: byColumn ? bothFilters(byColumn, byRow) : byRow, explainAbsentFields };
}
