import { hasCode } from "../../../core/failure";
import type { Querier } from "./client";
import type { Rows } from "./frames";

export interface Relation {
  readonly column: string;
  readonly operator: "=" | "<=" | ">=" | "IN";
  /** Only IN has more than one. */
  readonly values: readonly Uint8Array[];
}

export interface Select {
  readonly keyspace: string;
  readonly table: string;
  /** what is selected, as `quoted` writes names */
  readonly columns: readonly string[];
  /** the columns that have these values */
  readonly where?: readonly (readonly [column: string, value: Uint8Array])[];
  /** Further restrictions, which follow those of `where`. */
  readonly relations?: readonly Relation[];
  readonly order?: { readonly column: string; readonly isDescending: boolean };
  /** true: one row for each partition */
  readonly isDistinct?: boolean;
  /** true: `balance` does not apply, so that repeated reads come from one coordinator */
  readonly isPinned?: boolean;
}

/** Cassandra's own keyspaces, and those of ScyllaDB and DSE. Many of their tables differ from node to node. */
export const isInternal = (keyspace: string): boolean =>
  /^(?:system(?:_(?:auth|schema|distributed|traces|views|virtual_schema|metrics|cluster_metadata|accord|replicated_keys|multiregion_info|backups)(?:_\w+)?)?|dse_\w+)$/.test(
    keyspace,
  );

/** How many rows, and about how many bytes, are read at most. */
export interface ReadLimits {
  readonly rows: number;
  readonly bytes: number;
  /** The average size of the rows before, which saves the small first request that would find it out. */
  readonly rowBytes?: number;
}

/** The limits of a page when many are read. Cassandra's drivers ask for as many rows. */
export const BULK_ROWS: ReadLimits = { rows: 5_000, bytes: 4 * 1024 * 1024 };

export const quoted = (name: string): string => `"${name.replaceAll('"', '""')}"`;

const formatRelation = ({ column, operator, values }: Relation): string =>
  `${quoted(column)} ${operator} ${operator === "IN" ? `(${values.map(() => "?").join(", ")})` : "?"}`;

/** rows of the first answer, whose size decides how many the next one may have */
const FIRST = 50;

/**
 * The next rows of a table, in the order of their partitions' tokens. Asks for so few at a time that an answer stays
 * small, however large the rows are.
 * @param after the `next` of the rows before
 */
export async function select(
  client: Querier,
  { keyspace, table, columns, where = [], relations = [], order, isDistinct, isPinned }: Select,
  limits: ReadLimits,
  signal: AbortSignal,
  after?: Uint8Array,
): Promise<Rows> {
  const what = `${isDistinct ? "DISTINCT " : ""}${columns.join(", ")}`;
  const conditions = [...where.map(([column]) => `${quoted(column)} = ?`), ...relations.map(formatRelation)].join(
    " AND ",
  );
  const ordering = order ? ` ORDER BY ${quoted(order.column)} ${order.isDescending ? "DESC" : "ASC"}` : "";
  const statement = `SELECT ${what} FROM ${quoted(keyspace)}.${quoted(table)}${conditions && ` WHERE ${conditions}`}${ordering}`;
  const values = [...where.map(([, value]) => value), ...relations.flatMap((relation) => relation.values)];
  const isBalanced = !isPinned && !isInternal(keyspace);
  const rows: Rows["rows"][number][] = [];
  let bytes = 0;
  let next = after;
  for (let fitting = limits.rowBytes ? Math.floor(limits.bytes / limits.rowBytes) : FIRST; ;) {
    const limit = Math.max(1, Math.min(limits.rows - rows.length, fitting));
    const query = { statement, values, limit, after: next, isBalanced };
    const response = await client.query(query, columns.length, signal).catch((error: unknown) => {
      if (!hasCode(error, "tooLarge") || limit === 1) throw error;
    });
    if (response) {
      // As arguments, as a spread passes them, many rows would not fit onto the stack.
      for (const row of response.rows) rows.push(row);
      bytes += response.bytes;
      next = response.next;
      if (!next || rows.length >= limits.rows || bytes >= limits.bytes) return { rows, bytes, next };
      if (rows.length) fitting = Math.floor(((limits.bytes - bytes) * rows.length) / Math.max(1, bytes));
    } else fitting = Math.floor(limit / 10);
  }
}
