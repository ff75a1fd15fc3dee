// Asks one question of our own engine and of Spark, and writes both answers in one form.

import type { Address } from "../../src/core/address";
import type { Gap } from "../../src/core/contract/coverage";
import type { Decoded } from "../../src/core/values/decoded";
import { decodedLine } from "../../src/core/values/decoded-json";
import type { Table } from "../../src/decoders/table";
import { parseAmount } from "../../src/features/count/amount";
import { Counter } from "../../src/features/count/counter";
import { identifyGroup } from "../../src/features/count/group-key";
import type { GroupList } from "../../src/features/count/groups";
import type { Observer } from "../../src/observer/observer";
import { openTableAtAddress } from "../../src/observer/tables/open-table";
import { countOnSpark, findRowsOnSpark, type SparkPlace } from "../../src/observer/tables/spark";
import { listColumnNames } from "../../src/tables/column-names";
import { countRows } from "../../src/tables/count/count-rows";
import { findRows } from "../../src/tables/find-rows";
import { readBatches } from "../../src/tables/read-batches";
import { textFilter } from "../../src/tables/row-filter";
import { compileRowQuery } from "../../src/tables/row-query";
import { toNamedRow } from "../../src/tables/rows";
import type { CountQuestion, RowsQuestion, SparkQuestion } from "../../src/tables/spark/question";

const { signal } = new AbortController();

export interface Answer {
  /** Rows in their order, or groups in any. */
  readonly lines: readonly string[];
  readonly totals?: readonly number[];
  /** The rows that could not be decided, and whether anything else is missing. */
  readonly undecided: number;
  readonly isPartial: boolean;
}

/** Opens a table. `isRead` also finds the columns that only its later files have. */
export async function openPlace(
  observer: Observer,
  address: Address,
  isRead = false,
): Promise<SparkPlace & { readonly table: Table }> {
  const { table } = await openTableAtAddress(address, observer, signal, {});
  if (isRead) for await (const _ of readBatches(table, { first: 0, columns: [] }, signal));
  return { sessions: observer, address, table };
}

const describeGaps = (gaps: readonly Gap[]) => ({
  undecided: gaps.reduce((sum, { amount }) => sum + (amount?.unit === "rows" ? amount.count : 0), 0),
  isPartial: gaps.length > 0,
});

/** A column that a file lacks is null on Spark. */
const formatRow = (row: ReadonlyMap<string, Decoded>) =>
  decodedLine(new Map([...row].filter(([, value]) => value !== null).sort(([one], [other]) => (one < other ? -1 : 1))));

/** The zeros at the end of a figure may differ. */
export const byValue = (figure: string | undefined | null) =>
  figure ? (parseAmount(figure)?.normalized() ?? figure) : "";

const describeGroups = ({ groups, total, distinct, matching }: GroupList, gaps: readonly Gap[]): Answer => ({
  lines: groups
    .map(({ values, count, sum, min, max }) =>
      [
        count,
        ...[sum, min, max].map(byValue),
        identifyGroup(values),
        decodedLine(values.map((value) => (typeof value === "string" ? value : ""))),
      ].join(" "),
    )
    .sort(),
  totals: [total, distinct, matching],
  ...describeGaps(gaps),
});

export async function askSpark(place: SparkPlace, question: SparkQuestion): Promise<Answer> {
  if ("by" in question) {
    const list = await countOnSpark(place, question, { signal });
    return describeGroups(list, list.gaps);
  }
  const { rows, matched = -1, gaps } = await findRowsOnSpark(place, question, { signal }, true);
  return { lines: rows.map(formatRow), totals: [matched], ...describeGaps(gaps) };
}

export const askHere = (table: Table, question: SparkQuestion): Promise<Answer> =>
  "by" in question ? countHere(table, question) : findHere(table, question);

async function countHere(table: Table, { filter, by, measure, minCount, limit }: CountQuestion): Promise<Answer> {
  const counter = new Counter({ by, measure }, filter.conditions[0] ?? {});
  if (by.length === 0) counter.groups.add([], 0);
  const { gaps } = await countRows(table, counter, signal, {
    filter: filter.cellPattern ? textFilter(filter.cellPattern) : undefined,
  });
  const list = await counter.groups.list(minCount, limit, signal);
  return describeGroups(list, [...gaps, ...list.gaps]);
}

async function findHere(table: Table, { filter, sort, offset, limit }: RowsQuestion): Promise<Answer> {
  const query = {
    filter: filter.cellPattern
      ? textFilter(filter.cellPattern)
      : compileRowQuery(table, filter.conditions[0] ?? {}).filter,
    limit: 1_000_000,
    formatCell: (cell: Decoded | undefined) => decodedLine(cell ?? null),
    sort: sort && { column: listColumnNames(table).indexOf(sort.column), descending: sort.descending },
  };
  const indexes: number[] = [];
  let undecided = 0;
  for await (const step of findRows(table, query, signal)) {
    indexes.push(...step.rows.map(({ index }) => index));
    undecided += step.undecided?.rows ?? 0;
  }
  const { rows } = await table.rows(0, 1_000_000, signal);
  const lines = indexes.slice(offset, offset + limit).map((index) => formatRow(toNamedRow(table, rows[index] ?? [])));
  return { lines, totals: [indexes.length], undecided, isPartial: undecided > 0 };
}
