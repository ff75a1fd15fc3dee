import type { Address } from "../../../core/address";
import { encodeUtf8 } from "../../../core/bytes";
import type { Missing } from "../../../core/contract/lag";
import { type Entry, type LockSettings, type LockSource, MAX_SAMPLED_VALUE_BYTES } from "../../../core/contract/locks";
import type { Values } from "../../../core/contract/system";
import { coverageOf, IN_PROGRESS, missingGap } from "../../../core/coverage";
import { isFailure, isUnanswered, orFailure } from "../../../core/failure";
import { listGlobs, readLockSettings } from "../../../core/input/lock-settings";
import { globber } from "../../../core/names/matcher";
import { plural, text } from "../../../core/text";
import type { Columns, DeclaredColumn } from "../client/schema";
import { quoted, select } from "../client/select";
import { decodeCell, isShort, numberIn } from "../client/values";
import { servers } from "../fields";
import { buildWhere, plainText, requireColumns, rowPage } from "../tree/rows";
import { type InTable, requireTarget } from "../tree/target";
import type { View } from "../tree/view";
import { lockName } from "./offer";

/** rows that are read at once to find locks */
const PAGE = 1_000;

/** partitions that are read at once if each takes a query for its rows */
const PARTITIONS_PAGE = 100;

const NO_TABLES = text("The profile lists no lock tables: see “locks.conventions”.");

/** The beginning of a row's name: `keyspace.table/`. */
const ROW_NAME = /^(\w+\.\w+)\//;

/** How far a search for locks has come. */
interface Position {
  /** index of the table */
  readonly table: number;
  readonly after?: string;
  readonly scanned: number;
}

/**
 * The locks that programs keep as rows, with lightweight transactions and a time to live. Only tables that the profile
 * names are read, from one replica: asking all of them, as a transaction does, may write.
 */
export function cassandraLocks(view: View, values: Values): LockSource {
  const id = servers.endpoint(values);
  const settings = readLockSettings(values);
  return {
    settings,
    masters: [{ id, isOwn: true }],
    async sample({ locks }, signal) {
      const sentAt = Date.now();
      const read: { readonly entries: readonly Entry[] }[] = [];
      // One after the other: there may be many, and each would need a connection of its own.
      for (const { entries } of locks) {
        const found: Entry[] = [];
        for (const { key } of entries)
          found.push(await readEntry(view, settings, key, signal).catch(failedEntry(signal)));
        read.push({ entries: found });
      }
      const master = { id, sentAt, receivedAt: Date.now(), ttlUnit: 1_000, locks: read };
      return { takenAt: sentAt, masters: [master], missing: [] };
    },

    async discover({ patterns, filter, budget, cursor }, signal) {
      const globs = patterns.map((pattern) => globber(encodeUtf8(pattern)));
      const isLock = (name: Uint8Array) =>
        globs.length ? globs.some((matches) => matches(name)) : filter.name(name) === "lock";
      const tables = lockTables(settings);
      let { table, after, scanned }: Position = cursor === undefined ? { table: 0, scanned: 0 } : JSON.parse(cursor);
      const names: Uint8Array[] = [];
      const missing: Missing[] = [];
      for (const end = scanned + budget; table < tables.length && scanned < end;) {
        const name = tables[table] ?? "";
        const [keyspace = "", inKeyspace = ""] = name.split(".");
        const reading = listLocks(view, settings, { keyspace, table: inKeyspace }, after, signal);
        const page = await reading.catch(orFailure(signal));
        if (isFailure(page)) missing.push({ what: text("Locks in {0}", name), why: page.what });
        else {
          names.push(...page.names.filter(isLock));
          scanned += page.names.length;
        }
        after = isFailure(page) ? undefined : page.next;
        if (after === undefined) table++;
        else if (!isFailure(page) && page.isSlow) break;
      }
      const complete = table >= tables.length;
      const what = tables.length
        ? plural(scanned, "Scanned 1 row of {1}.", "Scanned {0} rows of {1}.", tables.join(", "))
        : NO_TABLES;
      return {
        names: names.map((name) => ({ name })),
        coverage: {
          ...coverageOf(scanned, complete ? undefined : IN_PROGRESS, ...missing.map(missingGap)),
          text: what,
        },
        missing,
        ...(complete ? {} : { cursor: JSON.stringify({ table, after, scanned } satisfies Position) }),
      };
    },

    explainUnscanned(bytes) {
      const prefix = Buffer.from(bytes).toString();
      const tables = lockTables(settings).map((table) => `${table}/`);
      if (tables.some((table) => table.startsWith(prefix) || prefix.startsWith(table))) return undefined;
      return tables.length
        ? text("No table at this address is listed in “locks.conventions”, so none was scanned.")
        : NO_TABLES;
    },

    address: (name) => lockAddress(view, name),
  };
}

