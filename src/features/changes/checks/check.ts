import type { Gap } from "../../../core/contract/coverage";
import type { Change } from "../change";
import type { Consumption } from "../consumption";
import type { Finding, RuleId } from "../finding";
import type { ChangesHost } from "../host";
import type { PlaceMark } from "../marks/place-mark";
import type { QueueActivity } from "../queue-activity";

/** Reads what a rule of rules/ needs beside the changes, and applies the rule. */
export interface Check {
  /** Called for each place while it is marked. What it reads of that moment stays in the returned function. */
  start(host: ChangesHost, mark: PlaceMark, signal: AbortSignal): RunCheck | Promise<RunCheck>;
}

/** A rejection with a `Failure` becomes a gap. */
export type RunCheck = (comparison: CheckedComparison) => Promise<CheckResult>;

export interface CheckedComparison {
  /** those of the place, without the keys of job queues; empty only for a check with `runsWithoutChanges` */
  readonly changes: readonly Change[];
  /** true: the program is stopped at a breakpoint, so it may still release its locks and read its records */
  readonly isPaused: boolean;
  /** true: the program is known to have exited, although servers may still list its consumers */
  readonly hasEnded?: boolean;
  readonly signal: AbortSignal;
}

export interface CheckResult {
  readonly findings: readonly Finding[];
  /** Those of its rules that had something to examine; absent: all. */
  readonly applied?: readonly RuleId[];
  readonly consumed?: readonly Consumption[];
  readonly queues?: readonly QueueActivity[];
  /** what could not be checked */
  readonly gaps?: readonly Gap[];
}

/** What a place has: items, the records of a log, or locks that can be recognized. */
export type PlaceContent = "items" | "records" | "locks";

export interface ListedCheck {
  /** Several if they share what the check reads. */
  readonly rules: readonly RuleId[];
  readonly check: Check;
  /** Without this, a place does not count as checked by the rule. */
  readonly needs?: PlaceContent;
  /** true: it also runs where nothing was written, since a run may only consume. */
  readonly runsWithoutChanges?: boolean;
  /** true: it also gets the keys of a job queue that only received jobs, and has no finding. */
  readonly seesIdleQueues?: boolean;
  /** For the findings of its rules that have a `symptom`. Any other is still there while one of its items is unchanged. */
  readonly recheck?: Recheck;
}

/**
 * Whether a finding is still there after a later run in which its rule is silent; undefined if that is unknown, as for
 * the symptom of another check. The rule alone cannot tell, since what the first run left has become the usual state.
 */
export type Recheck = (finding: Finding, run: LaterRun) => boolean | undefined | Promise<boolean | undefined>;

export interface LaterRun {
  readonly host: ChangesHost;
  /** The later mark. Its `readDocument` reads the side "after" of each of `items`. */
  readonly mark: PlaceMark;
  /** The finding's items that still exist, and the siblings that this run wrote. Of a topic, only the new records. */
  readonly items: readonly Change[];
  readonly queues?: readonly QueueActivity[];
  readonly signal: AbortSignal;
}
