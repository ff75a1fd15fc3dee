import type { SearchFilter, SearchQuery } from "../core/contract/search";
import { usesShortcuts } from "../core/shortcuts";
import type { Text } from "../core/text";
import { mayBeValueName } from "../decoders/struct-paths";
import type { Table } from "../decoders/table";
import { compileCellFinder } from "../features/search/cell-text";
import { compileQuery } from "../features/search/filter";
import { compilePrintedFinder } from "../features/search/forms/printed-value";
import { shareMetKinds } from "../features/search/remarks";
import { type ColumnPath, listColumnNames, locateCounted, parseRowField } from "./column-names";
import { ASK, replaceOpen, YES } from "./columns/batch-filter";
import { compileBatchText } from "./columns/batch-text";
import { preferLeaves } from "./leaf-filter";
import { ALL_ROWS, bothFilters, compileRowItems, conditionFilter, isTextTable, type RowFilter } from "./row-filter";

export interface RowQuery {
  readonly filter: RowFilter;
  readonly explainAbsentFields?: (hasHits: boolean) => Text | undefined;
}

/** The conditions of a search as a filter of rows. It decides by column where it can, and otherwise row by row. */
export function compileRowQuery(table: Table, query: SearchQuery): RowQuery {
  const names = listColumnNames(table);
  const located: (ColumnPath | undefined)[] = [];
  const condition = compileFieldFilter(table, query, (path) => {
    located.push(locateCounted(path, names));
    return located.at(-1);
  });
  const isFlat = located.every((path) => path?.rest === "");
  const text = compileTextFilter(table, query);
  // A column that is unknown now may come with a later row or file.
  const needsRows = !text || query.key !== undefined || located.includes(undefined) || !usesShortcuts();
  if (!needsRows && (isFlat || !condition))
    return { filter: bothFilters(text, condition ?? ALL_ROWS), explainAbsentFields: condition?.explain };
  const own = needsRows ? query : { ...query, text: undefined };
  const compiled = compileQuery(own, [], (path) => parseRowField(path, names));
  const { matches, explainAbsentFields } = compiled.filter;
  shareMetKinds(compiled.fields, condition?.fields);
  if (!needsRows && condition) {
    const test = toRowTest(
      table,
      matches,
      condition.paths.map(({ column }) => column),
    );
    const isAnyAbsent = () => explainAbsentFields?.(false) !== undefined;
    return {
      filter: bothFilters(text, preferLeaves(table, condition, test, isAnyAbsent)),
      explainAbsentFields: (hasHits) => explainAbsentFields?.(hasHits) ?? condition.explain?.(),
    };
  }
  const byRow: RowFilter = {
    kind: "condition",
    paths: [],
    needsRows,
    filterBatch: (_batch, verdicts) => replaceOpen(verdicts, ASK),
    test: toRowTest(table, matches),
  };
  return { filter: bothFilters((isFlat && usesShortcuts() && condition) || ALL_ROWS, byRow), explainAbsentFields };
}

/** The expression and the field conditions of a query. Undefined if it has none. */
export function compileFieldFilter(
  table: Table,
  query: SearchQuery,
  findColumn: (path: string) => ColumnPath | undefined,
): RowFilter | undefined {
  if (!query.expression?.trim() && !query.where?.length) return undefined;
  const { expression, where, matchCase, timeZone } = query;
  const onFields = { expression, where, matchCase, timeZone };
  return conditionFilter(table, (resolve) => compileQuery(onFields, [], resolve).condition, findColumn);
}

/**
 * The text of a query, in all its stored forms. It tests only the rows with a cell that may have it.
 * Undefined if the bytes of the cells cannot tell that.
 */
export function compileTextFilter(table: Table, { text, matchCase = false }: SearchQuery): RowFilter | undefined {
  if (!text) return ALL_ROWS;
  const wanted = text.trim() || text;
  const fixed = wanted.toLowerCase();
  const inCell = compileCellFinder(wanted, matchCase);
  if (!inCell) return undefined;
  const printed = isTextTable(table) ? undefined : compilePrintedFinder(wanted);
  if (printed && (!printed.range || listColumnNames(table).some(mayBeValueName))) return undefined;
  const filterBatch = compileBatchText(fixed, inCell.mayMatch, inCell.finders, printed);
  return {
    kind: "text",
    paths: [],
    // A scan skips the columns that cannot show a letter, but `1.2e+03` also stands for an integer.
    text: printed ? fixed.replace(/[^\d\-+.: ].*/s, "") : fixed,
    filterBatch(batch, verdicts) {
      const found = verdicts.slice();
      filterBatch(batch, found);
      for (let at = 0; at < found.length; at++) verdicts[at] ||= found[at] === YES ? ASK : (found[at] as number);
    },
    test: toRowTest(table, compileQuery({ text, matchCase }, []).filter.matches),
  };
}

/** @param columns those that were read; absent: all */
function toRowTest(table: Table, matches: SearchFilter["matches"], columns?: readonly number[]): RowFilter["test"] {
  const toItem = compileRowItems(table, columns);
  return async (row, hasGaps) => {
    const match = await matches(toItem(row, hasGaps));
    return typeof match === "string" || (match ?? false);
  };
}
