// Asks Spark about a table of a cluster, for the table editor and for programs. Only a user's request may lead here.

import { combineSignals } from "../../core/activity";
import type { Address } from "../../core/address";
import type { SparkProgress, SparkSource } from "../../core/contract/spark";
import { Failure, orUnknown } from "../../core/failure";
import { count, type Text, text } from "../../core/text";
import { openTable } from "../../decoders/open-table";
import type { Table, TableFiles } from "../../decoders/table";
import type { GroupList } from "../../features/count/groups";
import { joinHints } from "../../features/search/remarks";
import { clusterFolder } from "../../systems/kit/cluster-files";
import { listColumnNames, locateCounted } from "../../tables/column-names";
import { joinPartitionFilters, narrowTable } from "../../tables/partition-filter";
import { compileFieldFilter } from "../../tables/row-query";
import type { ListedTable } from "../../tables/spark/layout";
import { formatPySpark } from "../../tables/spark/pyspark";
import {
  type CountQuestion,
  listLateNames,
  type RowsQuestion,
  type SparkAnswer,
  type SparkFilter,
  type SparkQuestion,
} from "../../tables/spark/question";
import { openSparkTable, SESSION_SETTINGS, type SparkRows, type SparkTable } from "../../tables/spark/spark-table";
import type { Sessions } from "../sessions";

/** A table at its address. */
export interface SparkPlace {
  readonly sessions: Sessions;
  readonly address: Address;
  /** It may still be opening. */
  readonly table: Table | Promise<Table>;
  /** True if it has only the files that a pattern selects. */
  readonly hasPattern?: boolean;
}

export interface SparkRun {
  readonly signal: AbortSignal;
  /** Receives a line such as "Spark: 3 of 20 tasks done", and that share if it is known. */
  readonly onProgress?: (line: Text, share?: number) => void;
}

/** The files that are listed for a copied query. Their folders show how the partitions are written. */
const MAX_COPIED_FILES = 1_000;

export function countOnSpark(
  place: SparkPlace,
  question: CountQuestion,
  run: SparkRun,
): Promise<SparkAnswer & GroupList> {
  // Without fields, there is one group even if nothing matches.
  const only = question.by.length === 0 ? [{ values: [], count: 0 }] : [];
  const groups = question.minCount > 0 ? [] : only;
  const empty = { groups, matching: groups.length, total: 0, distinct: only.length, gaps: [] };
  return ask<SparkAnswer & GroupList>(place, question, run, empty, (table) => table.count(question));
}

/** @param countsMatches See `SparkTable.findRows`. */
export function findRowsOnSpark(
  place: SparkPlace,
  question: RowsQuestion,
  run: SparkRun,
  countsMatches: boolean,
): Promise<SparkRows> {
  return ask<SparkRows>(place, question, run, { rows: [], hasMore: false, matched: 0, gaps: [] }, (table) =>
    table.findRows(question, countsMatches),
  );
}

/** The question as a PySpark program. It needs no Spark server. */
export async function formatSparkProgram(
  place: SparkPlace,
  question: SparkQuestion,
  signal: AbortSignal,
): Promise<string> {
  const source = await requireSource(place, signal);
  const [listed, fileSystem] = await Promise.all([
    listTable(place, undefined, signal, MAX_COPIED_FILES),
    source.readFileSystem(signal),
  ]);
  return formatPySpark(question, { ...listed, isSelection: false }, fileSystem ?? "");
}

/** @param empty The answer if no file can have a match, which needs no job. */
async function ask<Answer extends SparkAnswer>(
  place: SparkPlace,
  question: SparkQuestion,
  { signal, onProgress }: SparkRun,
  empty: Answer,
  answer: (table: SparkTable) => Promise<Answer>,
): Promise<Answer> {
  // Ends the calls that are still under way when one has failed.
  const ended = new AbortController();
  const inner = combineSignals(signal, ended.signal);
  const source = await requireSource(place, inner);
  onProgress?.(text("Spark: comparing the table's files"));
  const opening = source.open(SESSION_SETTINGS, inner);
  try {
    const [session, listed] = await Promise.all([opening, listTable(place, question.filter, inner)]);
    if (listed.files.every(({ size }) => size === 0)) return { ...empty, gaps: listed.gaps };
    const [files] = clusterFolder(place.address, place.sessions);
    const lateNames = listLateNames(question, listed.table);
    const table = await openSparkTable({
      session,
      listed,
      lateNames,
      signal: inner,
      openFile: async (path, stop) =>
        openTable(await files.open(path, listed.files.find((file) => file.path === path)?.size ?? 0, stop), path, stop),
      readFileSystem: () => source.readFileSystem(inner).catch(orUnknown),
      onProgress:
        onProgress && ((progress) => onProgress(describeProgress(progress), progress.done / (progress.tasks || 1))),
    });
    onProgress?.(text("Spark: running the query"));
    const found = await answer(table);
    const unseen = lateNames.map((name) => text("The first rows of the table have no field “{0}”.", name));
    return { ...found, hint: joinHints([found.hint, ...unseen]) };
  } finally {
    ended.abort();
    await opening.then(
      (session) => session.close(),
      () => {},
    );
  }
}

const describeProgress = ({ done, tasks }: SparkProgress): Text =>
  text("Spark: {0} of {1} tasks done", count(done), count(tasks));

async function requireSource({ sessions, address }: SparkPlace, signal: AbortSignal): Promise<SparkSource> {
  const source = await sessions.spark(address, signal);
  if (!source) throw explainNoTable();
  return source;
}

export const explainNoTable = (): Failure =>
  new Failure({ code: "unsupported", what: text("Spark runs only queries on a data file or directory in HDFS.") });

export const explainUnopened = (why: Text): Failure =>
  new Failure({ code: "unsupported", what: text("A query on Spark needs a table that also opens here."), why });

/** Lists the table's files, apart from the partitions that the filter rules out. */
async function listTable(
  place: SparkPlace,
  filter: SparkFilter | undefined,
  signal: AbortSignal,
  limit?: number,
): Promise<ListedTable> {
  const { sessions, address, hasPattern = false } = place;
  const table = await place.table;
  const [, path] = clusterFolder(address, sessions);
  const names = listColumnNames(table);
  const partitions = filter?.conditions.map(
    (query) => compileFieldFilter(table, query, (field) => locateCounted(field, names))?.partitions,
  );
  // The readers of Delta Lake and Iceberg choose their files themselves.
  const isLake = (await table.listFiles?.(signal, 0))?.lake !== undefined;
  const narrowed = isLake ? table : narrowTable(table, partitions?.reduce(joinPartitionFilters, undefined));
  const listed = (await narrowed.listFiles?.(signal, limit)) ?? (await listSingleFile(place, path, signal));
  return { ...listed, table, path, isSelection: listed.isSelection || hasPattern };
}

async function listSingleFile(
  { sessions, address }: SparkPlace,
  path: string,
  signal: AbortSignal,
): Promise<TableFiles> {
  const { size = 0, modified } = (await sessions.find(address, signal)) ?? {};
  return { files: [{ path, size, modified, keys: new Map() }], isSelection: true, gaps: [] };
}
