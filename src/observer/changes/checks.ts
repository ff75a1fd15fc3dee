import type { Gap } from "../../core/contract/coverage";
import type { Change } from "../../features/changes/change";
import type { Finding } from "../../features/changes/finding";
import type { Observer } from "../observer";
import type { LocationMark } from "./location-mark";

/** Reads what a rule of features/changes/rules needs beside the changes, and applies the rule. */
export interface Check {
  /** Called for each location while it is marked. What it reads of that moment stays in the returned function. */
  start(observer: Observer, mark: LocationMark, signal: AbortSignal): RunCheck | Promise<RunCheck>;
}

/** A rejection with a `Failure` becomes a gap. */
export type RunCheck = (comparison: CheckedComparison) => Promise<CheckResult>;

export interface CheckedComparison {
  /** those of the location; never empty */
  readonly changes: readonly Change[];
  /** true: the program is stopped at a breakpoint, so it may still release its locks and read its records */
  readonly isPaused: boolean;
  readonly signal: AbortSignal;
}

export interface CheckResult {
  readonly findings: readonly Finding[];
  /** what could not be checked */
  readonly gaps?: readonly Gap[];
}
