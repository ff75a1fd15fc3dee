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
  /** The result of the check. It is "unknown" if this run did not write there, or if the items could not be read. */
  readonly status: "stillThere" | "gone" | "unknown";
  /** True if a finding of this run repeats this one. A list of both then shows only the new one. */
  readonly isRepeated: boolean;
}

/** A comparison with the results of its rules, before the user's settings are applied. */
export interface CheckedReport extends ChangeReport {
  /** All findings of this run, including those that the user ignores. */
  readonly found: readonly Finding[];
  /** All earlier findings that were checked again, including those that the user ignores. */
  readonly rechecked: readonly PreviousFinding[];
  /** The reason why the findings or the shapes could not be stored for the next run. */
  readonly storeProblem?: Text;
  readonly consumed: readonly Consumption[];
  readonly queues: readonly QueueActivity[];
  /** The commands that servers have answered with an error since the mark. The list is absent if they are unknown. */
  readonly failedCommands?: readonly CountedFailure[];
  /** The rules that were applied to some changes. */
  readonly checked: readonly RuleId[];
  /** What a reader should know about the changes, although nothing was skipped. */
  readonly caveats?: readonly Text[];
  /**
   * The shapes of this run, if they were requested. They are absent until all rules are checked, and while the program
   * is paused.
   */
  readonly shapes?: RunShapes;
  /** The shapes of the previous run of the same launch or task, if there was one. */
  readonly previousRun?: Baseline;
}

/** A comparison as all front ends show it. */
export interface JudgedReport extends CheckedReport {
  /** The findings that are not ignored, the most severe first. */
  readonly findings: readonly JudgedFinding[];
  /** The earlier findings that are not ignored. */
  readonly previous: readonly (PreviousFinding & JudgedFinding)[];
  /** The number of this run's findings that the settings or a baseline leave out. */
  readonly ignored: number;
  readonly settingProblems: readonly Text[];
}

/**
 * Gives each finding its severity, and leaves out the ignored ones. `settings` has the raw value of
 * `clusterObserver.findings` in each scope.
 */
export function judgeReport(report: CheckedReport, settings: readonly unknown[]): JudgedReport {
  const policy = new FindingPolicy(settings);
  const judge = <F extends Finding>(found: readonly F[]) =>
    policy.apply<F & JudgedFinding>(found.map((one) => ({ ...one, severity: CHANGE_RULES[one.rule].severity })));
  const findings = judge(report.found);
  const ignored = report.found.length - findings.length;
  return { ...report, findings, previous: judge(report.rechecked), ignored, settingProblems: policy.problems };
}

/** Says what the changes were checked for, so that "no findings" is not read as "no bugs". */
export function describeChecked(rules: readonly string[]): Text {
  if (!rules.length) return text("No rule was applied.");
  const summaries = Object.entries(CHANGE_RULES)
    .flatMap(([rule, { summary }]) => (rules.includes(rule) ? summary : []))
    .reduce(joinWithComma);
  return text("The changes were checked only for: {0}.", summaries);
}
