// The list above the table: findings, what became of earlier ones, and hints.
import { count, type Text, text } from "../../../core/text";
import { type EarlierStatus, listEarlier } from "../../../features/changes/earlier-findings";
import { repeatsFinding } from "../../../features/changes/finding";
import type { JudgedFinding, JudgedReport } from "../../../features/changes/judge";
import { CHANGE_RULES } from "../../../features/rules/catalog";
import type { FindingLine } from "../../../webview/panel/protocol/overview";
import type { TableWriter } from "../table-writer";
import { describeHint } from "./change-texts";
import type { Selected } from "./selection";

export const MAX_FINDINGS = 100;
const MAX_HINTS = 20;

const STATUS_WORDS: Readonly<Record<EarlierStatus, Text>> = {
  stillThere: text("still there"),
  unknown: text("not checked"),
  gone: text("gone"),
};

const STATUS_HELP: Readonly<Record<EarlierStatus, Text>> = {
  stillThere: text("An earlier run had this finding, and it still applies."),
  unknown: text("An earlier run had this finding. This run did not write there, or the items could not be read."),
  gone: text("An earlier run had this finding, and it no longer applies."),
};

/** All findings that have a line, by its ID. */
export const indexFindings = (report: JudgedReport, { grouped }: Selected): ReadonlyMap<string, JudgedFinding> =>
  new Map([
    ...grouped.findings,
    ...[...listEarlier(report, "unknown"), ...listEarlier(report, "gone")].map(
      (one, at) => [`earlier ${at}`, one] as const,
    ),
  ]);

export function buildFindingLines(report: JudgedReport, selected: Selected, write: TableWriter): FindingLine[] {
  const findings = [...indexFindings(report, selected)].slice(0, MAX_FINDINGS).map(([value, finding]): FindingLine => {
    const { rule, searchText, severity } = finding;
    const earlier =
      report.previous.find((one) => one === finding) ??
      report.previous.find((one) => one.isRepeated && repeatsFinding(finding, one));
    const status = earlier?.status;
    const help = [status && STATUS_HELP[status], status !== "gone" && CHANGE_RULES[rule].fix];
    return {
      facet: "finding",
      value,
      rule,
      label: write.say(finding.text),
      ...(status && { tag: write.say(STATUS_WORDS[status]) }),
      tone: selected.grouped.findings.has(value) ? severity : "muted",
      help: help.flatMap((line) => (line ? write.say(line) : [])).join(" "),
      actions: status === "gone" ? [] : searchText ? ["find", "ignore"] : ["ignore"],
    };
  });
  const toHintLine = (value: string, label: Text): FindingLine => ({
    facet: "finding",
    value,
    label: write.say(label),
    tag: write.say(text("hint")),
    tone: "info",
    help: write.say(text("A few items differ from the rest of their group, which may be intended.")),
    actions: [],
  });
  const hints = [...selected.hints].slice(0, MAX_HINTS).map(([value, hint]) => toHintLine(value, describeHint(hint)));
  const rest = selected.hints.size - hints.length;
  if (rest) hints.push(toHintLine("more hints", text("and {0} more", count(rest))));
  return findings.toSpliced(selected.grouped.findings.size, 0, ...hints);
}
