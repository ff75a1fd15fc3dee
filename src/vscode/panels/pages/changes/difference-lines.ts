// The block that says how this run differs from the previous one.
import { count, plural, type Text, text } from "../../../../core/text";
import type { RunComparison } from "../../../../features/changes/baseline/compare-run";
import type { ListedDifferences, PatternLines } from "../../../../features/changes/runs/last-result";
import type { Block, OverviewLine } from "../../../../webview/panel/protocol/overview";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { TableWriter } from "../../frame/table-writer";
import { ROWS_TAB } from "./run-context";

/** The value of the facet "finding" that shows the rows of a pattern. */
export const toDifferenceId = ({ pattern }: { readonly pattern: string }): string => `difference ${pattern}`;

/**
 * @param listed undefined: there was no previous run
 * @param comparison undefined: there are no rows to show
 */
export function buildDifferences(
  listed: ListedDifferences | undefined,
  comparison: RunComparison | undefined,
  write: TableWriter,
): Block {
  const help = text(
    "Compares how much was written, deleted and consumed, and fields, types, signs and times to live, but no values.",
  );
  const head = { id: "differences", title: write.say(chooseTitle(listed)), help: write.say(help) };
  if (!listed) return { ...head, remarks: [{ text: write.say(text("The next run will be compared with this one.")) }] };
  const withRows = new Set(
    comparison?.patterns.flatMap(({ pattern, seen }) => (seen?.changes.some(({ length }) => length) ? pattern : [])),
  );
  return {
    ...head,
    table: {
      columns: [text("What"), text("Before"), text("Now")].map((label) => write.say(label)),
      lines: listed.lines.map((line, at) => ({
        ...toPatternLine(line, at),
        ...(withRows.has(line.pattern) && { show: { tab: ROWS_TAB, facet: "finding", value: toDifferenceId(line) } }),
      })),
    },
    remarks: [
      // “No differences” alone would suggest that the values are equal.
      ...(listed.total ? [] : [{ text: head.help }]),
      ...noteLimit(listed.lines.length, listed.total, write),
      ...listed.uncompared.map((sentence): Sentence => ({ text: sentence, tone: "warning" })),
    ],
  };
}

function chooseTitle(listed: ListedDifferences | undefined): Text {
  if (!listed) return text("No earlier run to compare with");
  if (listed.total) return plural(listed.total, "1 difference from the last run", "{0} differences from the last run");
  return listed.uncompared.length
    ? text("No differences from the last run in what could be compared")
    : text("No differences from the last run");
}

export function toPatternLine({ pattern, aspect, values }: PatternLines["lines"][number], at: number): OverviewLine {
  // A key may have slashes too, but rarely before its first colon.
  const end = pattern.replace(/:.*/s, "").lastIndexOf("/");
  return { id: `${at}`, name: pattern.slice(end + 1), place: pattern.slice(0, Math.max(0, end)), aspect, values };
}

/** Says that a list is cut, if it is. */
export const noteLimit = (listed: number, total: number, write: TableWriter): Sentence[] =>
  listed < total ? [{ text: write.say(text("Showing {0} of {1}", count(listed), count(total))), tone: "info" }] : [];
