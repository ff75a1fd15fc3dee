import { setImmediate as nextTurn } from "node:timers/promises";
import { chunks } from "../../../core/collections/chunks";
import type { Missing } from "../../../core/contract/lag";
import type { EntryType, ScanFilter } from "../../../core/contract/locks";
import { type Failure, isFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { ByteList } from "../../kit/names/byte-list";
import { aboutKey, type Command, fullName } from "../allowed";
import type { ServerNode } from "../client/deployment";
import { SPARED_KEYS } from "../client/eviction-policy";
import { KeyPipeline } from "../client/key-pipeline";
import { isKeyDenied, isRefusal, type Permissions, refusalText } from "../client/refusals";
import { numberIn, type Reply, redirection, textIn } from "../client/replies";
import { ENTRY_TYPES } from "./entry-questions";
import type { EntryReader } from "./entry-reader";
import type { IdleTimes } from "./idle-times";

const KEYS_PER_BATCH = 500;
/** The keys whose batches are under way together, so that they share their round trips. */
const MAX_KEYS_UNDER_WAY = 6_000;

/** The name under which a refusal to list the databases is remembered. */
export const KEYSPACE = "INFO keyspace";

/** One database of one server, which is scanned for locks. */
export interface Scanned {
  /** the same in every step */
  readonly id: string;
  readonly node: ServerNode;
  readonly db: number;
  /** `db` as a lock names it; undefined: the source's own database */
  readonly database: string | undefined;
  /** its number of keys, if INFO has reported it */
  readonly size: number | undefined;
  readonly idleTimes: IdleTimes;
  /** reads the locks that the scan finds */
  readonly reader: Pick<EntryReader, "noteType">;
  /** true if reading a length does not count as an access */
  readonly noTouch: boolean;
  /** true if only keys whose names suggest a lock may be read, because that changes what the server evicts */
  readonly sparesKeys: boolean;
  readonly denied: ScanRefusals;
}

/** Kept between steps, because a name that was passed over is not inspected in every round. */
export interface ScanRefusals {
  readonly commands: Permissions;
  /** true once a key was outside the user's ACL patterns */
  keys: boolean;
  /** true once a key that could be a lock was not read because of `sparesKeys` */
  hasSpared: boolean;
  /** true once the server has answered a PTTL, so that it neither refuses that command nor hangs up on it */
  acceptsTtl: boolean;
  /** the other databases that the user may not select */
  readonly databases: Map<number, Failure>;
}

interface Candidate {
  readonly name: Buffer;
  type: EntryType | "other";
  /** as TYPE has returned it */
  typeName?: string;
  ttl: number | null;
  /** See `ScanFilter.maxTtl`. */
  readonly maxTtl: number | undefined;
  /** as PTTL has returned it */
  pttl?: number;
  length?: number;
  /** The key is gone or has changed. The next round checks it again. */
  changed?: boolean;
}

const LENGTH_COMMANDS: Readonly<Partial<Record<Candidate["type"], string>>> = {
  string: "STRLEN",
  hash: "HLEN",
  list: "LLEN",
  set: "SCARD",
  sortedSet: "ZCARD",
};

/** The length of a typical token. Assumed if the real one is not read, so that the other properties decide. */
const ASSUMED_LENGTH = 32;

/** Upper bound of MEMORY USAGE for a string key: Redis allocates up to twice the length, plus headers. */
const maxMemory = (name: Buffer, length: number): number => 2 * (name.length + length) + 256;

/** Returns the names whose keys are shaped like locks. Only the length commands count as an access to a key. */
export async function lookAt(
  server: Scanned,
  names: readonly Buffer[],
  filter: ScanFilter,
  signal: AbortSignal,
): Promise<readonly Buffer[]> {
  const kept: Buffer[] = [];
  for (const together of chunks(names, MAX_KEYS_UNDER_WAY)) {
    const all = together.map((name): Candidate => ({ name, type: "string", ttl: null, maxTtl: filter.maxTtl?.(name) }));
    await readManyTtls(server, all, signal);
    const batches: Promise<readonly Buffer[]>[] = [];
    for (const chunk of chunks(all, KEYS_PER_BATCH)) {
      if (batches.length) await nextTurn();
      const batch = inspect(server, chunk, filter, signal);
      // A rejection is handled below.
      batch.catch(() => {});
      batches.push(batch);
    }
    kept.push(...(await Promise.all(batches)).flat());
  }
  return kept;
}

/** Most keys are ruled out by their TTL alone, which a pipeline reads far faster. What it leaves open is asked later. */
async function readManyTtls({ node, db, denied }: Scanned, all: readonly Candidate[], signal: AbortSignal) {
  const unnamed = all.filter(({ maxTtl }) => maxTtl !== undefined);
  if (unnamed.length <= KEYS_PER_BATCH || !denied.acceptsTtl || denied.keys || denied.commands.refusal("PTTL")) return;
  const pipeline = new KeyPipeline(
    new Array(unnamed.length).fill(["PTTL"]),
    ByteList.of(unnamed.map(({ name }) => name)),
  );
  const replies = await node.sendForKeys(db, pipeline, signal);
  for (const [at, candidate] of unnamed.entries()) if (replies?.size(at)) candidate.pttl = numberIn(replies.at(at));
}

async function inspect(server: Scanned, all: readonly Candidate[], filter: ScanFilter, signal: AbortSignal) {
  await readLengths(server, await readTypes(server, all, signal), filter, signal);
  const kept: Buffer[] = [];
  for (const { name, type, typeName, ttl, changed, length = type === "other" ? 0 : ASSUMED_LENGTH } of all)
    if (!changed && filter.shape({ name, database: server.database, type, ttl, length })) {
      kept.push(name);
      if (typeName) server.reader.noteType(name, typeName);
    } else server.idleTimes.forget(name);
  return kept;
}

/**
 * Sets type and TTL, and returns the candidates whose type is known. The others are judged by name alone, or are ruled
 * out by their TTL.
 */
async function readTypes(server: Scanned, all: readonly Candidate[], signal: AbortSignal): Promise<Candidate[]> {
  const isExpiring = ({ maxTtl, pttl = -1 }: Candidate) => maxTtl !== undefined && pttl >= 0 && pttl <= maxTtl;
  const worth = all.filter((candidate) => candidate.maxTtl === undefined || isExpiring(candidate));
  const unknown = all.filter(({ pttl }) => pttl === undefined);
  const [firstTypes, ttls] = await Promise.all([
    askEach(server, worth, ["TYPE"], signal),
    askEach(server, unknown, ["PTTL"], signal),
  ]);
  server.denied.acceptsTtl ||= ttls.size > 0;
  for (const [candidate, reply] of ttls) candidate.pttl = numberIn(reply);
  for (const candidate of all) candidate.changed ||= candidate.pttl === -2;
  const types = new Map([...firstTypes, ...(await askEach(server, unknown.filter(isExpiring), ["TYPE"], signal))]);
  for (const [candidate, reply] of types) {
    const type = textIn(reply);
    const { pttl: ttl = -1 } = candidate;
    candidate.typeName = type;
    candidate.type = ENTRY_TYPES[type] ?? "other";
    candidate.ttl = ttl < 0 ? null : ttl;
    candidate.changed ||= type === "none";
  }
  return [...types.keys()].filter(({ changed }) => !changed);
}

async function readLengths(server: Scanned, typed: readonly Candidate[], filter: ScanFilter, signal: AbortSignal) {
  let needed = typed.filter((candidate) => !filter.maxLength || filter.maxLength(candidate) !== undefined);
  if (filter.maxLength && !server.noTouch) {
    // MEMORY USAGE rules out long strings, such as cached pages, without touching them.
    const strings = needed.filter(({ type }) => type === "string");
    for (const [candidate, memory] of await askEach(server, strings, ["MEMORY", "USAGE"], signal)) {
      const max = filter.maxLength(candidate) ?? 0;
      if (numberIn(memory ?? "0") > maxMemory(candidate.name, max)) candidate.length = max + 1;
    }
  }
  if (server.sparesKeys) {
    for (const candidate of needed)
      if (candidate.length === undefined && !filter.suggestsLock?.(candidate.name)) {
        candidate.type = "other";
        server.denied.hasSpared = true;
      }
    needed = needed.filter(({ type }) => type !== "other");
  }
  if (!server.noTouch) {
    const touched = needed.filter(({ type, length }) => length === undefined && type in LENGTH_COMMANDS);
    const { node, db } = server;
    await server.idleTimes.read(touched, (commands) =>
      node.batch(
        db,
        commands.map(({ command }) => command),
        signal,
      ),
    );
  }
  await Promise.all(
    Object.entries(LENGTH_COMMANDS).map(async ([type, command]) => {
      const group = needed.filter((candidate) => candidate.type === type && candidate.length === undefined);
      for (const [candidate, length] of await askEach(server, group, [command], signal))
        candidate.length = numberIn(length);
    }),
  );
}

/** Sends one command for each candidate, and returns the responses that are not errors. */
async function askEach(
  { node, db, denied }: Scanned,
  candidates: readonly Candidate[],
  command: Command,
  signal: AbortSignal,
): Promise<ReadonlyMap<Candidate, Reply>> {
  const commandName = fullName(command);
  const replies = new Map<Candidate, Reply>();
  if (!denied.commands.may(commandName)) return replies;
  const commands = candidates.map(({ name }) => aboutKey(name, command));
  const outcomes = await node.batch(db, commands, signal);
  for (const [index, candidate] of candidates.entries()) {
    const outcome = outcomes[index];
    denied.commands.learn(commandName, outcome, (reply) => replies.set(candidate, reply));
    if (isKeyDenied(outcome)) {
      denied.keys = true;
      candidate.type = "other";
    } else if (isFailure(outcome) && (!isRefusal(outcome) || redirection(outcome))) candidate.changed = true;
  }
  return replies;
}

/** The locks that a scan of this server cannot find. */
export function deniedAt({ node, denied, sparesKeys }: Scanned): readonly Missing[] {
  const what = text("Locks on {0} whose names do not suggest a lock", node.hostPort);
  const missing = ["TYPE", "PTTL", ...Object.values(LENGTH_COMMANDS)].flatMap((command): Missing[] => {
    const refusal = denied.commands.refusal(command);
    return refusal ? [{ what, why: refusalText(command, refusal) }] : [];
  });
  if (sparesKeys && denied.hasSpared) missing.push({ what, why: SPARED_KEYS });
  if (denied.keys)
    missing.push({
      what: text("Locks on {0} outside your user's key patterns", node.hostPort),
      why: text("access denied"),
    });
  for (const [db, failure] of denied.databases)
    missing.push({ what: text("Locks in {0}", `db${db}`), why: refusalText("SELECT", failure) });
  const info = denied.commands.refusal(KEYSPACE);
  if (info) missing.push({ what: text("Locks in other databases"), why: refusalText("INFO", info) });
  return missing;
}
