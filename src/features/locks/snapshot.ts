import type { Missing, Problem } from "../../core/contract/lag";
import type { ExtendPlan, ReleasePlan } from "../../core/contract/lock-actions";
import type { DiscoveryCoverage, LockClient, LockName } from "../../core/contract/locks";
import type { PauseNote, ProgramMatch } from "../../core/contract/programs";
import type { Text } from "../../core/text";
import type { Leveled } from "../rules/level";
import type { HolderExit } from "./programs/lock-exits";
import type { LockFinding } from "./recording/snapshot";

/** The states of a lock, worst first. A "whole" quorum is not among them: then the lock's own state applies. */
export const LOCK_STATES = [
  /**
   * Several clients have different masters, and none has a quorum. Nobody holds the lock, and everybody is kept out.
   */
  "split",
  /** The name holds something else, so every attempt to acquire the lock fails. */
  "notLockShaped",
  /** The lock is held without a time to live, so only its holder or a person will ever free it. */
  "leaked",
  /** The lock has been renewed for longer than the limit, as by a watchdog that has outlived its unlock. */
  "stuck",
  /** The lock's job is active, but nobody holds the lock, so the worker is gone. */
  "stalled",
  /** The holder has a quorum, but not every master. */
  "fragile",
  /** One client's value remains on fewer masters than a quorum, so nobody holds the lock. */
  "residue",
  /** The state depends on masters that do not respond, or on entries that could not be read. */
  "unknown",
  "expiring",
  /** The lock has another holder than in the previous sample. */
  "handedOver",
  /** The work is done, and the lock is kept so that nobody starts too early (ShedLock's `lockAtLeastFor`). */
  "coolingDown",
  /** The time to live has risen since the previous sample. */
  "renewing",
  "held",
  "free",
  /** A person has asked for this key, but nothing shows that it is a lock. */
  "plain",
] as const;

export type LockState = (typeof LOCK_STATES)[number];

/** The position of a lock in the order from worst to best. A warning comes before "stuck", whose holder is alive. */
export const rankLock = ({ state, warning }: Pick<LockStatus, "state" | "warning">): number =>
  warning ? LOCK_STATES.indexOf("stuck") - 0.5 : LOCK_STATES.indexOf(state);

/** Whether a verdict is one that a paused holder can cause. A lock without a time to live is the code's doing. */
export const isHeldUp = ({ state, warning }: LockStatus): boolean =>
  state === "stuck" || (warning !== undefined && state !== "fragile");

/** Whether a lock is in trouble only because the user has paused its holder. The editor then raises no alert. */
export const isExcused = (lock: LockStatus): boolean => lock.pause?.kind === "own" && isHeldUp(lock);

/**
 * How a lock was recognized. With "pattern", the profile or a program declares it. With "shape", nothing else looks
 * like it. With "guess", other values may look the same.
 */
export type Confidence = "pattern" | "shape" | "guess";

/** The state of the lock panel at one moment. */
export interface LockSnapshot {
  /** When the sample was taken, in milliseconds since 1970. */
  readonly takenAt: number;
  readonly masters: readonly MasterStatus[];
  /** The database of the locks that name none. It is absent if the system has no databases. */
  readonly database?: string;
  /** The locks, worst first. Those with a warning are sorted by how long they have been held, and the others by ID. */
  readonly locks: readonly LockStatus[];
  /**
   * The deadlocks among locks that queue their waiters on the server, if there are any. They change no lock's state.
   */
  readonly findings?: readonly LockFinding[];
  /** What the connection's recording had found at this moment. Its locks may have no row. */
  readonly recorded?: readonly LockFinding[];
  /** The locks for which a running recording sees a long wait, the longest first. They may have no row either. */
  awaited?: readonly (LockName & { readonly id: string })[];
  /** The `ip:port` of the masters' other clients. They are read only while a page shows rows. */
  readonly clientAddresses?: readonly string[];
  /** How far the scan for locks has got. It is absent if nothing was scanned. */
  readonly coverage?: ScanCoverage;
  readonly missing: readonly Missing[];
}

