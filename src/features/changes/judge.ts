import type { Gap } from "../../core/contract/coverage";
import { joinWithComma, type Text, text } from "../../core/text";
import { CHANGE_RULES } from "../rules/catalog";
import type { Severity } from "../rules/level";
import { FindingPolicy } from "../rules/policy";
import type { RunShapes } from "./baseline/run-shapes";
import type { Baseline } from "./baseline/shape";
import type { ChangeReport } from "./change";
import type { Consumption } from "./consumption";
import type { CountedFailure } from "./failed-commands";
import type { Finding, RuleId } from "./finding";
import type { QueueActivity } from "./queue-activity";

export interface JudgedFinding extends Finding {
  readonly severity: Severity;
}

/** A finding of an earlier run, checked again. */
export interface PreviousFinding extends Finding {
  /** "unknown": this run did not write there, or its items could not be read. */
  readonly status: "stillThere" | "gone" | "unknown";
  /** true: a finding of this run repeats it, so a list of both shows only that one. */
  readonly isRepeated: boolean;
}

/** A comparison with the results of its rules, before the user's settings are applied. */
export interface CheckedReport extends ChangeReport {
  /** All that the rules have found, also what the user ignores. */
  readonly found: readonly Finding[];
  /** The same for the previous run. */
  readonly rechecked: readonly PreviousFinding[];
  /** Why the next run will not know these findings, or this run. */
  readonly storeProblem?: Text;
  readonly consumed: readonly Consumption[];
  readonly queues: readonly QueueActivity[];
  /** Absent if they are unknown. */
  readonly failedCommands?: readonly CountedFailure[];
  /** The rules that were applied to some changes. */
  readonly checked: readonly RuleId[];
  /** What could not be checked for warnings. It is apart from the coverage, so that a new rule makes no result partial. */
  readonly unchecked: readonly Gap[];
  /** What a reader should know about the changes, although nothing was skipped. */
  readonly caveats?: readonly Text[];
  /** Present only if it was asked for, and once the rules are checked. A paused program has none. */
  readonly shapes?: RunShapes;
  /** The shapes of the previous run of the same launch or task, if there was one. */
  readonly previousRun?: Baseline;
}

/** A comparison as all front ends show it. */
export interface JudgedReport extends CheckedReport {
  /** The findings and warnings that are not ignored, the most severe first. */
  readonly findings: readonly JudgedFinding[];
  /** Those of the previous run that are not ignored. */
  readonly previous: readonly (PreviousFinding & JudgedFinding)[];
  readonly ignored: number;
  readonly settingProblems: readonly Text[];
}

/** @param settings the raw value of `clusterObserver.findings` in each scope */
export function judgeReport(report: CheckedReport, settings: readonly unknown[]): JudgedReport {
  const policy = new FindingPolicy(settings);
  const judge = <F extends Finding>(found: readonly F[]) =>
    policy.apply<F & JudgedFinding>(found.map((one) => ({ ...one, severity: CHANGE_RULES[one.rule].severity })));
  const findings = judge(report.found);
  const ignored = report.found.length - findings.length;
  return { ...report, findings, previous: judge(report.rechecked), ignored, settingProblems: policy.problems };
}

/** The sentence that keeps "no findings" from being read as "no bugs". */
export function describeChecked(rules: readonly string[]): Text {
  if (!rules.length) return text("No rule was applied.");
  const summaries = Object.entries(CHANGE_RULES)
    .flatMap(([rule, { summary }]) => (rules.includes(rule) ? summary : []))
    .reduce(joinWithComma);
  return text("The changes were checked only for: {0}.", summaries);
}
