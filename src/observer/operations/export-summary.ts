import type { ApiBaselineComparison, ApiChangeFinding, ApiChangeGroup } from "../../api";
import { formatAddress } from "../../core/address";
import { inSlices } from "../../core/deadline";
import { compareRun, findExample, type RunComparison } from "../../features/changes/baseline/compare-run";
import { describeDifference, toLine } from "../../features/changes/baseline/describe";
import type { Change } from "../../features/changes/change";
import { applyExclusions, findGroupPlace } from "../../features/changes/exclusion";
import { describeFailure } from "../../features/changes/failed-commands";
import type { Finding } from "../../features/changes/finding";
import { type ChangeGroup, type GroupedReport, groupChanges } from "../../features/changes/groups";
import { findHints, type HintSource, type ReportHints } from "../../features/changes/hints";
import type { JudgedFinding, JudgedReport } from "../../features/changes/judge";
import type { Mark } from "../../features/changes/mark";
import { describeActivity } from "../../features/changes/queue-activity";
import { CHANGE_RULES } from "../../features/rules/catalog";
import { maskAt } from "../masking/mask-at";
import type { Call, ChangesSummary } from "./call";
import { findVisibleParts, findVisibleQuotes, screenFinding } from "./screen-changes";

const MAX_GROUPS = 400;
/** The links of a larger finding are made when they are read, since each page of a report has all findings. */
const MAX_EAGER_LINKS = 10_000;
const MAX_HINTS_OF_GROUP = 5;

export interface SummarizedReport extends JudgedReport {
  readonly grouped: GroupedReport;
  readonly hints: ReportHints["hints"];
  readonly comparison?: RunComparison;
  /** For an agent: what it may see of each finding. */
  readonly visible: ReadonlyMap<Finding, (part: string) => boolean>;
}

/** An agent's hints come from masked values, so that they tell nothing about a masked field. */
export async function summarizeReport(
  { observer, mask, signal, frontEnd }: Call,
  mark: Mark,
  whole: JudgedReport,
): Promise<SummarizedReport> {
  const { shapes, previousRun } = whole;
  const baseline = shapes && (previousRun ?? frontEnd.chooseBaseline?.(shapes));
  const report = baseline?.ignore.length && shapes ? applyExclusions(whole, baseline, shapes) : whole;
  const grouped = await inSlices(groupChanges(report), signal);
  const source: HintSource = { comparedAt: report.comparedAt, readValues: mark.createReader(mask) };
  const { hints } = await findHints(grouped.groups.slice(0, MAX_GROUPS), source, signal);
  const visible = new Map<Finding, (part: string) => boolean>();
  for (const [change, findings] of mask ? grouped.flagged : [])
    for (const finding of findings) {
      if (!mask || !CHANGE_RULES[finding.rule].quotesData || finding.quotes || finding.items[0] !== change) continue;
      const own = maskAt(observer, mask, change.address);
      visible.set(finding, findVisibleParts(finding, change, own, await source.readValues(change, signal)));
    }
  for (const [finding, quoted] of mask ? await inSlices(findQuoted(report), signal) : []) {
    const values = await Promise.all(quoted.map((change) => source.readValues(change, signal)));
    visible.set(finding, findVisibleQuotes(finding, values));
  }
  // A finding says it better.
  return {
    ...report,
    comparison: baseline && compareRun(baseline, shapes),
    grouped,
    visible,
    hints: hints.filter(({ changes }) => changes.some((one) => !grouped.flagged.has(one))),
  };
}

/** The changes from which each finding with `quotes` has them. */
function* findQuoted({ findings, queues }: JudgedReport): Generator<void, ReadonlyMap<Finding, readonly Change[]>> {
  const quoting = findings.flatMap((one) =>
    one.quotes ? [[one, new Set(one.quotes.from.map(formatAddress))] as const] : [],
  );
  const changes = new Map<string, Change>();
  for (const queue of quoting.length ? queues : [])
    for (const change of queue.changes) if (changes.set(formatAddress(change.address), change).size % 500 === 0) yield;
  return new Map(quoting.map(([finding, keys]) => [finding, [...keys].flatMap((key) => changes.get(key) ?? [])]));
}

