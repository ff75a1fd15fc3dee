// The blocks of findings, of what became of earlier ones, and of hints.
import { isComplete } from "../../../../core/coverage";
import { count, plural, type Text, text } from "../../../../core/text";
import { type EarlierStatus, listEarlier } from "../../../../features/changes/earlier-findings";
import { repeatsFinding } from "../../../../features/changes/finding";
import { countMade } from "../../../../features/changes/groups";
import { describeChecked, type JudgedFinding, type JudgedReport } from "../../../../features/changes/judge";
import { CHANGE_RULES } from "../../../../features/rules/catalog";
import type { Block, Card } from "../../../../webview/panel/protocol/overview";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";
import { describeHint } from "./change-texts";
import { noteLimit } from "./difference-lines";
import { ROWS_TAB, type ShownState } from "./run-context";
import type { Selected } from "./selection";

const MAX_FINDINGS = 100;
const MAX_HINTS = 20;
/** Number of rules up to which a run without findings names them. Otherwise a click does. */
const MAX_NAMED_RULES = 3;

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

/** Calls a run clean only if everything was read, and no earlier finding may be left. */
export function titleFindings(
  total: number,
  { isPartial, hasUnchecked }: Readonly<Record<"isPartial" | "hasUnchecked", boolean>>,
): Text {
  if (total) return plural(total, "1 finding", "{0} findings");
  if (isPartial) return text("No findings in what could be read");
  return hasUnchecked ? text("No new findings") : text("No findings");
}

export const noteIgnored = (ignored: number, write: TableWriter): Sentence[] =>
  ignored
    ? [
        {
          text: write.say(plural(ignored, "Your settings ignore 1 finding.", "Your settings ignore {0} findings.")),
          tone: "muted",
        },
      ]
    : [];

export function buildFindings(state: ShownState, report: JudgedReport, selected: Selected, write: TableWriter): Block {
  const { findings, counts } = selected.grouped;
  const cards = buildCards([...findings], report, selected, write);
  const caveat = findCaveat(state);
  const isPartial = !isComplete(report.coverage);
  const title = titleFindings(findings.size, { isPartial, hasUnchecked: listEarlier(report, "unknown").length > 0 });
  const isClean = !caveat && !findings.size && (countMade(counts) > 0 || report.consumed.length > 0);
  return {
    id: "findings",
    title: write.say(caveat && !findings.size ? text("No findings so far") : title),
    cards,
    remarks: [
      ...(caveat ? [{ text: write.say(caveat), tone: "info" as const }] : []),
      ...(isClean ? [noteChecked(report, write)] : []),
      ...noteLimit(cards.length, findings.size, write),
      ...noteIgnored(report.ignored, write),
    ],
  };
}

/** Why findings may be missing. */
function findCaveat({ phase, isPartial, isPaused }: ShownState): Text | undefined {
  if (phase === "checking") return text("Checking the rules…");
  if (isPartial) return text("Not all rules were checked. Refresh to check them.");
  return isPaused ? text("The program is paused, so held locks and unread records are not reported.") : undefined;
}

function noteChecked({ checked }: JudgedReport, write: TableWriter): Sentence {
  const all = write.say(describeChecked(checked));
  if (checked.length <= MAX_NAMED_RULES) return { text: all };
  return { text: write.say(text("The changes were checked for {0} kinds of bugs.", checked.length)), note: all };
}

/** The findings that are gone, or that this run could not check. */
export function buildEarlierFindings(report: JudgedReport, selected: Selected, write: TableWriter): Block[] {
  const all = [...indexFindings(report, selected)].slice(selected.grouped.findings.size);
  if (all.length === 0) return [];
  const cards = buildCards(all, report, selected, write);
  const title = write.say(plural(all.length, "1 earlier finding", "{0} earlier findings"));
  return [{ id: "earlier", title, cards, remarks: noteLimit(cards.length, all.length, write) }];
}

const toButton = (value: string, write: TableWriter): Card["show"] => ({
  label: write.say(text("Show")),
  tab: ROWS_TAB,
  facet: "finding",
  value,
});

function buildCards(
  findings: readonly (readonly [string, JudgedFinding])[],
  { previous }: JudgedReport,
  { grouped }: Selected,
  write: TableWriter,
): Card[] {
  // Changes with the same findings share their list, so there are few lists.
  const withRows = new Set([...new Set(grouped.flagged.values())].flat());
  return findings.slice(0, MAX_FINDINGS).map(([id, finding]) => {
    const { rule, searchText, severity } = finding;
    const earlier =
      previous.find((one) => one === finding) ?? previous.find((one) => one.isRepeated && repeatsFinding(finding, one));
    const status = earlier?.status;
    const help = [status && STATUS_HELP[status], status !== "gone" && CHANGE_RULES[rule].fix];
    return {
      id,
      rule,
      // The letters were new in that run, and not in this one.
      text: write.say(
        rule === "dead-letter" && earlier === finding ? text("An earlier run found: {0}", finding.text) : finding.text,
      ),
      ...(status && { tag: write.say(STATUS_WORDS[status]) }),
      tone: grouped.findings.has(id) ? severity : "muted",
      note: help.flatMap((line) => (line ? write.say(line) : [])).join(" "),
      ...(withRows.has(finding) && { show: toButton(id, write) }),
      actions: status === "gone" ? [] : searchText ? ["find", "ignore"] : ["ignore"],
    };
  });
}

export function buildHints({ hints, unexamined }: Selected, write: TableWriter): Block[] {
  if (hints.size === 0) return [];
  const note = write.say(text("A few items differ from the rest of their group, which may be intended."));
  const cards = [...hints].slice(0, MAX_HINTS).map(
    ([id, hint]): Card => ({
      id,
      tone: "info",
      text: write.say(describeHint(hint)),
      note,
      show: toButton(id, write),
    }),
  );
  const remarks = [
    ...noteLimit(cards.length, hints.size, write),
    ...(unexamined ? [{ text: write.say(text("{0} not examined for hints", count(unexamined))) }] : []),
  ];
  return [{ id: "hints", title: write.say(plural(hints.size, "1 hint", "{0} hints")), cards, remarks }];
}

/** Moves the blocks that list something before those that do not, so that “No findings” never stands above a difference. */
export function putNewsFirst(blocks: readonly Block[]): Block[] {
  const hasNews = ({ cards, table }: Block) => Boolean(cards?.length || table?.lines.length);
  return blocks.toSorted((one, other) => Number(hasNews(other)) - Number(hasNews(one)));
}
