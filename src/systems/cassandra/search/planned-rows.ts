// Reads the rows of a plan: first the partitions that it names, and then the others, if they may match. Those are found
// by a scan of the partition keys if that rules out most of them, and otherwise by a scan of the table.
import { orUnsupported } from "../client/failures";
import type { Cell, Rows } from "../client/frames";
import type { Columns } from "../client/schema";
import { BULK_ROWS, quoted, type ReadLimits, type Relation, select } from "../client/select";
import { listColumns } from "../documents/document";
import type { RowSet } from "../tree/target";
import type { View } from "../tree/view";
import { identifyKey, type PartitionKey, type ReadPlan } from "./plan";

export interface RowPage extends Pick<Rows, "rows" | "bytes"> {
  readonly way: "lookup" | "keyScan" | "tableScan";
  /** See `Coverage.isNarrowed`. */
  readonly isNarrowed?: boolean;
  /** Absent at the end. */
  readonly next?: ReadRowPage;
}

/** It can be called again after a rejection. */
export type ReadRowPage = (signal: AbortSignal) => Promise<RowPage>;

/** A request for each partition is slower than a scan if more than this many of the first keys match, and this share. */
const MANY_MATCHES = { count: 50, share: 0.05 };

/** @param columns those to select, which include the primary key */
export function readPlannedRows(
  { client }: View,
  { keyspace, table, partition }: RowSet,
  columns: Columns,
  { keys, isExhaustive, admits, slice, order }: ReadPlan,
  limits: ReadLimits,
): ReadRowPage {
  const query = { keyspace, table, columns: listColumns(columns).map(({ name }) => quoted(name)) };
  const keyQuery = { ...query, columns: query.columns.slice(0, columns.partition.length), isDistinct: true };
  const toKey = (cells: readonly Cell[]) => columns.partition.map((_, at) => cells[at] ?? new Uint8Array());
  const lookedUp = new Set(keys.map(identifyKey));
  const isNew = (cells: readonly Cell[]) => !lookedUp.size || !lookedUp.has(identifyKey(toKey(cells)));

  const lookUp =
    (wanted: readonly PartitionKey[], then: ReadRowPage | undefined, after?: Uint8Array): ReadRowPage =>
    async (signal) => {
      const way = isExhaustive ? "lookup" : "keyScan";
      const isNarrowed = partition === undefined || slice.length > 0;
      const [key, ...others] = wanted;
      if (!key) return { rows: [], bytes: 0, way, isNarrowed, next: then };
      const equal = columns.partition.map(
        ({ name }, at): Relation => ({ column: name, operator: "=", values: key.slice(at, at + 1) }),
      );
      const read = await select(client, { ...query, relations: [...equal, ...slice], order }, limits, signal, after);
      const later = others.length ? lookUp(others, then) : then;
      return { ...read, way, isNarrowed, next: read.next ? lookUp(wanted, then, read.next) : later };
    };

  const scanTable =
    (after?: Uint8Array, rowBytes?: number): ReadRowPage =>
    async (signal) => {
      const { rows, bytes, next } = await select(client, query, { ...limits, rowBytes }, signal, after);
      return { rows: rows.filter(isNew), bytes, way: "tableScan", next: next && scanTable(next, bytes / rows.length) };
    };

  const scanKeys =
    (after?: Uint8Array): ReadRowPage =>
    async (signal) => {
      const reading = select(client, keyQuery, BULK_ROWS, signal, after);
      // Not every server has SELECT DISTINCT.
      const read = await (after ? reading : reading.catch(orUnsupported));
      if (!read) return scanTable()(signal);
      const wanted = read.rows.map(toKey).filter((key) => admits?.(key) && isNew(key));
      if (!after && wanted.length > Math.max(MANY_MATCHES.count, read.rows.length * MANY_MATCHES.share))
        return scanTable()(signal);
      return lookUp(wanted, read.next && scanKeys(read.next))(signal);
    };

  if (isExhaustive) return lookUp(keys, undefined);
  const scan = admits ? scanKeys() : scanTable();
  return keys.length ? lookUp(keys, scan) : scan;
}