export async function exportSummary<Link>(call: Call<Link>, report: SummarizedReport): Promise<ChangesSummary<Link>> {
  const { frontEnd, screen, signal, render } = call;
  const { findings, previous, grouped, hints } = report;
  await screen?.prepare(
    [...findings, ...previous]
      .flatMap(({ items }) => items.map(({ address }) => address))
      .concat(hints.map(({ group }) => group.first.address)),
    signal,
  );
  const hint = [...(report.caveats ?? []), ...report.settingProblems, report.storeProblem]
    .flatMap((problem) => (problem ? render(problem) : []))
    .join("\n");
  return {
    total: report.changes.length,
    findings: findings.map((one) => exportFinding(call, one, report.visible.get(one))),
    warnings: [],
    previous: previous.map((one) => ({ ...exportFinding(call, one), status: one.status, repeated: one.isRepeated })),
    groups: grouped.groups.slice(0, MAX_GROUPS).map((group) => exportGroup(call, group, hints)),
    totalGroups: grouped.groups.length,
    consumed: report.consumed.map(({ address, isExact, text: sentence, ...figures }) => ({
      uri: frontEnd.toLink(address),
      ...figures,
      exact: isExact,
      text: render(sentence),
    })),
    jobQueues: report.queues.map((queue) => ({
      id: queue.id,
      uri: frontEnd.toLink(queue.address),
      library: queue.library,
      ...(queue.name !== undefined && { name: queue.name }),
      ...queue.counts,
      exact: queue.partial.length === 0,
      changes: queue.changes.length,
      text: render(describeActivity(queue)),
    })),
    ...(report.failedCommands && {
      failedCommands: report.failedCommands.map((one) => ({
        uri: frontEnd.toLink(one.address),
        command: one.command,
        count: one.count,
        codes: one.codes,
        exact: one.isExact,
        text: render(describeFailure(one)),
      })),
    }),
    ignored: report.ignored,
    checked: report.checked,
    unchecked: (screen?.screenCoverage(report.coverage) ?? report.coverage).gaps.map(({ why }) => render(why)),
    ...(hint && { hint }),
    ...(report.comparison && { baseline: exportDifferences(call, report.comparison) }),
  };
}

function exportFinding<Link>(
  { frontEnd, screen, render }: Call<Link>,
  finding: JudgedFinding,
  isVisible?: (part: string) => boolean,
): ApiChangeFinding<Link> {
  const { rule, severity, items } = finding;
  const { subject, text: sentence } = screen ? screenFinding(screen, finding, isVisible) : finding;
  const exported = { rule, severity, subject, text: render(sentence), fix: render(CHANGE_RULES[rule].fix) };
  const listLinks = () => items.map(({ address }) => frontEnd.toLink(address));
  if (screen || items.length <= MAX_EAGER_LINKS) return { ...exported, uris: listLinks() };
  let uris: readonly Link[] | undefined;
  return {
    ...exported,
    get uris() {
      uris ??= listLinks();
      return uris;
    },
  };
}

export function exportGroup<Link>(
  { frontEnd, render }: Call<Link>,
  group: ChangeGroup,
  hints: ReportHints["hints"],
): ApiChangeGroup<Link> {
  const { first, name, counts, queue } = group;
  const unusual = hints
    .filter((hint) => hint.group === group)
    .slice(0, MAX_HINTS_OF_GROUP)
    .map(({ text, changes }) => ({
      text: render(text),
      count: changes.length,
      example: frontEnd.toLink((changes[0] ?? first).address),
    }));
  const place = findGroupPlace(first, name) ?? {
    ...first.address,
    path: first.address.path.slice(0, first.name.scope && !queue ? 1 : 0),
  };
  return {
    uri: frontEnd.toLink(place),
    name,
    ...counts,
    ...(queue && { jobQueue: queue.id }),
    ...(unusual.length > 0 && { unusual }),
  };
}

const exportDifferences = <Link>(
  { frontEnd, render }: Call<Link>,
  { patterns, uncompared }: RunComparison,
): ApiBaselineComparison<Link> => ({
  differences: patterns.flatMap((of) =>
    of.differences.map((one) => {
      const example = findExample(one, of);
      return {
        pattern: of.pattern,
        ...toLine(one),
        text: render(describeDifference(one, of)),
        ...(example && { example: frontEnd.toLink(example.address) }),
      };
    }),
  ),
  uncompared: uncompared.map(render),
});
