import type { ApiChangeFinding, ApiChanges, ApiChangeWarning } from "../../api";
import { coverageOf } from "../../core/coverage";
import { english, render } from "../../core/text";
import type { GroupedReport } from "../../features/changes/groups";
import type { JudgedFinding, JudgedReport } from "../../features/changes/judge";
import { CHANGE_RULES } from "../../features/rules/catalog";
import { screenFinding } from "../masking/screen-changes";
import type { Call } from "./call";

const MAX_GROUPS = 400;

export interface SummarizedReport extends JudgedReport {
  readonly grouped: GroupedReport;
}

/** The members of a report that are the same on each of its pages. */
export async function exportSummary<Link>(
  call: Call<Link>,
  report: SummarizedReport,
): Promise<Omit<ApiChanges<Link>, "changes" | "complete" | "coverage">> {
  const { frontEnd, screen, signal } = call;
  const { findings, previous, grouped } = report;
  await screen?.prepare(
    [...findings, ...previous].flatMap(({ addresses }) => addresses),
    signal,
  );
  const locale = english();
  const unchecked = coverageOf(0, ...report.unchecked);
  const hint = [...report.settingProblems, report.storeProblem]
    .flatMap((problem) => (problem ? render(problem, locale) : []))
    .join("\n");
  return {
    total: report.changes.length,
    findings: findings
      .filter(({ isWarning }) => !isWarning)
      .map((one) => exportFinding(call, one) as ApiChangeFinding<Link>),
    warnings: findings.filter(({ isWarning }) => isWarning).map((one) => exportFinding(call, one)),
    previous: previous.map((one) => ({ ...exportFinding(call, one), status: one.status, repeated: one.isRepeated })),
    groups: grouped.groups
      .slice(0, MAX_GROUPS)
      .map((group) => ({ uri: frontEnd.toLink(group.first.address), name: group.name, ...group.counts })),
    totalGroups: grouped.groups.length,
    consumed: report.consumed.map(({ address, isExact, text: sentence, ...figures }) => ({
      uri: frontEnd.toLink(address),
      ...figures,
      exact: isExact,
      text: render(sentence, locale),
    })),
    ignored: report.ignored,
    checked: report.checked,
    unchecked: (screen?.screenCoverage(unchecked) ?? unchecked).gaps.map(({ why }) => render(why, locale)),
    ...(hint && { hint }),
  };
}

function exportFinding<Link>({ frontEnd, screen }: Call<Link>, finding: JudgedFinding): ApiChangeWarning<Link> {
  const { rule, severity, addresses } = finding;
  const { subject, text: sentence } = screen ? screenFinding(screen, finding) : finding;
  const locale = english();
  return {
    rule,
    severity,
    subject,
    text: render(sentence, locale),
    fix: render(CHANGE_RULES[rule].fix, locale),
    uris: addresses.map((address) => frontEnd.toLink(address)),
  };
}
