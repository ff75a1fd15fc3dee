// What a recording has seen of locks. Times are milliseconds since 1970 by the local clock.
import type { Gap } from "../../../core/contract/coverage";
import type { LockName } from "../../../core/contract/locks";
import type { Text } from "../../../core/text";
import type { Leveled } from "../../rules/level";

export interface Recording {
  readonly from: number;
  readonly until: number;
  /** the sum over all rows */
  readonly holds: number;
  /** those with findings first */
  readonly rows: readonly RecordedRow[];
  readonly findings: readonly LockFinding[];
  /** what may hide a hold or a finding: missed commands, or a limit that was reached */
  readonly gaps: readonly Gap[];
}

/** One lock, or all locks whose names differ only in an ID. */
export interface RecordedRow extends LockName {
  /** For a lock, the `id` of its `LockStatus`. The same from one snapshot to the next. */
  readonly id: string;
  /** Set if `name` is a pattern: the locks that are still kept, and whether there were others. */
  readonly pattern?: { readonly locks: readonly RecordedRow[]; readonly hasMore: boolean };
  readonly holds: number;
  /** How many holds ended by expiry, which is no bug by itself. Absent if none did. */
  readonly expired?: number;
  /** of the holds whose start and end were seen; absent if there are none */
  readonly medianMs?: number;
  /** A hold that expired in use counts until its holder tried to release or renew it, and an open one until now. */
  readonly longestMs?: number;
  /** of the longest hold, or else of the latest; null: none was set; absent: unknown */
  readonly ttlMs?: number | null;
  /** absent: no wait was seen */
  readonly longestWaitMs?: number;
  /** The current hold, if its start was seen and its token is unique. The token is a digest. */
  readonly openHold?: { readonly since: number; readonly token: number };
}

export type HoldRule =
  | "lock-expired-in-use"
  | "lock-released-by-other"
  | "lock-deadlock"
  | "lock-not-released"
  | "lock-unsafe";

/** Whether a rule fails a check only with `--strict`. */
export const isStrictRule = (rule: string): boolean => rule === "lock-not-released" || rule === "lock-unsafe";

/** A bug in the use of a lock. Its repetitions on the same lock are counted, and the first is described. */
export interface LockFinding extends Leveled {
  readonly rule: HoldRule;
  /** one lock, or those of a cycle in its order */
  readonly locks: readonly (LockName & { readonly id: string })[];
  readonly at: number;
  readonly count: number;
  readonly what: Text;
  readonly why: Text;
  readonly fix: Text;
  /** Why it is only probable. Absent if it is proven. */
  readonly doubt?: Text;
  /** the names of those involved, as in `Lane.client` */
  readonly clients: readonly string[];
  /** how long after its expiry the lock was still used */
  readonly overrunMs?: number;
  /** the commands that prove it, oldest first, each as one line that is safe to show */
  readonly commands: readonly { readonly at: number; readonly client: string; readonly command: string }[];
}

/** Who held one lock and who waited: around its first finding, or else lately. */
export interface HoldTimeline {
  readonly from: number;
  readonly until: number;
  readonly lanes: readonly Lane[];
  /** when two clients both acted as the holder */
  readonly overlaps: readonly { readonly from: number; readonly until: number }[];
  /** oldest first */
  readonly events: readonly HoldEvent[];
  /** true if the lock had further holds or clients */
  readonly isPart: boolean;
}

export interface Lane {
  /** The client's name, or else its address, as one line that is safe to show. Absent: the holder is unknown. */
  readonly client?: string;
  readonly spans: readonly Span[];
}

export interface Span {
  /** lost: the client still acted as the holder, but the lock had expired or was deleted */
  readonly state: "holds" | "waits" | "lost";
  readonly from: number;
  readonly until: number;
}

export interface HoldEvent {
  readonly at: number;
  readonly client?: string;
  readonly what: "found" | "acquired" | "renewed" | "released" | "expired" | "lateRelease" | "lateRenewal" | "deleted";
  /** "Acquired, after 39 attempts" */
  readonly text: Text;
}