/** `keyspace.table` of everything that the profile takes for a lock */
function lockTables(settings: LockSettings): readonly string[] {
  return [...new Set(listGlobs(settings).flatMap((pattern) => ROW_NAME.exec(pattern)?.[1] ?? []))];
}

/** The column that the profile names as the holder of a table's locks. */
function findHolder(
  { conventions }: LockSettings,
  { keyspace, table }: InTable,
  columns: Columns,
): DeclaredColumn | undefined {
  const own = conventions.filter(({ pattern }) => pattern.startsWith(`${keyspace}.${table}/`));
  return [...columns.fixed, ...columns.regular].find(({ name }) => own.some(({ holder }) => holder === name));
}

/** Whether a partition has several locks. It is one lock if it is one row, or if a static column has the holder. */
const hasLockRows = ({ clustering, fixed }: Columns, holder: DeclaredColumn | undefined): boolean =>
  clustering.length > 0 && !(holder && fixed.includes(holder));

/** The names of one page of a table's locks. `isSlow`: each partition has taken a query. */
async function listLocks(
  view: View,
  settings: LockSettings,
  table: InTable,
  cursor: string | undefined,
  signal: AbortSignal,
): Promise<{ readonly names: readonly Uint8Array[]; readonly next?: string; readonly isSlow: boolean }> {
  const columns = await requireColumns(view, table, signal);
  const hasRows = hasLockRows(columns, findHolder(settings, table, columns));
  const { nodes, next } = await rowPage(view, table, { limit: hasRows ? PARTITIONS_PAGE : PAGE, cursor }, signal);
  const locks = hasRows ? [] : [...nodes];
  for (const { address } of hasRows ? nodes : []) {
    const partition = requireTarget(address);
    let after: string | undefined;
    do {
      const page = await rowPage(view, { ...table, ...partition }, { limit: PAGE, cursor: after }, signal);
      locks.push(...page.nodes);
      after = page.next;
    } while (after !== undefined);
  }
  return { names: locks.map(({ address }) => encodeUtf8(lockName(address))), next, isSlow: hasRows };
}

/** A row as a hash: its columns that are one line of text, except those of its key. */
async function readEntry(view: View, settings: LockSettings, name: Uint8Array, signal: AbortSignal): Promise<Entry> {
  // Conventions also ask for the side keys of Redis' libraries, such as `{name}:timeout`.
  if (!ROW_NAME.test(Buffer.from(name).toString())) return { type: "none" };
  const target = requireTarget(lockAddress(view, name));
  if (target.is !== "partition" && target.is !== "row") return { type: "none" };
  const columns = await requireColumns(view, target, signal);
  const holder = findHolder(settings, target, columns);
  const isNamed = settings.conventions.some(({ pattern }) => pattern === Buffer.from(name).toString());
  // Its rows are the locks, unless the profile takes the first of them for one.
  if (target.is === "partition" && holder && hasLockRows(columns, holder) && !isNamed) return { type: "none" };
  const shown = [...columns.regular, ...columns.fixed].filter(({ type }) => isShort(type));
  // Each column has its own time to live, and the lease ends with that of its holder.
  const times = (holder ? [holder] : shown)
    .filter(({ hasTimes }) => hasTimes)
    .map((column) => `TTL(${quoted(column.name)})`);
  if (!shown.length) return { type: "other", is: "row", ttl: null };
  const { rows } = await select(
    view.client,
    {
      keyspace: target.keyspace,
      table: target.table,
      columns: [...shown.map((column) => quoted(column.name)), ...times],
      where: buildWhere(columns, target.partition, target.is === "row" ? target.row : undefined),
      isPinned: true,
    },
    { rows: 1, bytes: MAX_SAMPLED_VALUE_BYTES },
    signal,
  );
  const [cells] = rows;
  if (!cells || (holder && cells[shown.indexOf(holder)] === null)) return { type: "none" };
  const fields = shown.flatMap(({ name: field, type }, index) => {
    const value = decodeCell(cells[index] ?? null, type, columns.own);
    return value === null
      ? []
      : [[encodeUtf8(field), encodeUtf8(plainText(value)).subarray(0, MAX_SAMPLED_VALUE_BYTES)] as const];
  });
  const left = cells.slice(shown.length).flatMap((cell) => numberIn(cell, "int") ?? []);
  return { type: "hash", fields, length: fields.length, ttl: left.length ? Math.min(...left) * 1_000 : null };
}

function lockAddress(view: View, name: Uint8Array): Address {
  const [keyspace = "", rest = ""] = Buffer.from(name)
    .toString()
    .split(/\.(.*)/s);
  return { ...view.top, path: [keyspace, ...rest.split("/")] };
}

/** What one row cannot tell does not hide the others; a server that does not answer at all does. */
const failedEntry =
  (signal: AbortSignal) =>
  (error: unknown): Entry => {
    const failure = orFailure(signal)(error);
    if (isUnanswered(failure)) throw failure;
    return { type: "failed", problem: { kind: failure.code === "denied" ? "denied" : "failed", why: failure.what } };
  };
