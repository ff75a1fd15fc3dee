// `count` and `search` with the option `engine: "spark"`.

import type { ApiCount, ApiSearch } from "../../api";
import { shownPath } from "../../core/address";
import type { Gap } from "../../core/contract/coverage";
import { coverageOf, gap, IN_PROGRESS } from "../../core/coverage";
import { Failure } from "../../core/failure";
import { checkQueryLength } from "../../core/input/query-length";
import { count, text } from "../../core/text";
import { DecodeError } from "../../decoders/budget";
import { explainWildcards } from "../../features/search/wildcards";
import type { SparkFilter } from "../../tables/spark/question";
import { openQueriedTable } from "../search/queried-table";
import * as spark from "../tables/spark";
import { type Call, chooseExport } from "./call";
import { addHints, apiCoverage } from "./completeness";
import { InvalidOption } from "./input";
import { parseFormat } from "./parse-format";
import type { CountInput, QueryInput, SearchInput } from "./query-input";
import { exportRow } from "./search-rows";

/** The most rows or groups of one query. Spark's driver holds them all in its memory. */
const MAX_RESULTS = 100_000;
const AT_LIMIT = gap(
  text("Spark returns at most {0} rows or groups for a query. Add a condition.", count(MAX_RESULTS)),
);
/** The `index` of a row whose place in the table is not known. */
const UNKNOWN_INDEX = -1;

export async function countOnSpark(call: Call, input: CountInput): Promise<ApiCount> {
  const { by, measure, minCount, limit } = input;
  const { place, filter, run } = await prepare(call, input);
  const question = { filter, by, measure, minCount, limit: Math.min(limit, MAX_RESULTS) };
  const { groups, matching, total, distinct, gaps, hint } = await spark.countOnSpark(place, question, run);
  const isCut = limit > MAX_RESULTS && matching > MAX_RESULTS;
  const result = {
    groups: groups.map((group) => ({ ...group, values: group.values.map(chooseExport(call.frontEnd)) })),
    total,
    distinct,
    ...describe(call, total, [...gaps, ...(isCut ? [AT_LIMIT] : [])]),
  };
  return addHints(call.render, result, hint, total === 0 && explainWildcards(input));
}

export async function searchOnSpark<Link>(call: Call<Link>, input: SearchInput): Promise<ApiSearch<Link>> {
  const [, digits] = /^spark (\d{1,5})$/.exec(input.cursor ?? "spark 0") ?? [];
  if (digits === undefined) throw new InvalidOption("cursor must be that of a search on Spark");
  const { place, filter, run } = await prepare(call, input);
  const offset = Number(digits);
  const question = { filter, offset, limit: Math.min(input.limit, MAX_RESULTS - offset) };
  const { rows, hasMore, gaps, hint } = await spark.findRowsOnSpark(place, question, run, false);
  const end = offset + rows.length;
  const result = {
    hits: rows.map((row) => exportRow(call, row, UNKNOWN_INDEX, input.values)),
    searched: [{ what: shownPath(call.address.path), from: 0, to: end }],
    ...describe(call, end, [...gaps, ...(hasMore ? [end < MAX_RESULTS ? IN_PROGRESS : AT_LIMIT] : [])]),
    ...(hasMore && end < MAX_RESULTS && { cursor: `spark ${end}` }),
  };
  return addHints(call.render, result, hint, end === 0 && explainWildcards(input));
}

/** Spark does not say how many rows it has read, so the coverage counts the matches. */
const describe = ({ render }: Call, matches: number, gaps: readonly Gap[]) =>
  ({ ...apiCoverage({ ...coverageOf(matches, ...gaps), isNarrowed: true }, render), engine: "spark" }) as const;

async function prepare(call: Call, input: QueryInput & Pick<SearchInput, "query" | "order">) {
  const { observer, address, paths, signal, frontEnd, render } = call;
  if (frontEnd.isAgent || call.mask)
    throw new Failure({ code: "forbidden", what: text("Agents cannot start a job on Spark.") });
  const other = (["key", "from", "to", "query", "order"] as const).find((option) => input[option] !== undefined);
  if (other) throw new InvalidOption(`${other} does not apply to the rows of a table on Spark`);
  const { text: words, matchCase, where, expression, timeZone } = input;
  checkQueryLength(words, expression);
  if (!address.connection || !(await observer.spark(address, signal))) throw spark.explainNoTable();
  const conditions = { text: words, matchCase, where, expression, timeZone };
  const query = { conditions, source: { paths }, chain: parseFormat(call, input.as), isTable: true };
  const table = openQueriedTable(observer, address, query, signal, undefined).then(
    (opened) => opened.table,
    (error: unknown) => Promise.reject(error instanceof DecodeError ? spark.explainUnopened(error.why) : error),
  );
  // It is awaited only after the first call to Spark, which may fail too.
  table.catch(() => {});
  const place: spark.SparkPlace = { sessions: observer, address, table, hasPattern: paths !== undefined };
  const filter: SparkFilter = { conditions: [conditions] };
  const run: spark.SparkRun = { signal, onProgress: (line) => frontEnd.onProgress?.(render(line)) };
  return { place, filter, run };
}
