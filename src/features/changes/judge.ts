import type { Gap } from "../../core/contract/coverage";
import { type Text, text } from "../../core/text";
import { CHANGE_RULES } from "../rules/catalog";
import type { Severity } from "../rules/level";
import { FindingPolicy } from "../rules/policy";
import type { ChangeReport } from "./change";
import type { Finding, RuleId } from "./finding";

export interface JudgedFinding extends Finding {
  readonly severity: Severity;
}

/** A comparison with the results of its rules, before the user's settings are applied. */
export interface CheckedReport extends ChangeReport {
  /** All that the rules have found, also what the user ignores. */
  readonly found: readonly Finding[];
  /** The rules that were applied to some changes. */
  readonly checked: readonly RuleId[];
  /** What could not be checked for warnings. It is apart from the coverage, so that a new rule makes no result partial. */
  readonly unchecked: readonly Gap[];
}

/** A comparison as all front ends show it. */
export interface JudgedReport extends CheckedReport {
  /** The findings and warnings that are not ignored, the most severe first. */
  readonly findings: readonly JudgedFinding[];
  readonly ignored: number;
  readonly settingProblems: readonly Text[];
}

/** @param settings the raw value of `clusterObserver.findings` in each scope */
export function judgeReport(report: CheckedReport, settings: readonly unknown[]): JudgedReport {
  const policy = new FindingPolicy(settings);
  const findings = policy.apply<JudgedFinding>(
    report.found.map((finding) => ({ ...finding, severity: CHANGE_RULES[finding.rule].severity })),
  );
  return { ...report, findings, ignored: report.found.length - findings.length, settingProblems: policy.problems };
}

/** The sentence that keeps "no findings" from being read as "no bugs". */
export function describeChecked(rules: readonly RuleId[]): Text {
  if (!rules.length) return text("No rule was applied.");
  const summaries = rules
    .map((rule) => CHANGE_RULES[rule].summary)
    .reduce((first, second) => text("{0}, {1}", first, second));
  return text("The changes were checked only for: {0}.", summaries);
}
