import type { Missing, Problem } from "../../core/contract/lag";
import type { ExtendPlan, ReleasePlan } from "../../core/contract/lock-actions";
import type { DiscoveryCoverage, LockClient } from "../../core/contract/locks";
import type { Text } from "../../core/text";
import type { Leveled } from "../rules/level";
import type { LockFinding } from "./recording/snapshot";

/** The states of a lock, worst first. A "whole" quorum is not among them: then the lock's own state applies. */
export const LOCK_STATES = [
  /** two or more holders on different masters, and none has a quorum: nobody holds it, and everybody is kept out */
  "split",
  /** the name holds something else: every acquire fails */
  "notLockShaped",
  /** held without a time to live: nothing but its holder (or a person) will ever free it */
  "leaked",
  /** renewed for longer than the limit, as by a watchdog that outlived its unlock */
  "stuck",
  /** its job is active, and nobody holds it: the worker is gone */
  "stalled",
  /** a quorum, but not on every master: one more loss, and it is gone */
  "fragile",
  /** left on fewer masters than a quorum, by one holder: nobody holds it */
  "residue",
  /** the state depends on masters that do not respond, or on entries that could not be read */
  "unknown",
  "expiring",
  /** another holder than in the sample before */
  "handedOver",
  /** its work is done; it is kept so that nobody starts too early (ShedLock's lockAtLeastFor) */
  "coolingDown",
  /** its time to live rose since the sample before */
  "renewing",
  "held",
  "free",
  /** a key that a person has asked for, and nothing shows that it is a lock */
  "plain",
] as const;

export type LockState = (typeof LOCK_STATES)[number];

/** The position of a lock in the order from worst to best. A warning comes before "stuck", whose holder is alive. */
export const rankLock = ({ state, warning }: Pick<LockStatus, "state" | "warning">): number =>
  warning ? LOCK_STATES.indexOf("stuck") - 0.5 : LOCK_STATES.indexOf(state);

/**
 * How a convention was recognised. pattern: by the profile · shape: nothing else looks like it · guess: other values
 * may look the same
 */
export type Confidence = "pattern" | "shape" | "guess";

/** The state of the lock panel at one moment. */
export interface LockSnapshot {
  /** milliseconds since 1970 */
  readonly takenAt: number;
  readonly masters: readonly MasterStatus[];
  /** the database of the locks that name none; absent: the system has no databases */
  readonly database?: string;
  /** worst first; those with a warning by how long they have been held, the others by name */
  readonly locks: readonly LockStatus[];
  /** Deadlocks among locks that queue their waiters on the server. They change no state. Absent if there are none. */
  readonly findings?: readonly LockFinding[];
  /** What the connection's recording had found at this moment. Its locks may have no row. */
  readonly recorded?: readonly LockFinding[];
  /** absent where nothing was scanned */
  readonly coverage?: ScanCoverage;
  readonly missing: readonly Missing[];
}

/** What the present round of the scan has seen so far. */
export interface ScanCoverage extends DiscoveryCoverage {
  /** when the last complete round began, in milliseconds since 1970; absent: there was none yet */
  readonly completeAt?: number;
}

