// What is kept of a run for after a reload: names, counts and types. The sentences of findings and warnings may quote
// stored values, so they are not kept, and neither are the single changes.

import * as v from "valibot";
import { formatAddress } from "../../../core/address";
import { isComplete } from "../../../core/coverage";
import { count, type RenderText } from "../../../core/text";
import { CHANGE_RULES } from "../../rules/catalog";
import { compareRun, type RunComparison } from "../baseline/compare-run";
import { describeRange } from "../baseline/describe";
import { listDifferenceRows, nameCount } from "../baseline/difference-table";
import { type RunShapes, regroupShapes } from "../baseline/run-shapes";
import { listEarlier, listOpenFindings } from "../earlier-findings";
import { sumExcluded } from "../exclusion";
import type { RuleId } from "../finding";
import { describeWithoutValues } from "../history/open-findings";
import type { Mark } from "../mark";
import type { MarkState } from "./current-mark";
import { countKinds } from "./mark-summary";

/** The most lines that are kept of each list. The list's `total` also counts the others. */
const MAX_LINES = 1_000;

const listOf = <S extends v.GenericSchema>(line: S) => v.object({ total: v.number(), lines: v.array(line) });
const toList = <T, L>(all: readonly T[], toLine: (one: T) => L) => ({
  total: all.length,
  lines: all.slice(0, MAX_LINES).map(toLine),
});

const PATTERN_LINES = listOf(v.object({ pattern: v.string(), aspect: v.string(), values: v.array(v.string()) }));
const DIFFERENCES = v.object({ ...PATTERN_LINES.entries, uncompared: v.array(v.string()) });

/** The stored format, which later versions must still read. Its texts are in the language that the editor had then. */
const LAST_RESULT = v.object({
  /** The launch or task. It is absent if the user marked and ran the program by hand. */
  run: v.optional(v.object({ name: v.string(), isTask: v.boolean() })),
  places: v.array(v.string()),
  comparedAt: v.number(),
  changes: v.number(),
  /** The number of excluded changes, findings, gaps and consumers together. */
  excluded: v.number(),
  /** The number of ignored findings. */
  ignored: v.number(),
  /** True if something could not be read or checked. */
  isPartial: v.boolean(),
  findings: listOf(
    v.object({
      rule: v.picklist(Object.keys(CHANGE_RULES) as RuleId[]),
      severity: v.picklist(["error", "warning", "info"]),
      text: v.string(),
    }),
  ),
  /** The number of earlier findings that the run could not check. */
  unchecked: v.number(),
  /** The differences from the previous run. They are absent if there was none. */
  differences: v.optional(DIFFERENCES),
  counts: PATTERN_LINES,
});

export type LastResult = v.InferOutput<typeof LAST_RESULT>;
export type NamedRun = NonNullable<LastResult["run"]>;
export type PatternLines = v.InferOutput<typeof PATTERN_LINES>;
export type ListedDifferences = v.InferOutput<typeof DIFFERENCES>;

/** Validates a stored result. Returns undefined if there is none, or if it does not have the known format. */
export const readLastResult = (stored: unknown): LastResult | undefined =>
  v.is(LAST_RESULT, stored) ? stored : undefined;

/**
 * Reduces a comparison to what is stored. Returns undefined if it has no shapes, as while it is running or the program
 * is paused.
 */
export function toLastResult(
  { mark, report, excluded }: MarkState<Pick<Mark, "places">>,
  run: NamedRun | undefined,
  say: RenderText,
): LastResult | undefined {
  if (!mark || !report?.shapes) return undefined;
  const { shapes, previousRun, comparedAt, ignored } = report;
  const { added, changed, deleted } = countKinds(report.changes);
  return {
    run,
    places: mark.places.map(formatAddress),
    comparedAt,
    changes: added + changed + deleted,
    excluded: sumExcluded(excluded),
    ignored,
    isPartial: !isComplete(report.coverage),
    findings: toList(listOpenFindings(report), (finding) => ({
      rule: finding.rule,
      severity: finding.severity,
      text: say(describeWithoutValues(finding)),
    })),
    unchecked: listEarlier(report, "unknown").length,
    differences: previousRun && listRunDifferences(compareRun(previousRun, shapes), say),
    counts: listCounts(shapes, say),
  };
}

export const listRunDifferences = (comparison: RunComparison, say: RenderText): ListedDifferences => ({
  ...toList(listDifferenceRows(comparison), ({ pattern, aspect, before, now }) => ({
    pattern,
    aspect: say(aspect),
    values: [say(before), say(now)],
  })),
  uncompared: comparison.uncompared.map(say),
});

function listCounts(run: RunShapes, say: RenderText): PatternLines {
  const all = [...regroupShapes({ shapes: new Map(), ignore: [] }, run)]
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .flatMap(([pattern, shape]) =>
      [...shape.counts].flatMap(([name, range]) =>
        range.max ? { pattern, aspect: nameCount(name, shape), range } : [],
      ),
    );
  return toList(all, ({ pattern, aspect, range }) => ({
    pattern,
    aspect: say(aspect),
    values: [say(describeRange(range, count))],
  }));
}
