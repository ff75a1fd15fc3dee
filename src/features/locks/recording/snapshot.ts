// What a recording has seen of locks. Times are milliseconds since 1970 by the local clock.

import type { Gap } from "../../../core/contract/coverage";
import type { LockName } from "../../../core/contract/locks";
import type { PauseNote, Period } from "../../../core/contract/programs";
import type { Text } from "../../../core/text";
import type { Leveled } from "../../rules/level";
import type { NamedClient, Worker } from "./worker";

export interface Recording {
  readonly from: number;
  readonly until: number;
  /** The number of holds in all rows together. */
  readonly holds: number;
  /** The locks and patterns, beginning with those that have findings. */
  readonly rows: readonly RecordedRow[];
  /** The keys that clients have tried to lock, and that are in none of the rows. No rule has judged them. */
  readonly wanted?: readonly RecordedRow[];
  /** What else has happened to all of those keys. */
  readonly counts?: FactCounts;
  readonly findings: readonly LockFinding[];
  /** What may hide a hold or a finding, such as missed commands or a limit that was reached. */
  readonly gaps: readonly Gap[];
}

/** `refused` and `unknown` count attempts, `gaveUp` waits, `unreleased` open holds, and the others commands. */
export type FactCounts = Record<
  "refused" | "gaveUp" | "rejected" | "reentered" | "written" | "unreleased" | "unknown",
  number
>;

/** One lock, or all locks whose names differ only in an ID. */
export interface RecordedRow extends LockName {
  /** An ID that stays the same from one snapshot to the next. For a single lock, it is the `id` of its `LockStatus`. */
  readonly id: string;
  /** The locks that are still kept if `name` is a pattern, and whether there were others. */
  readonly pattern?: { readonly locks: readonly RecordedRow[]; readonly hasMore: boolean };
  readonly holds: number;
  /** How many holds ended by expiry, which is no bug by itself. It is absent if none did. */
  readonly expired?: number;
  /** The median length of the holds whose start and end were seen. It is absent if there are none. */
  readonly medianMs?: number;
  /**
   * The length of the longest hold. One that expired in use counts until its holder tried to release or renew it, and
   * an open one until now.
   */
  readonly longestMs?: number;
  /**
   * The time to live of the longest hold, or else of the latest. It is null if none was set, and absent if it is
   * unknown.
   */
  readonly ttlMs?: number | null;
  /** The length of the longest wait. It is absent if no wait was seen. */
  readonly longestWaitMs?: number;
  /** The number of workers that are seen waiting at the end of the recording. It is absent if there are none. */
  readonly waiting?: number;
  /** The waits that have lasted for seconds and still go on, the longest first. A pattern has none of its own. */
  readonly longWaits?: readonly LongWait[];
  /** The current hold, if its start was seen and its token is unique. The token is a digest. */
  readonly openHold?: { readonly since: number; readonly token: number };
  /** The current or last hold whose client is known. `to` is absent while it lasts. */
  readonly latestHold?: {
    readonly client: NamedClient;
    readonly from: number;
    readonly to?: number;
    readonly hasExpired: boolean;
  };
}

export interface LongWait extends Worker {
  /** The worker's first recorded attempt. */
  readonly since: number;
}

export type HoldRule =
  "lock-expired-in-use" | "lock-released-by-other" | "lock-deadlock" | "lock-not-released" | "lock-unsafe";

/** Whether a later release may still clear a finding of this rule. */
export const mayBeCleared = (rule: string): boolean => rule === "lock-not-released" || rule === "lock-unsafe";

/** A bug in the use of a lock. Its repetitions on the same lock are counted, and the first is described. */
export interface LockFinding extends Leveled {
  readonly rule: HoldRule;
  /** The affected lock, or the locks of a cycle in their order. */
  readonly locks: readonly (LockName & { readonly id: string })[];
  readonly at: number;
  readonly count: number;
  readonly what: Text;
  readonly why: Text;
  readonly fix: Text;
  /** Why the bug is only probable. It is absent if the bug is proven. */
  readonly doubt?: Text;
  /** The names of the clients involved, as in `Lane.client`. */
  readonly clients: readonly string[];
  /** For how long after its expiry the lock was still used. */
  readonly overrunMs?: number;
  /** The commands that prove the bug, oldest first, each as one line that is safe to show. */
  readonly commands: readonly FindingCommand[];
  /** It is present if the holder was only too slow, which a debugger can cause. */
  readonly delay?: Delay;
  /** The first occurrences of such a finding, since a pause may excuse some of them. */
  readonly occurrences?: readonly Occurrence[];
  /** Only the editor's copy has it. */
  readonly pause?: PauseNote;
}

export interface FindingCommand {
  readonly at: number;
  readonly client: string;
  readonly command: string;
  /** The worker that `client` is the label of. */
  readonly worker?: Worker;
}

export type Occurrence = Omit<LockFinding, "locks" | "count" | "occurrences">;

/** A period of a hold. Had it been shorter by `excessMs`, there would be no finding. */
export interface Delay extends Period {
  readonly client?: NamedClient;
  readonly excessMs: number;
}

/** Who held one lock and who waited: around its first finding, or else lately. */
export interface HoldTimeline {
  readonly from: number;
  readonly until: number;
  readonly lanes: readonly Lane[];
  /** The periods in which two clients both acted as the holder. */
  readonly overlaps: readonly { readonly from: number; readonly until: number }[];
  /** The lock's events, oldest first. */
  readonly events: readonly HoldEvent[];
  /** Whether the lock had further holds, attempts or clients, which the timeline leaves out. */
  readonly isPart: boolean;
}

export interface Lane {
  /**
   * The client's name, or else its address, as one line that is safe to show. It is absent if the holder is unknown.
   */
  readonly client?: string;
  readonly spans: readonly Span[];
}

export interface Span {
  /** What the client did. With "lost", it still acted as the holder, but the lock had expired or was deleted. */
  readonly state: "holds" | "waits" | "lost";
  readonly from: number;
  readonly until: number;
}

export interface HoldEvent {
  readonly at: number;
  readonly client?: string;
  readonly what:
    | "found"
    | "acquired"
    | "renewed"
    | "released"
    | "expired"
    | "lateRelease"
    | "lateRenewal"
    | "deleted"
    | "refusedRelease"
    | "waiting"
    | keyof FactCounts;
  /** The event in words, such as "Refused 11 times in 2 s". */
  readonly text: Text;
}
