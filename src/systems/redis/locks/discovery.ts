import { isRecord } from "../../../core/collections/is-record";
import type { DiscoverRequest, Discovery, LockName } from "../../../core/contract/locks";
import { coverageOf, gap, IN_PROGRESS } from "../../../core/coverage";
import { type Failure, hasCode, isFailure } from "../../../core/failure";
import { isGlob } from "../../../core/input/lock-settings";
import { globber } from "../../../core/names/matcher";
import { count, joinSentences, plural, type Text, text, verbatim } from "../../../core/text";
import type { Command } from "../allowed";
import { readKeyTypes } from "../client/deployment";
import { isRefusal } from "../client/refusals";
import { numberIn, serverMessage } from "../client/replies";
import { Scan } from "../keys/scanner";
import type { SharedPages } from "../keys/shared-pages";
import { deniedAt, lookAt, type Scanned } from "./candidates";

/** Databases of one server that are scanned at a time, each over its own connection. It is Redis' default number. */
export const MAX_DATABASES = 16;
/** More databases than these are counted instead of named. */
const MAX_NAMED = 4;

interface ScanRequest extends DiscoverRequest {
  readonly pages?: SharedPages;
  /** the number of the source's own database */
  readonly home: string;
}

interface State {
  /** the cursor of each database's scan; "" at the end */
  readonly at: Readonly<Record<string, string>>;
  readonly scanned: number;
  /** the shares of `scanned`, as in `DiscoveryCoverage.databases` */
  readonly shares?: Readonly<Record<string, number>>;
  /** The servers that have failed in this round. Their rest is not scanned, even if they respond again. */
  readonly failed?: readonly string[];
}

/** The result of one database in a step. `failed`: its server did not respond. */
interface Part {
  readonly cursor: string;
  readonly scanned: number;
  readonly found: readonly Buffer[];
  readonly size: number | undefined;
  readonly failed?: boolean;
  /** why names are missing although the server answered */
  readonly problem?: Failure;
}

/**
 * One step of a scan of several servers and their databases in parallel. Type, time to live and length are only
 * requested for names that may be locks.
 *
 * @param unreachable servers that could not be connected to
 */
export async function discoverNames(
  databases: readonly Scanned[],
  unreachable: number,
  request: ScanRequest,
  signal: AbortSignal,
): Promise<Discovery> {
  const state = stateIn(request.cursor);
  const servers = [...Map.groupBy(databases, ({ node }) => node).values()];
  const isWanted = ({ database = request.home }: Scanned) =>
    request.database === undefined || database === request.database;
  const scans = servers.map((some) => scanServer(some.filter(isWanted), state, request, signal));
  const parts = (await Promise.all(scans)).flat();
  const at = { ...state.at, ...Object.fromEntries(parts.map(({ server, cursor }) => [server.id, cursor])) };
  const names = new Map(
    parts.flatMap(({ server: { database }, found }) =>
      found.map((name): [string, LockName] => [`${database}/${name.toString("latin1")}`, { name, database }]),
    ),
  );
  const over = parts.every(({ cursor }) => cursor === "");
  const failed = new Set(state.failed);
  for (const part of parts) if (part.failed) failed.add(part.server.node.hostPort);
  const away = unreachable + failed.size;
  const problem = parts.find((part) => part.problem)?.problem;
  const { gaps } = coverageOf(
    0,
    over ? undefined : IN_PROGRESS,
    away ? gap(plural(away, "1 server did not respond.", "{0} servers did not respond.")) : undefined,
    problem && gap(problem.what),
  );
  const { seen, read: scanned, of } = countKeys(parts, state.scanned, gaps.length === 0);
  const counts = [...Map.groupBy(parts, ({ server }) => server.database ?? "")].map(
    ([database, own]) => [database, countKeys(own, state.shares?.[database] ?? 0, gaps.length === 0)] as const,
  );
  const shares = Object.fromEntries(counts.map(([database, share]) => [database, share.seen]));
  const progress = describeProgress(scanned, gaps.length ? of : undefined, away, parts);
  return {
    names: [...names.values()],
    coverage: {
      read: scanned,
      ...(of === undefined ? {} : { of }),
      gaps,
      databases: Object.fromEntries(counts.map(([database, share]) => [database, { read: share.read, of: share.of }])),
      text: problem ? joinSentences(progress, problem.what) : progress,
    },
    missing: servers.flatMap(([first]) => (first ? deniedAt(first) : [])),
    ...(over ? {} : { cursor: JSON.stringify({ at, scanned: seen, shares, failed: [...failed] } satisfies State) }),
  };
}

/** @param before the keys that earlier steps have seen */
function countKeys(parts: readonly Part[], before: number, isComplete: boolean) {
  const isSized = parts.every(({ size }) => size !== undefined);
  const of = isSized ? parts.reduce((all, { size = 0 }) => all + size, 0) : undefined;
  const seen = parts.reduce((all, { scanned }) => all + scanned, before);
  // This is an estimate: if a table grows or shrinks meanwhile, SCAN returns some keys several times.
  return { seen, of, read: of === undefined ? seen : isComplete ? of : Math.min(seen, of) };
}

