// Finds the locks that a program has taken and then neither released nor renewed.
import { encodeUtf8 } from "../../core/bytes";
import type { ItemName, ItemState } from "../../core/contract/changes";
import type { Entry, LockName, LockReads, LockSource, MasterSample } from "../../core/contract/locks";
import { isJobData, isLibraryLock } from "../../core/frameworks/library-locks";
import { isLockName, mentionsLockOrLease, suggestsElection, suggestsLock } from "../../core/frameworks/lock-names";
import { isRateCounter } from "../../core/frameworks/rate-limiters";
import { globber } from "../../core/names/matcher";
import type { Text } from "../../core/text";
import { binary, type HeldLock } from "./convention";
import { CONVENTIONS, entriesFor, selectConventions } from "./conventions";
import { hasRedissonHolder } from "./conventions/redisson";
import { formatLockId } from "./identity";
import { isSideEntry } from "./scan-filter";
import { asRequest, type Tracked, Tracker } from "./tracker";

/** How long a lock is watched at least, so that a holder that is about to release it can do so. */
const MIN_WATCH_MS = 2_000;
/** How long a lock is watched at most. Redisson's watchdog renews a time to live of 30 s every 10 s. */
const MAX_WATCH_MS = 11_000;
/** A lock with a longer time to live would be renewed too seldom for any short watch, so it gets the shortest. */
const MAX_RENEWED_TTL_MS = 35_000;
/** How much two readings of one expiry may differ, apart from the time that the requests take. */
const JITTER_MS = 100;

/**
 * Chooses how long to wait for a renewal. Watchdogs renew a lock when a third or a half of its time to live has passed.
 */
const chooseWatchTime = (ttl: number | null): number =>
  ttl === null || ttl > MAX_RENEWED_TTL_MS
    ? MIN_WATCH_MS
    : Math.min(MAX_WATCH_MS, Math.max(MIN_WATCH_MS, ttl / 2 + 500));

/** Names of data about a door or an account, such as `door:7:lock_state`. In contrast, `lock:state` locks the state. */
const LOCK_PROPERTY = /lock[_-]?(?:state|status|reason|type|mode|code)$/i;

export type WatchedSource = Pick<LockSource, "settings" | "entryTypes">;

/** A change to an item, which may have taken a lock. */
interface Write {
  readonly name: ItemName;
  readonly before?: ItemState;
  readonly after?: ItemState;
}

interface Watched<T> {
  readonly change: T;
  readonly lock: Tracked;
  /** The new node, if the lock is a queue of nodes. It holds the lock only if it is the first. */
  readonly node?: string;
  /** The first reading in which the lock was held. `latestEnd` is an upper bound of its expiry. */
  first?: { readonly at: number; readonly token: string; readonly ttl: number | null; readonly latestEnd: number };
}

/** Follows the locks that were taken since a mark, and drops each that is released, renewed or no lock after all. */
export class HoldWatch<T extends Write> {
  private readonly tracker: Tracker;
  private readonly globs: readonly ((name: Uint8Array) => boolean)[];
  private readonly hasQueues: boolean;
  private readonly candidates: { readonly change: T; readonly id: string; readonly node?: string }[] = [];
  private watched: Watched<T>[] = [];
  private watchedFor = 0;
  /** Why some locks could not be read. */
  readonly problems: Text[] = [];

  /** @param isRewritten Whether an item has got another content, and so may have a new holder. */
  constructor(
    { settings, entryTypes }: WatchedSource,
    private readonly isRewritten: (before: ItemState, after: ItemState) => boolean,
  ) {
    this.tracker = new Tracker(settings, 1, selectConventions(entryTypes));
    const patterns = [...settings.patterns, ...settings.conventions.map(({ pattern }) => pattern)];
    this.globs = patterns.map((pattern) => globber(encodeUtf8(pattern)));
    this.hasQueues = entryTypes?.includes("children") ?? false;
  }

  /**
   * Finds the lock that a change may have taken.
   * @param locate Returns the changed item's name as that of a lock.
   */
  findLock(change: T, locate: () => LockName | undefined): LockName | undefined {
    const { name, before, after } = change;
    if (!after || (before && (this.hasQueues || !this.isRewritten(before, after)))) return undefined;
    if (isSideEntry(name.path)) return undefined;
    const isKey = after.type === "string" || after.type === "hash";
    const isProperty = after.expiresAt === null && LOCK_PROPERTY.test(name.path);
    const isSuggested = (isKey || this.hasQueues) && !isProperty && mentionsLockOrLease(name.path);
    const isRedisson =
      after.type === "hash" &&
      after.value !== undefined &&
      typeof after.expiresAt === "number" &&
      hasRedissonHolder(after.value);
    const own = isSuggested || isRedisson || this.globs.length ? locate() : undefined;
    if (!own) return undefined;
    const lock = this.hasQueues ? { name: own.name.subarray(0, own.name.lastIndexOf(0x2f)) } : own;
    const isLock = isRedisson || (isSuggested && suggestsLock(binary(lock.name)));
    const isListed = this.globs.some((matches) => matches(lock.name));
    return lock.name.length && (isLock || isListed) && !suggestsElection(binary(lock.name)) ? lock : undefined;
  }

