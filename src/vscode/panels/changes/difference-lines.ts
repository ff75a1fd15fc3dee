// The section below the findings: how this run differs from the previous one.
import { count, joinSentences, type Text, text } from "../../../core/text";
import type { PatternDifferences, RunComparison } from "../../../features/changes/baseline/compare-run";
import { describeDifferences } from "../../../features/changes/baseline/describe";
import type { DifferenceLine, Differences } from "../../../webview/panel/protocol/overview";
import type { TableWriter } from "../table-writer";

const MAX_LINES = 100;

/** The value of the facet "finding" that shows the rows of a pattern. */
export const toDifferenceId = ({ pattern }: PatternDifferences): string => `difference ${pattern}`;

/** @param comparison undefined: there was no previous run */
export function buildDifferences(comparison: RunComparison | undefined, write: TableWriter): Differences {
  const { patterns = [], uncompared = [] } = comparison ?? {};
  const rest =
    patterns.length > MAX_LINES ? [text("{0} more patterns differ.", count(patterns.length - MAX_LINES))] : [];
  return {
    heading: write.say([chooseHeading(comparison), ...rest, ...uncompared].reduce(joinSentences)),
    help: write.say(
      text(
        "Compares how much was written, deleted and consumed, and fields, types, signs and times to live, but no values.",
      ),
    ),
    link: {
      id: "saveBaseline",
      label: write.say(text("Save as Baseline")),
      title: write.say(text("Saves this run in a file, with which the command line compares later runs.")),
    },
    lines: patterns.slice(0, MAX_LINES).map((one) => buildLine(one, write)),
  };
}

function chooseHeading(comparison: RunComparison | undefined): Text {
  if (!comparison) return text("The next run will be compared with this one.");
  if (comparison.patterns.length) return text("This run differs from the previous one.");
  return comparison.uncompared.length
    ? text("No difference from the previous run was found, but not all could be compared.")
    : text("No difference from the previous run.");
}

function buildLine(of: PatternDifferences, write: TableWriter): DifferenceLine {
  const { pattern, seen } = of;
  // A key may have slashes too, but rarely before its first colon.
  const start = pattern.replace(/:.*/s, "").lastIndexOf("/") + 1;
  return {
    facet: "finding",
    value: toDifferenceId(of),
    place: pattern.slice(0, start),
    label: pattern.slice(start),
    text: describeDifferences(of)
      .map((phrase) => write.say(phrase))
      .join(" · "),
    hasRows: seen?.changes.some(({ length }) => length > 0) ?? false,
  };
}