export interface MasterStatus {
  readonly id: string;
  readonly problem?: Problem;
  /**
   * its clock's offset from the local one in milliseconds (positive: ahead), and the max error; absent if it reports no
   * time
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
  /** unique in the snapshot, the same from one to the next: the name's segment, with `@<master>` where it is that master's alone */
  readonly id: string;
  readonly name: Uint8Array;
  /** absent: the connection's own; the id begins with it then */
  readonly database?: string;
  /** its id in `CONVENTIONS`, or `own:<pattern>`; the title is a product's name or "SET NX lock" */
  readonly convention: { readonly id: string; readonly title: Text };
  /** true if the title is a guess: it may be no lock, or one of another library */
  readonly isGuess: boolean;
  readonly confidence: Confidence;
  /** true if it is listed only because it was requested, not because of the profile or a scan */
  readonly asked: boolean;
  /** how it was recognised, as a sentence */
  readonly recognised: Text;
  readonly state: LockState;
  /** the rule that gave the state, with its inputs, in one sentence */
  readonly rule: Text;
  /** set if it has been held long without a renewal; its state does not change */
  readonly warning?: Text;
  /** A finding about it that needs attention. Like `level`, it is set before the snapshot is shared. */
  finding?: LockFinding;
  /** true if a long hold gets no warning: it is an election, or may be no lock at all */
  readonly mayBeHeldLong?: boolean;
  /** True if several of its latest holds seem to have lasted until it expired. That is no bug by itself. */
  readonly oftenExpires?: boolean;
  /** how it was recognised, how its hold time is known, and what its library implies */
  readonly reasons: readonly Text[];
  /** what a person can check with the system's own tool: the rule first, then how it was recognised, then each fact */
  readonly evidence: readonly Text[];
  /** none: free, or nobody has a quorum (then `masters` has who holds what) */
  readonly holders: readonly Holder[];
  /** a lower bound in milliseconds for the holder that has held it longest; absent: nobody holds it */
  readonly heldForMs?: number;
  /** the same as a time of the local clock, for counting up */
  readonly heldSince?: number;
  /** the shortest time to live on the holder's masters in milliseconds; null: never expires; absent: free or unknown */
  readonly ttlMs?: number | null;
  /** the same as a time of the local clock, for counting down */
  readonly expiresAt?: number;
  /** true: it has no time to live, and ends with the session of its holder */
  readonly endsWithSession?: boolean;
  /** the largest time to live seen for this hold in milliseconds: what it was acquired or renewed with */
  readonly largestTtlMs?: number;
  /** how often its holder has acquired it (reentrancy), or how many permits are taken, where the library counts */
  readonly acquiredCount?: number;
  /** 64 bits: decimal */
  readonly fencing?: string;
  /** only of a lock over more than one master */
  readonly quorum?: Quorum;
  readonly waiters: Waiters;
  /** in the order of the snapshot's masters */
  readonly masters: readonly LockAtMaster[];
  /** oldest first, bounded */
  readonly timeline: readonly TimelineEntry[];
  /** the changes that would be safe, if the profile allows edits */
  readonly release?: ReleasePlan;
  /** `ttl` is a suggestion: the largest seen */
  readonly extend?: ExtendPlan;
}

export interface Holder {
  /** identifies the hold in its library's own terms, in one line that is safe to show */
  readonly id: string;
  /** the value as its document shows it, if a serializer wrote it; one line that is safe to show */
  readonly decoded?: string;
  /** the parts of it that the library wrote: uuid, thread, host, pid, owner; times in milliseconds since 1970 */
  readonly parts: readonly HolderPart[];
  /** of a read-write lock */
  readonly mode?: "read" | "write";
  readonly count?: number;
  /** of its own permit or read hold, in milliseconds since 1970 by the server's clock, where that differs from the lock's */
  readonly until?: number;
  /** the holder's connection, if it is certain (address, name or pid match) */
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
  /** number of masters that have the most frequent value */
  readonly have: number;
  readonly need: number;
  /** number of masters in the profile, whether or not they respond */
  readonly of: number;
  readonly unreachable: number;
  /** milliseconds: the holder's least time to live less the drift that the algorithm allows for; absent without a quorum */
  readonly validityMs?: number;
}

/**
 * The waiters of a lock. "unknown", never 0, if the library leaves no trace of them. Unless `exact`, `count` is a lower
 * bound.
 */
export type Waiters =
  | "unknown"
  | { readonly count: number; readonly exact: boolean; readonly order?: readonly Waiter[] };

export interface Waiter {
  readonly id: string;
  /** when it joined the queue, in milliseconds since 1970 by the server's clock */
  readonly since?: number;
  /** when it will be passed over, in milliseconds since 1970 by the server's clock */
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
  /** milliseconds since 1970. A sampled event happened between the previous sample (`after`) and this time. */
  readonly at: number;
  readonly after?: number;
  /** found: the state in the first sample */
  readonly what: "found" | "acquired" | "renewed" | "handedOver" | "released" | "expired" | "gone" | "state";
  /** "sampled": seen by comparing two samples · "event": told by the server */
  readonly source: "sampled" | "event";
  readonly text: Text;
}
