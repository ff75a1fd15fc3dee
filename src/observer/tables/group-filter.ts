import type { Decoded } from "../../core/decoded";
import { findRowShape, type Table } from "../../decoders/table";
import type { Row } from "../../decoders/tables/blocks";
import { readValues } from "../../features/count/counter";
import { GroupKey, identifyGroup } from "../../features/count/group-key";
import { listColumnNames, locateCounted, parseRowField } from "./column-names";
import { ASK, CellJudge, combineJudges, type Judge, NO, OPEN, replaceOpen, YES } from "./columns/judge";
import { explainUnreadCell, getVector, mayHaveUnreadCells, readSparseRow } from "./read-batches";
import { bothFilters, type RowFilter, toRowItem } from "./row-filter";
import { toNamedRow } from "./rows";

/**
 * Narrows a filter to the rows of one group of a count.
 * @param by the counted fields
 * @param id from `identifyGroup`
 */
export function narrowToRowGroup(
  filter: RowFilter,
  table: Pick<Table, "columns" | "format">,
  by: readonly string[],
  id: string,
): RowFilter {
  const names = listColumnNames(table);
  const counted = by
    .map((path) => locateCounted(path, names))
    .flatMap((found) => (found?.rest === "" ? found.column : []));
  if (counted.length < by.length) return bothFilters(filter, compilePathFilter(table, by, id));
  const columns = [...new Set(counted)];
  const key = new GroupKey();
  const test = (row: Row, hasGaps: boolean) => {
    if (hasGaps && columns.some((column) => row[column] === undefined)) return { why: explainUnreadCell(table) };
    const values = counted.map((column) => row[column] ?? null);
    return identifyGroup(values, key) === id;
  };
  const compileJudge = (column: number, wanted: string | undefined): Judge => {
    const isEqual = (cell: Decoded) => (identifyGroup([cell], key) === wanted ? YES : NO);
    const complete = new CellJudge((cell) => isEqual(cell ?? null));
    const partial = new CellJudge((cell) => (cell === undefined ? ASK : isEqual(cell)));
    return (batch, verdicts) =>
      (batch.gaps.length > 0 || batch.isIntact ? partial : complete).judge(getVector(batch, column), verdicts);
  };
  // The id hides the values of several columns. The first row of the group tells them.
  let byColumn = by.length === 1 && columns[0] !== undefined ? compileJudge(columns[0], id) : undefined;
  const judge: Judge = (batch, verdicts) => {
    for (let at = verdicts.indexOf(OPEN); !byColumn && at >= 0; at = verdicts.indexOf(OPEN, at + 1)) {
      const row = readSparseRow(batch, at);
      const truth = test(row, mayHaveUnreadCells(batch, at));
      verdicts[at] = truth === true ? YES : truth ? ASK : NO;
      if (truth !== true) continue;
      const judges = columns.map((column) => compileJudge(column, identifyGroup([row[column] ?? null], key)));
      byColumn = combineJudges(judges, NO);
    }
    byColumn?.(batch, verdicts);
  };
  return bothFilters(filter, { kind: "condition", columns, judge, test });
}

/** The rows of a group whose fields are not all whole columns. It reads them as the count does. */
function compilePathFilter(table: Pick<Table, "columns" | "format">, by: readonly string[], id: string): RowFilter {
  const fields = by.map((path) => parseRowField(path, listColumnNames(table)));
  const key = new GroupKey();
  return {
    kind: "condition",
    columns: [],
    needsRows: true,
    judge: (_, verdicts) => replaceOpen(verdicts, ASK),
    async test(row, hasGaps) {
      const problem = hasGaps && row.includes(undefined) ? explainUnreadCell(table) : undefined;
      const item = toRowItem(toNamedRow(table, row), findRowShape(table), problem);
      const values = await readValues(fields, item);
      return Array.isArray(values) ? identifyGroup(values, key) === id : values;
    },
  };
}