  /** Adds a lock that `findLock` has returned. Call `start` after the last one. */
  add(change: T, lock: LockName): void {
    this.tracker.add(lock);
    const node = this.hasQueues ? change.name.path.slice(change.name.path.lastIndexOf("/") + 1) : undefined;
    this.candidates.push({ change, id: formatLockId(lock), node });
  }

  start(): void {
    const locks = new Map(this.tracker.all.map((lock) => [lock.id, lock]));
    this.watched = this.candidates.flatMap(({ id, ...candidate }) => {
      const lock = locks.get(id);
      return lock ? [{ ...candidate, lock }] : [];
    });
  }

  /** Whether each remaining lock has been watched for long enough. */
  get isDone(): boolean {
    return this.watched.every(({ first }) => first && this.watchedFor >= chooseWatchTime(first.ttl));
  }

  /** What the next sample has to read. */
  listReads(): readonly LockReads[] {
    return this.watched.map((one) => asRequest(one.lock, this.findReads(one)));
  }

  /** Takes the response to `listReads`. */
  take(sample: MasterSample): void {
    this.watched = this.watched.filter((one, index) => this.isStillHeld(one, sample.locks[index]?.entries, sample));
    const lastStart = this.watched.reduce((last, { first }) => Math.max(last, first?.at ?? sample.sentAt), 0);
    this.watchedFor = sample.sentAt - lastStart;
  }

  /** Lists the writes whose locks are still held, and tells for how long all of them have been watched. */
  listHeld(): { readonly held: readonly T[]; readonly watchedMs: number } {
    return { held: this.watched.filter(({ first }) => first).map(({ change }) => change), watchedMs: this.watchedFor };
  }

  private findReads({ change, lock }: Watched<T>) {
    // For a key that is not of the requested type, only its type and time to live are read, which leaves no trace.
    return this.mayRead(change) ? this.tracker.reads(lock) : { entries: [{ key: lock.name, as: "children" as const }] };
  }

  private mayRead({ after }: T): boolean {
    return this.hasQueues || after?.value !== undefined || after?.digest !== undefined;
  }

  private isStillHeld(one: Watched<T>, entries: readonly Entry[] | undefined, sample: MasterSample): boolean {
    const [own] = entries ?? [];
    const problem = own?.type === "failed" ? own.problem : sample.problem;
    if (problem) this.problems.push(problem.why);
    if (!entries || problem) return false;
    const held = this.mayRead(one.change) ? this.readLock(one, entries, sample) : guessLock(one.lock, own);
    if (!held) return false;
    const { token, ttl } = held;
    if (isLibraryLock(one.lock.name, ttl)) return false;
    one.first ??= { at: sample.receivedAt, token, ttl, latestEnd: sample.receivedAt + (ttl ?? 0) };
    const { first } = one;
    if (token !== first.token || (ttl === null) !== (first.ttl === null)) return false;
    if (ttl === null || first.ttl === null) return true;
    // Cassandra counts in whole seconds.
    const tolerance = ttl % 1_000 === 0 && first.ttl % 1_000 === 0 ? 1_000 : JITTER_MS;
    return sample.sentAt + ttl <= first.latestEnd + tolerance;
  }

  /** Interprets the entries. Returns undefined if they are no lock that its holder has to release soon. */
  private readLock(one: Watched<T>, entries: readonly Entry[], { receivedAt }: MasterSample): HeldLock | undefined {
    const { lock, node } = one;
    const byKey = new Map(this.findReads(one).entries.map(({ key }, at) => [key, entries[at] ?? NONE]));
    // Several nodes of a queue share one lock, whose reads must stay the same within a sample.
    const own = { ...lock };
    this.tracker.recognise(own, [byKey]);
    const { by, name, confidence } = own;
    const held = by?.read(name, entriesFor(by, name, byKey), { subscribers: [], now: receivedAt });
    if (!by || held?.state !== "held" || by.isHeldLong || held.isHeldLong || by.releasedByLibrary) return undefined;
    const [entry] = entries;
    if (entry?.type === "children")
      return entry.children[0] && binary(entry.children[0].name) === node ? held : undefined;
    if (confidence === "pattern" || entry?.type !== "string" || isLockName(name)) return held;
    // A name such as `lease:7` or `lock:stats` needs a value that is a token and expires.
    return held.ttl !== null && /^[\w:+/=-]{16,}$/.test(held.token) ? held : undefined;
  }
}

const NONE: Entry = { type: "none" };

/** Judges a key by its name, type and time to live alone. */
function guessLock(
  { name, confidence }: Tracked,
  entry: Entry | undefined,
): Pick<HeldLock, "token" | "ttl"> | undefined {
  if (entry?.type !== "other" || (entry.is !== "string" && entry.is !== "hash")) return undefined;
  if (CONVENTIONS.some((by) => by.releasedByLibrary?.hasUsualName(name))) return undefined;
  const isData = isJobData(name) || (entry.is === "string" && isRateCounter(name, entry.ttl));
  const isLock =
    confidence === "pattern" || (isLockName(name) && !isData && (entry.is === "string" || entry.ttl !== null));
  return isLock ? { token: "", ttl: entry.ttl } : undefined;
}
