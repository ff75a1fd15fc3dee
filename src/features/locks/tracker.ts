import { encodeUtf8 } from "../../core/bytes";
import type { Entry, LockName, LockReads, LockSettings } from "../../core/contract/locks";
import { globber } from "../../core/names/matcher";
import { type Text, text } from "../../core/text";
import { binary, bytesOfBinary, type Convention, decimal, type Reads, wholeString } from "./convention";
import { CONVENTIONS, fallback, identifyLock, ownConventions, recogniseAmong } from "./conventions";
import { bullmqQueue } from "./conventions/job-locks";
import { redissonPermits } from "./conventions/redisson";
import { anyRedlock } from "./conventions/string-locks";
import { formatLockId, trackedKey } from "./identity";
import { isSideEntry, PassedNames } from "./scan-filter";
import type { Confidence } from "./snapshot";

/** Max locks that are followed. More would make each read slow. */
export const MAX_LOCKS = 20_000;
/** How long a lock that only a scan has found stays listed after it became free, in milliseconds. */
const KEPT_FREE = 300_000;

/**
 * Why a name is followed, from the weakest claim to the strongest. key: the user looks at a key of the tree · watch: the
 * user watches a row · lock: a program says that it is a lock
 */
const CLAIMS = ["key", "watch", "lock"] as const;
export type Asked = (typeof CLAIMS)[number];

export interface Tracked {
  /** binary text; the same as bytes, and as a segment of an address */
  readonly name: string;
  readonly bytes: Uint8Array;
  /** unique: the name's segment, after `<database>/` where it is in another than the connection's own */
  readonly id: string;
  /** absent: the connection's own */
  readonly database?: string;
  /** the pattern (or the name itself) by which the profile or the user names it; absent: found by a scan */
  readonly given?: string;
  /** set if it was requested and the profile does not name it */
  readonly asked?: Asked;
  /** the conventions that its name suggests */
  readonly claims: readonly Convention[];
  /** its convention; absent until its entries were recognised */
  by?: Convention;
  confidence: Confidence;
  recognised: Text;
  /** true if only a guess says which library wrote it, even if it certainly is a lock */
  isLibraryGuess?: boolean;
  /** since when it is free, by the local clock; absent: it is not free, or was not read yet */
  freeSince?: number;
}

/** The locks that are followed, with the convention that is assumed for each. */
export class Tracker {
  private readonly locks = new Map<string, Tracked>();
  private readonly own: ReturnType<typeof ownConventions>;
  private readonly globs: readonly {
    readonly pattern: string;
    readonly matches: (name: Uint8Array) => boolean;
    readonly by?: Convention;
  }[];
  /** true where names were left out because there are too many */
  full = false;
  /** names that a scan has found and no convention has recognised */
  readonly passed = new PassedNames();

  constructor(
    settings: LockSettings,
    private readonly masters: number,
    readonly conventions: readonly Convention[] = CONVENTIONS,
  ) {
    this.own = ownConventions(settings.conventions);
    const glob = (pattern: string) => ({ pattern, matches: globber(encodeUtf8(pattern)) });
    this.globs = [...this.own.map(({ pattern, by }) => ({ ...glob(pattern), by })), ...settings.patterns.map(glob)];
  }

  get all(): readonly Tracked[] {
    return [...this.locks.values()];
  }

  /** @param name binary text */
  follows(name: string, database?: string): boolean {
    return this.locks.has(trackedKey(name, database));
  }

  /** Follows a lock that should be held, though it may not be there. Undefined if there are too many. */
  expect(name: string, database: string | undefined, by: Convention): Tracked | undefined {
    if (this.follows(name, database)) return this.locks.get(trackedKey(name, database));
    this.add({ name: bytesOfBinary(name), database });
    const lock = this.locks.get(trackedKey(name, database));
    if (lock) lock.by = by;
    return lock;
  }

  /** Stops following a requested name. A scan may find it again. */
  remove({ name, database }: LockName): void {
    this.locks.delete(trackedKey(identifyLock(binary(name), this.conventions).lock, database));
  }

  /**
   * Follows a name that was found, or that somebody gives.
   * @param asked absent: the profile gives it
   */
  add({ name: bytes, database }: LockName, givenBy?: string, asked?: Asked): void {
    const found = binary(bytes);
    if (isSideEntry(found)) return;
    const { lock: name, by: claims } = identifyLock(found, this.conventions);
    const key = trackedKey(name, database);
    const known = this.locks.get(key);
    const better = known?.asked && asked && CLAIMS.indexOf(asked) > CLAIMS.indexOf(known.asked);
    if (known && !better && (givenBy === undefined || known.given !== undefined)) return;
    if (this.locks.size >= MAX_LOCKS && !known) {
      this.full = true;
      return;
    }
    const glob = this.globs.find(({ matches }) => matches(bytes) || matches(bytesOfBinary(name)));
    const given = glob?.pattern ?? givenBy;
    const exact = bytesOfBinary(name);
    const lock = {
      name,
      bytes: exact,
      id: formatLockId({ name: exact, database }),
      ...(database === undefined ? {} : { database }),
      ...(given === undefined ? {} : { given }),
      ...(asked === undefined || glob ? {} : { asked }),
      claims,
      ...(glob?.by ? { by: glob.by } : known?.by ? { by: known.by, isLibraryGuess: known.isLibraryGuess } : {}),
    };
    const origin = given === undefined ? text("It was found by a scan.") : byPattern(given);
    // Looking at a lock or watching it does not make it more certain.
    const { confidence, recognised } = isDeclared(lock)
      ? ({ confidence: "pattern", recognised: origin } as const)
      : (known ?? ({ confidence: "guess", recognised: origin } as const));
    this.locks.set(key, { ...lock, confidence, recognised });
  }

