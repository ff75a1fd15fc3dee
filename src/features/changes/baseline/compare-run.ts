// Compares the shape of a run with a baseline. A gap opens the upper end of a count, so a count differs only if it is
// certainly outside its range, and matches only if it is certainly inside. Anything between is unknown.

import { type Text, text } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import type { Change } from "../change";
import { allowsValueType, compareFields, type FieldDifference } from "./compare-fields";
import { alignDatabases } from "./database";
import { renameFormerNames } from "./former-names";
import { findBestMatch, overlapsPlace } from "./patterns";
import { compileIgnored, hasTypesOf, type RunShapes, regroupShapes, type SeenShape, toExampleId } from "./run-shapes";
import {
  ANY,
  addRanges,
  areDisjoint,
  type Baseline,
  COUNT_NAMES,
  type CountName,
  EMPTY_SHAPE,
  includesRange,
  isComparedCount,
  orMore,
  type Range,
  type Shape,
  type ShapeGap,
  type TtlShape,
  unite,
  ZERO,
} from "./shape";
import { allowsTtls } from "./ttl";
import { listUnusedLines } from "./unused-lines";

interface Sides<Kind, Value> {
  readonly kind: Kind;
  readonly expected: Value;
  readonly actual: Value;
}

/** One fact of a pattern that differs. */
export type Difference =
  | (Sides<"count", Range> & { readonly name: CountName })
  | (Sides<"consumed", Range> & { readonly name: string })
  | Sides<"type", readonly string[]>
  | Sides<"ttl", TtlShape>
  | FieldDifference;

export interface PatternDifferences {
  readonly pattern: string;
  readonly differences: readonly Difference[];
  /** The shape in the baseline, which is absent for a new pattern. `seen` is absent if the run lacks the pattern. */
  readonly expected?: Shape;
  readonly seen?: SeenShape;
}

export interface RunComparison {
  /** The patterns that differ, sorted. */
  readonly patterns: readonly PatternDifferences[];
  /** Sentences about what could not be compared, and is therefore neither a difference nor a match. */
  readonly uncompared: readonly Text[];
}

export function compareRun(written: Baseline, own: RunShapes): RunComparison {
  const run = alignDatabases(written, own);
  const baseline = renameFormerNames(written, run);
  const shapes = regroupShapes(baseline, run);
  const isIgnored = compileIgnored(baseline, run);
  const gaps = listGaps(baseline, run, run.gaps);
  const patterns: PatternDifferences[] = [];
  const [unmarked, unread]: [string[], string[]] = [[], []];
  for (const pattern of unite(baseline.shapes.keys(), shapes.keys()).sort()) {
    const [expected, seen] = [baseline.shapes.get(pattern), shapes.get(pattern)];
    if (!seen && isIgnored(pattern)) continue;
    if (!seen && !isMarked(run, pattern)) {
      unmarked.push(pattern);
      continue;
    }
    if (!seen && expected?.isOptional) continue;
    const [earlier, now] = [baseline.gaps ?? [], run.gaps].map((all) => findAffected(all, pattern)) as [
      Affected,
      Affected,
    ];
    const { differences, isUncertain } = compareShapes(expected, earlier, seen, now);
    if (differences.length) patterns.push({ pattern, differences, expected, seen });
    // A file without `fields` does not ask for them, but an earlier run lacks them only because they were unknown.
    const lacksFields = baseline.gaps !== undefined && expected !== undefined && seen?.hasUnreadValues;
    if ((isUncertain || lacksFields) && !findAffected(gaps, pattern).size) unread.push(pattern);
  }
  const describe = (all: readonly string[], sentence: (names: string) => Text) =>
    all.length ? [sentence(abbreviateNames(all))] : [];
  const listPlaces = (all: readonly ShapeGap[]) => unite(all.map(formatPlace), []);
  const earlierGaps = listGaps(baseline, run, baseline.gaps ?? []);
  return {
    patterns,
    uncompared: [
      ...describe(listPlaces(gaps), (names) => text("This run is only partly known in {0}.", names)),
      ...describe(listPlaces(earlierGaps), (names) => text("The previous run is only partly known in {0}.", names)),
      ...describe(unread, (names) => text("Not all values or counts of {0} could be read.", names)),
      ...describe(unmarked, (names) => text("The baseline has {0}, which the address does not cover.", names)),
      // An earlier run has no lines that a user could correct.
      ...(baseline.gaps ? [] : listUnusedLines(baseline, run, shapes)),
    ],
  };
}