/** @param of the number of all keys, while some are not scanned yet */
function describeProgress(scanned: number, of: number | undefined, away: number, parts: readonly ServerPart[]): Text {
  if (away > 0) return text("Scanned {0} keys; servers that did not respond: {1}.", count(scanned), count(away));
  const numbers = [...new Set(parts.filter(({ size }) => size !== 0).map(({ server }) => server.db))].sort(
    (a, b) => a - b,
  );
  if (numbers.every((db) => db === 0)) {
    return of === undefined
      ? plural(scanned, "Scanned 1 key.", "Scanned {0} keys.")
      : text("Scanned {0} of about {1} keys.", count(scanned), count(of));
  }
  const where =
    numbers.length > MAX_NAMED
      ? text("{0} databases", count(numbers.length))
      : verbatim(numbers.map((db) => `db${db}`).join(", "));
  return of === undefined
    ? plural(scanned, "Scanned 1 key in {1}.", "Scanned {0} keys in {1}.", where)
    : text("Scanned {0} of about {1} keys in {2}.", count(scanned), count(of), where);
}

type ServerPart = Part & { readonly server: Scanned };

/** Shares the budget among the unfinished databases of one server, so that a large one does not delay the others. */
async function scanServer(
  databases: readonly Scanned[],
  { at }: State,
  request: ScanRequest,
  signal: AbortSignal,
): Promise<readonly ServerPart[]> {
  const unfinished = databases.filter(({ id }) => at[id] !== "").sort((a, b) => (a.size ?? 0) - (b.size ?? 0));
  const active = new Set(unfinished.slice(0, MAX_DATABASES));
  const divide = (budget: number) => Math.ceil(budget / Math.max(1, active.size));
  const { budget, match } = request;
  const share = { ...request, budget: divide(budget), match: match && { ...match, keys: divide(match.keys) } };
  return Promise.all(
    databases.map(async (server): Promise<ServerPart> => {
      const cursor = at[server.id] ?? "0";
      // Without a size from INFO, even a finished part asks for it.
      if (active.has(server) || server.size === undefined)
        return { server, ...(await scanPart(server, cursor, share, signal)) };
      return { server, cursor, scanned: 0, found: [], size: server.size };
    }),
  );
}

async function scanPart(server: Scanned, begin: string, request: ScanRequest, signal: AbortSignal): Promise<Part> {
  const { node, db, database } = server;
  const { patterns, filter, budget } = request;
  const size = async (): Promise<number | undefined> => {
    if (server.size !== undefined) return server.size;
    const [outcome] = await node.batch(db, [["DBSIZE"]], signal);
    return outcome === undefined || isFailure(outcome) ? undefined : numberIn(outcome);
  };
  const found: Buffer[] = [];
  let [cursor, scanned] = [begin, 0];
  let problem: Failure | undefined;
  try {
    const known = await size();
    if (begin === "" || budget === 0) return { cursor: begin, scanned: 0, found, size: known };
    if (patterns.length && !patterns.some(isGlob))
      return { cursor: "", scanned: 0, found: await findExisting(server, patterns, signal), size: known };
    const candidates: Buffer[] = [];
    const matches = patterns.map((pattern) => globber(Buffer.from(pattern)));
    const glob = request.match?.glob ?? (patterns.length === 1 ? patterns[0] : undefined);
    const scan = openScan({ ...server, size: known }, glob, request);
    const maxKeys = request.match?.keys ?? budget;
    let listed = 0;
    do {
      const step = await scan.scanPacked(cursor, signal, maxKeys - scanned);
      cursor = step.cursor;
      problem ??= step.tooLong;
      listed += step.items.length;
      scanned += glob === undefined ? step.items.length : step.asked;
      for (const name of step.items.toArray()) {
        if (patterns.length) {
          if (matches.some((matching) => matching(name))) found.push(name);
          continue;
        }
        const worth = filter.name(name, database);
        if (worth === "lock") found.push(name);
        else if (worth === "look" && filter.mayInspect?.(name) !== false) candidates.push(name);
      }
    } while (cursor !== "0" && scanned < maxKeys && listed < budget);
    found.push(...(await lookAt(server, candidates, filter, signal)));
    return { cursor: cursor === "0" ? "" : cursor, scanned, found, size: known, problem };
  } catch (error) {
    if (signal.aborted || !isFailure(error)) throw error;
    if (database !== undefined && hasCode(error, "denied") && /'select'/i.test(serverMessage(error))) {
      server.denied.databases.set(db, error);
      return { cursor: "", scanned, found, size: 0 };
    }
    if (isRefusal(error)) return { cursor: "", scanned, found, size: undefined, problem: error };
    // The server is skipped until the next round.
    return { cursor: "", scanned, found, size: undefined, failed: true };
  }
}

function openScan(
  { node, db, size }: Scanned,
  glob: string | Uint8Array | undefined,
  { pages, isPoll, budget }: ScanRequest,
): Scan {
  const send = (command: Command, signal: AbortSignal) => node.scan(1, db, command, signal);
  if (glob !== undefined) return new Scan(send, { pattern: Buffer.from(glob), maxNames: budget });
  if (!isPoll) return new Scan(send);
  return new Scan(send, {
    share: pages?.open({ name: "locks", takes: "recent", hostPort: node.hostPort, db, keys: size }),
  });
}

/** The names that exist in a database. */
async function findExisting({ node, db }: Scanned, names: readonly string[], signal: AbortSignal): Promise<Buffer[]> {
  const keys = names.map((name) => Buffer.from(name));
  const types = await readKeyTypes(node, db, keys, signal);
  return keys.filter((_, index) => {
    const type = types[index];
    return !isFailure(type) && type !== "none";
  });
}

/** Reads a cursor; an invalid one starts a new round. */
function stateIn(cursor: string | undefined): State {
  if (cursor === undefined) return { at: {}, scanned: 0 };
  try {
    const state = JSON.parse(cursor) as State;
    return isRecord(state.at) && typeof state.scanned === "number" ? state : { at: {}, scanned: 0 };
  } catch {
    return { at: {}, scanned: 0 };
  }
}