  /**
   * The entries to read for a lock: all those of its convention, or those of each convention that its name suggests.
   */
  reads(lock: Tracked): Reads {
    if (lock.by) return lock.by.reads(lock.name);
    const entries = new Map<string, Reads["entries"][number]>([[lock.name, { key: lock.name, as: "any" }]]);
    const permits = this.conventions.includes(redissonPermits) ? [redissonPermits] : [];
    for (const claim of [...lock.claims, ...permits]) {
      for (const entry of claim.reads(lock.name).entries) if (!entries.has(entry.key)) entries.set(entry.key, entry);
    }
    return { entries: [...entries.values()] };
  }

  /**
   * Recognises a lock's convention by its entries on any master. Returns true if the convention has changed, so that
   * its entries must be read again.
   */
  recognise(lock: Tracked, read: readonly ReadonlyMap<string, Entry>[]): boolean {
    const before = lock.by;
    if (before?.id.startsWith("own:")) {
      lock.recognised = joined(lock, text("It matches a lock convention in the profile."));
      return false;
    }
    const order = before && before !== fallback(this.masters) ? [before, ...this.conventions] : this.conventions;
    for (const entries of read) {
      const first = recogniseAmong(order, lock.name, entries, (by, { confidence }) => this.fits(by, confidence));
      if (!first) continue;
      const found =
        (isQuorumToken(first.by, lock.name, read) && recogniseAmong([anyRedlock], lock.name, entries)) || first;
      lock.by = found.by;
      lock.confidence = isDeclared(lock) ? "pattern" : found.recognised.confidence;
      lock.isLibraryGuess = found.recognised.confidence === "guess";
      lock.recognised = joined(lock, found.recognised.how);
      return lock.by !== before;
    }
    if (!before && lock.given === undefined && read.some((entries) => entries.get(lock.name)?.type === "list")) {
      lock.by = bullmqQueue;
      return true;
    }
    const here = read.map((entries) => entries.get(lock.name)).find((entry) => entry?.type === "string");
    if (before || lock.given === undefined || !here) return false;
    // A key that the user only wants to see counts as a lock if its content is recognised, or at least if it expires.
    if (lock.asked === "key" && here.ttl === null) return false;
    lock.recognised = joined(lock, text("It is a string written by an unknown library."));
    // A number that never expires may be the permits of a semaphore, which shows when one is taken.
    if (decimal(here) !== undefined && here.ttl === null) return false;
    lock.by = fallback(this.masters);
    return true;
  }

  /**
   * Whether a convention fits the profile. With several masters, a string more likely belongs to a quorum lock than to
   * a guessed single-server library.
   */
  private fits({ quorum }: Convention, confidence: Confidence): boolean {
    return this.masters === 1 || quorum || confidence !== "guess";
  }

  /**
   * Drops a name that only a scan has found, if it is no lock or has been free for long.
   * @param there whether a readable entry exists under its name; `known`: it is or may be a lock
   */
  settle(
    lock: Tracked,
    { free, known, there, now }: { free: boolean; known: boolean; there: boolean; now: number },
  ): void {
    if (!free) delete lock.freeSince;
    else lock.freeSince ??= now;
    const long = lock.freeSince !== undefined && now - lock.freeSince > KEPT_FREE;
    if (lock.given === undefined && !known && there) this.passed.add(lock.bytes, lock.database);
    if (lock.given === undefined && (!known || long)) this.locks.delete(trackedKey(lock.name, lock.database));
    // A name that matches a pattern is dropped as well; one that was given literally stays.
    else if (lock.given !== undefined && long && lock.asked === undefined && bytesDiffer(lock))
      this.locks.delete(trackedKey(lock.name, lock.database));
    if (this.locks.size < MAX_LOCKS) this.full = false;
  }
}

/** Whether the profile or a program says that the name is a lock. */
const isDeclared = ({ given, asked }: Pick<Tracked, "given" | "asked">): boolean =>
  given !== undefined && (asked === undefined || asked === "lock");

const bytesDiffer = ({ given = "", name }: Tracked): boolean => Buffer.from(given, "utf8").toString("latin1") !== name;

const byPattern = (given: string): Text => text("It is listed in the profile or was added manually ({0}).", given);

const joined = (lock: Tracked, how: Text): Text =>
  isDeclared(lock) ? text("It is listed in the profile or was added manually ({0}). {1}", lock.given ?? "", how) : how;

/** Converts the reads of a lock to the source's form, in which names are bytes. */
export const asRequest = ({ name, bytes, database }: Tracked, { entries, channels }: Reads): LockReads => ({
  name: bytes,
  ...(database === undefined ? {} : { database }),
  entries: entries.map((entry) => ({ ...entry, key: entry.key === name ? bytes : bytesOfBinary(entry.key) })),
  ...(channels ? { channels: channels.map(bytesOfBinary) } : {}),
});

/**
 * Whether several masters have the same token, although its library makes a new one for each hold on a single server.
 * The token then belongs to a quorum lock, and has that library's shape by chance, as one in 2,600 of node-redlock's do.
 */
function isQuorumToken(by: Convention, name: string, read: readonly ReadonlyMap<string, Entry>[]): boolean {
  if (by.quorum || !by.hasTokenPerHold) return false;
  const tokens = read.flatMap((entries) => wholeString(entries.get(name)) ?? []);
  return new Set(tokens).size < tokens.length;
}