/** What the present round of the scan has seen so far. */
export interface ScanCoverage extends DiscoveryCoverage {
  /** When the last complete round began, in milliseconds since 1970. It is absent until a round is complete. */
  readonly completeAt?: number;
}

export interface MasterStatus {
  readonly id: string;
  readonly problem?: Problem;
  /**
   * How far the master's clock is ahead of the local one, and the maximum error of that, in milliseconds. It is absent
   * if the master reports no time.
   */
  readonly clock?: { readonly offset: number; readonly error: number };
}

/**
 * The largest difference between two masters' clocks in milliseconds; undefined if fewer than two report their time.
 */
export function clockDifference(
  masters: readonly MasterStatus[],
): { readonly ms: number; readonly error: number } | undefined {
  const clocks = masters.flatMap(({ clock }) => clock ?? []);
  if (clocks.length < 2) return undefined;
  const sorted = [...clocks].sort((one, other) => one.offset - other.offset);
  const [first, last] = [sorted[0], sorted.at(-1)];
  return first && last ? { ms: last.offset - first.offset, error: first.error + last.error } : undefined;
}

export interface LockStatus extends Leveled {
  /**
   * An ID that is unique in the snapshot, and stays the same in the next. It is the result of `formatLockId`, followed
   * by `@<master>` if the lock is that master's alone.
   */
  readonly id: string;
  readonly name: Uint8Array;
  /** The lock's database. It is absent for the connection's own. */
  readonly database?: string;
  /**
   * The lock's convention. Its ID is one of `CONVENTIONS` or `own:<pattern>`, and its title is a product's name or "SET
   * NX lock".
   */
  readonly convention: { readonly id: string; readonly title: Text };
  /** Whether the convention is a guess. The key may be no lock, or one of another library. */
  readonly isGuess: boolean;
  readonly confidence: Confidence;
  /** Whether the lock is listed because it was requested, although the profile does not name it. */
  readonly asked: boolean;
  /** How the lock was recognized, as a sentence. */
  readonly recognised: Text;
  readonly state: LockState;
  /** The rule that gave the state, with its inputs, in one sentence. */
  readonly rule: Text;
  /** A warning that the lock has been held long without a renewal. It does not change the state. */
  readonly warning?: Text;
  /** A finding about the lock that needs attention. Like `level`, it is set before the snapshot is shared. */
  finding?: LockFinding;
  /** Whether a long hold gets no warning, because the lock is an election or may be no lock at all. */
  readonly mayBeHeldLong?: boolean;
  /** Whether several of the latest holds seem to have lasted until the lock expired. That is no bug by itself. */
  readonly oftenExpires?: boolean;
  /** How the lock was recognized, how its hold time is known, and what its library implies. */
  readonly reasons: readonly Text[];
  /** What a person can check with the system's own tool: the rule, how the lock was recognized, and then each fact. */
  readonly evidence: readonly Text[];
  /** The holders. There are none if the lock is free or nobody has a quorum. `masters` then shows who has what. */
  readonly holders: readonly Holder[];
  /** A lower bound in milliseconds for the longest current hold. It is absent if nobody holds the lock. */
  readonly heldForMs?: number;
  /** The start of `heldForMs` by the local clock, from which a view counts up. */
  readonly heldSince?: number;
  /**
   * The shortest time to live on the holder's masters, in milliseconds. It is null if the lock never expires, and
   * absent if the lock is free or the time is unknown.
   */
  readonly ttlMs?: number | null;
  /** The end of `ttlMs` by the local clock, to which a view counts down. */
  readonly expiresAt?: number;
  /** Whether the lock has no time to live because it ends with its holder's session, as in ZooKeeper. */
  readonly endsWithSession?: boolean;
  /** The largest time to live seen for this hold. It approximates what the lock was acquired or renewed with. */
  readonly largestTtlMs?: number;
  /** How often the holder has acquired a reentrant lock, or how many permits are taken, if the library counts that. */
  readonly acquiredCount?: number;
  /** The fencing token in decimal digits, since it has 64 bits. */
  readonly fencing?: string;
  /** The quorum of a lock that spans several masters, or several entries of one server. */
  readonly quorum?: Quorum;
  readonly waiters: Waiters;
  /** The number of waiters that a running recording sees. Only pages use it, so programs get the same without one. */
  recordedWaiters?: number;
  /** The process or container that holds the lock. Like the next two, programs do not get it. */
  holderProgram?: ProgramMatch;
  holderExit?: HolderExit;
  pause?: PauseNote;
  /** The lock's state on each of its masters, in the order of the snapshot's masters. */
  readonly masters: readonly LockAtMaster[];
  /** The lock's latest events, oldest first. */
  readonly timeline: readonly TimelineEntry[];
  /** The plan for releasing the lock safely, which can be applied if the profile allows edits. */
  readonly release?: ReleasePlan;
  /** The plan for extending the lock safely. Its `ttl` is only a suggestion, namely the largest one seen. */
  readonly extend?: ExtendPlan;
}