/** An item that has a new field or type, or the first one of a new pattern. */
export function findExample(difference: Difference, { expected, seen }: PatternDifferences): Change | undefined {
  if (difference.kind !== "field") return expected ? undefined : seen?.changes[0]?.[0];
  const { name, expected: wanted, actual } = difference;
  const type = actual?.types.find((one) => !wanted || !allowsValueType(wanted, one));
  return type && seen?.examples.get(toExampleId(name, type));
}

const formatPlace = ({ place }: ShapeGap): string => place.replace(/\/$/, "");

export const isMarked = ({ marked }: RunShapes, pattern: string): boolean =>
  marked.some((place) => overlapsPlace(pattern, place));

/**
 * Lists the gaps outside of the ignored places. Gaps of consumer groups are left out, since they matter only for a
 * pattern with `consumed`.
 */
export function listGaps(baseline: Baseline, run: RunShapes, gaps: readonly ShapeGap[]): readonly ShapeGap[] {
  const isIgnored = compileIgnored(baseline, { ...run, excluded: [], within: undefined });
  const isInside = (place: string, outer: string) => place.startsWith(outer);
  return gaps.filter(
    (gap) =>
      gap.affects !== "consumed" &&
      !isIgnored(gap.place) &&
      !isIgnored(formatPlace(gap)) &&
      !run.excluded?.some((place) => isInside(gap.place, place)) &&
      (run.within === undefined || isInside(gap.place, run.within) || isInside(run.within, gap.place)),
  );
}

type Affected = ReadonlySet<ShapeGap["affects"]>;

export const findAffected = (gaps: readonly ShapeGap[], pattern: string): Affected =>
  new Set(gaps.filter(({ place }) => overlapsPlace(pattern, place)).map(({ affects }) => affects));

const isCut = (affected: Affected, name: CountName | "consumed"): boolean =>
  affected.has("all") ||
  (name === "consumed" ? affected.has("consumed") : name !== "deleted" && affected.has("written"));

function compareShapes(known: Shape | undefined, earlier: Affected, seen: SeenShape | undefined, own: Affected) {
  const expected = known ?? EMPTY_SHAPE;
  const differences: Difference[] = [];
  let isUncertain = false;
  const compareCounts = (name: CountName | "consumed", wanted: Range = ZERO, found: Range = ZERO) => {
    const sides = {
      expected: isCut(earlier, name) ? orMore(wanted.min) : wanted,
      actual: isCut(own, name) ? orMore(found.min) : found,
    };
    if (areDisjoint(sides.expected, sides.actual)) return sides;
    isUncertain ||= !includesRange(sides.expected, sides.actual);
    return undefined;
  };
  for (const name of COUNT_NAMES.filter((one) => isComparedCount(known, one))) {
    const sides = compareCounts(name, expected.counts.get(name), seen?.counts.get(name));
    if (sides) differences.push({ kind: "count", name, ...sides });
  }
  const consumed = regroupConsumed(expected, seen ?? EMPTY_SHAPE);
  for (const name of unite(expected.consumed.keys(), consumed.keys()).sort()) {
    const sides = compareCounts("consumed", expected.consumed.get(name), consumed.get(name));
    if (sides) differences.push({ kind: "consumed", name, ...sides });
  }
  // The items that the earlier run has missed may have had any shape.
  if (!seen || isCut(earlier, "written")) return { differences, isUncertain };
  if (expected.types && seen.types && !hasTypesOf(expected, seen))
    differences.push({ kind: "type", expected: expected.types, actual: seen.types });
  if (expected.ttl && seen.ttl && !allowsTtls(expected.ttl, seen))
    differences.push({ kind: "ttl", expected: expected.ttl, actual: seen.ttl });
  const isWhole = !seen.hasUnreadValues && !isCut(own, "written");
  if (expected.fields) differences.push(...compareFields(expected, seen, isWhole));
  return { differences, isUncertain: isUncertain || (expected.fields !== undefined && !isWhole) };
}

/** What the groups of a run have consumed, under the names that the baseline has for them. */
export function regroupConsumed(expected: Shape, { consumed }: Shape): ReadonlyMap<string, Range> {
  const byName = Map.groupBy(consumed, ([name]) => findBestMatch(expected.consumed.keys(), name) ?? name);
  return new Map([...byName].map(([name, parts]) => [name, parts.map(([, amount]) => amount).reduce(addRanges)]));
}

/** The value of `consumed` if the groups could not be read. It allows any group to consume any amount. */
export const UNKNOWN_GROUPS: Shape["consumed"] = new Map([["**", ANY]]);
