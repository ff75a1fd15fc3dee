import type { SearchQuery } from "../core/contract/search";
import type { Table } from "../decoders/table";
import type { CountQuery } from "../features/count/counter";
import { listColumnNames, locateCounted } from "./column-names";
import { isJson, readBatches } from "./read-batches";
import { compileFieldFilter } from "./row-query";

/** Reading ahead ends when it has exceeded both. */
const MIN_ROWS = 10_000;
const MAX_MS = 1_000;
/** For a column without which the request fails. */
const MAX_NAMED_MS = 10_000;

/**
 * Reads ahead in JSON lines until each field of a query is a column. The first rows often lack a rare field such as
 * `error`, and a query with an unknown field has to parse every row.
 */
export async function findLateColumns(
  table: Table,
  query: SearchQuery & Partial<CountQuery>,
  signal: AbortSignal,
): Promise<void> {
  if (!table.format.includes("jsonl")) return;
  const paths = [query.by ?? [], query.measure ?? []].flat();
  compileFieldFilter(table, query, (path) => void paths.push(path));
  // The whole row is no column, and `status:paid` is only tried as a name.
  if (paths.some((path) => /^(?:value|\$)$|:/.test(path.trim()))) return;
  const areKnown = () => paths.every((path) => locateCounted(path, listColumnNames(table)));
  await readUntil(table, areKnown, MAX_MS, signal);
}

/**
 * Reads ahead in JSON until each name is a column.
 * @returns The number of rows that were read, if it gave up before the end.
 */
export async function findNamedColumns(
  table: Table,
  names: readonly string[],
  signal: AbortSignal,
): Promise<number | undefined> {
  const areKnown = () => new Set(names).isSubsetOf(new Set(table.columns.map(({ name }) => name)));
  return isJson(table) ? readUntil(table, areKnown, MAX_NAMED_MS, signal) : undefined;
}

async function readUntil(table: Table, areKnown: () => boolean, maxMs: number, signal: AbortSignal) {
  if (areKnown()) return undefined;
  const endsAt = performance.now() + maxMs;
  let checked = table.columns.length;
  for await (const { first, count } of readBatches(table, { first: 0, columns: [], isTransient: true }, signal)) {
    if (first > MIN_ROWS && performance.now() > endsAt) return first + count;
    if (table.columns.length === checked) continue;
    if (areKnown()) break;
    checked = table.columns.length;
  }
  return undefined;
}
