// Both tabs after a reload, when only the stored result is left.
import { plural, type Text, text } from "../../../../core/text";
import type { LastResult } from "../../../../features/changes/runs/last-result";
import { CHANGE_RULES } from "../../../../features/rules/catalog";
import type { Block, Overview } from "../../../../webview/panel/protocol/overview";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";
import { buildDifferences, noteLimit, toPatternLine } from "./difference-lines";
import { noteIgnored, putNewsFirst, titleFindings } from "./finding-lines";
import { ROWS_TAB } from "./run-context";

export const NOT_KEPT = text(
  "Single changes, values and hints are not kept over a reload. Run again to see them, or to save a baseline.",
);
const PARTIAL = text("Not everything could be read or checked in this run. Run again to see why.");

export function buildKeptOverview(kept: LastResult, tab: string | undefined, write: TableWriter): Overview {
  const say = (message: Text, tone: Sentence["tone"]): Sentence => ({ text: write.say(message), tone });
  const notice = { id: "kept", remarks: [...(kept.isPartial ? [say(PARTIAL, "warning")] : []), say(NOT_KEPT, "info")] };
  return {
    blocks:
      tab === ROWS_TAB
        ? [notice, buildCounts(kept, write)]
        : [...putNewsFirst([buildFindings(kept, write), buildDifferences(kept.differences, undefined, write)]), notice],
  };
}

function buildFindings(
  { findings: { lines, total }, isPartial, unchecked, ignored }: LastResult,
  write: TableWriter,
): Block {
  const open = plural(unchecked, "1 earlier finding not checked", "{0} earlier findings not checked");
  return {
    id: "findings",
    title: write.say(titleFindings(total, { isPartial, hasUnchecked: unchecked > 0 })),
    cards: lines.map(({ severity, ...line }, at) => ({
      ...line,
      id: `${at}`,
      tone: severity,
      note: write.say(CHANGE_RULES[line.rule].fix),
    })),
    remarks: [
      ...noteLimit(lines.length, total, write),
      ...(unchecked ? [{ text: write.say(open) }] : []),
      ...noteIgnored(ignored, write),
    ],
  };
}

const buildCounts = ({ counts: { lines, total } }: LastResult, write: TableWriter): Block => ({
  id: "totals",
  table: { columns: [text("What"), text("Count")].map((label) => write.say(label)), lines: lines.map(toPatternLine) },
  remarks: noteLimit(lines.length, total, write),
});
