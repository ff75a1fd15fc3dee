import type { SearchQuery } from "../core/contract/search";
import type { Table } from "../decoders/table";
import type { CountQuery } from "../features/count/counter";
import { listColumnNames, locateCounted } from "./column-names";
import { isJson, readBatches } from "./read-batches";
import { compileFieldFilter } from "./row-query";

/** Reading ahead ends when it has exceeded both. */
interface Effort {
  readonly rows: number;
  readonly ms: number;
}

const FOR_SPEED: Effort = { rows: 10_000, ms: 1_000 };
/** For a column without which the request fails. */
const FOR_NAMES: Effort = { rows: 100_000, ms: 5_000 };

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
  await readUntil(table, areKnown, FOR_SPEED, signal);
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
  const areKnown = () => names.every((name) => table.columns.some((column) => column.name === name));
  return isJson(table) ? readUntil(table, areKnown, FOR_NAMES, signal) : undefined;
}

async function readUntil(table: Table, areKnown: () => boolean, effort: Effort, signal: AbortSignal) {
  if (areKnown()) return undefined;
  const endsAt = performance.now() + effort.ms;
  let checked = table.columns.length;
  for await (const { first, count } of readBatches(table, { first: 0, columns: [], isTransient: true }, signal)) {
    if (first > effort.rows && performance.now() > endsAt) return first + count;
    if (table.columns.length === checked) continue;
    if (areKnown()) break;
    checked = table.columns.length;
  }
  return undefined;
}