export interface Holder {
  /** What identifies the hold in its library's own terms, as one line that is safe to show. */
  readonly id: string;
  /** The decoded value if a serializer wrote it, as one line that is safe to show. */
  readonly decoded?: string;
  /** What the library has stored about the holder, such as its host and thread. Times are milliseconds since 1970. */
  readonly parts: readonly HolderPart[];
  /** The side of a read-write lock that the holder has. */
  readonly mode?: "read" | "write";
  readonly count?: number;
  /**
   * When the holder's own permit or read hold expires, if that differs from the lock. It is in milliseconds since 1970
   * by the server's clock.
   */
  readonly until?: number;
  /** The holder's connection, if exactly one client's name contains the holder's ID, or its host and process ID. */
  readonly client?: LockClient;
}

export interface HolderPart {
  readonly part:
    | "uuid"
    | "thread"
    | "host"
    | "pid"
    | "owner"
    | "since"
    | "token"
    | "job"
    | "permit"
    | "path"
    | "session";
  readonly value: string | number;
}

export interface Quorum {
  readonly state: "whole" | "fragile" | "split" | "residue" | "free" | "unknown";
  /** The number of masters that have the most frequent value. */
  readonly have: number;
  readonly need: number;
  /** The number of masters in the profile, whether or not they respond. */
  readonly of: number;
  readonly unreachable: number;
  /**
   * The holder's shortest time to live, less the clock drift that the algorithm allows for. It is absent without a
   * quorum.
   */
  readonly validityMs?: number;
}

/**
 * The waiters of a lock. They are "unknown", never 0, if the library leaves no trace of them. Unless `exact` is true,
 * `count` is a lower bound.
 */
export type Waiters =
  "unknown" | { readonly count: number; readonly exact: boolean; readonly order?: readonly Waiter[] };

export interface Waiter {
  readonly id: string;
  /** When the waiter joined the queue, in milliseconds since 1970 by the server's clock. */
  readonly since?: number;
  /** When the waiter will be passed over, in milliseconds since 1970 by the server's clock. */
  readonly deadline?: number;
}

export interface LockAtMaster {
  readonly master: string;
  readonly state: "held" | "free" | "unreachable" | "unreadable" | "notLockShaped";
  readonly holders: readonly Holder[];
  readonly ttlMs?: number | null;
  readonly problem?: Problem;
}

export interface TimelineEntry {
  /**
   * When the event was seen, in milliseconds since 1970. A sampled event happened between the previous sample (`after`)
   * and this time.
   */
  readonly at: number;
  readonly after?: number;
  /** What happened. "found" stands for the state in the first sample. */
  readonly what: "found" | "acquired" | "renewed" | "handedOver" | "released" | "expired" | "gone" | "state";
  /** How the event is known: by comparing two samples, or from a notification of the server. */
  readonly source: "sampled" | "event";
  readonly text: Text;
}
