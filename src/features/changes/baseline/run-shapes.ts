import type { Address } from "../../../core/address";
import { groupBy } from "../../../core/group-by";
import { textGlobber } from "../../../core/matcher";
import type { Change } from "../change";
import { findPlaceholder } from "../placeholders";
import { MIN_NAMED_SIBLINGS } from "../rules/named-siblings";
import { findBestMatch, overlapsPlace, type SplitPattern } from "./patterns";
import {
  addShapes,
  type Baseline,
  combineMaps,
  EMPTY_SHAPE,
  mapFields,
  type Range,
  type Shape,
  type ShapeGap,
  spanRanges,
  withoutStrayZero,
  ZERO,
} from "./shape";
import type { SeenTtls } from "./ttl";

/** What one run did to the items of a pattern. */
export interface SeenShape extends Shape, SplitPattern, SeenTtls {
  /** In parts, so that adding shapes copies no long list. */
  readonly changes: readonly (readonly Change[])[];
  /** True: some values could not be read, so they may have further fields. */
  readonly hasUnreadValues: boolean;
  /** See `findNamedPattern`. */
  readonly namedPattern?: string;
}

export interface RunShapes {
  /** By the pattern that follows from each name alone. */
  readonly shapes: ReadonlyMap<string, SeenShape>;
  /** The places of the mark; see `overlapsPlace`. */
  readonly marked: readonly string[];
  readonly gaps: readonly ShapeGap[];
  /** Places that the user has left out of the report. */
  readonly excluded?: readonly string[];
  /** The one place that the report is narrowed to. */
  readonly within?: string;
  /** Undefined if the connection is not marked. */
  toPlace(address: Address): string | undefined;
}

export const isLeftOut = ({ excluded = [], within }: RunShapes, pattern: string): boolean =>
  excluded.some((place) => overlapsPlace(pattern, place)) || (within !== undefined && !overlapsPlace(pattern, within));

/** Returns the test for the patterns and places that are not compared. */
export function compileIgnored({ ignore }: Baseline, run: RunShapes): (pattern: string) => boolean {
  const globs = ignore.map(textGlobber);
  return (pattern) => globs.some((matches) => matches(pattern)) || isLeftOut(run, pattern);
}

/**
 * Adds up the shapes of a run under the patterns of a baseline, and leaves out what is ignored. A name alone does not
 * always show its ID: `session:*` also takes the one token that happens to look like a word.
 */
export function regroupShapes(baseline: Baseline, run: RunShapes): ReadonlyMap<string, SeenShape> {
  const isIgnored = compileIgnored(baseline, run);
  const all = [...run.shapes].filter(([pattern]) => !isIgnored(pattern));
  const [known, own] = [listGlobs(baseline.shapes), listGlobs(all)];
  const findKnown = (pattern: string, shape: Shape): string | undefined => {
    const exact = baseline.shapes.get(pattern);
    if (exact && hasTypesOf(exact, shape)) return pattern;
    return findGlob(known, pattern, shape) ?? (exact && pattern);
  };
  const unknown = all.filter(([pattern, shape]) => findKnown(pattern, shape) === undefined && !hasPlaceholder(pattern));
  const siblings = groupBy(unknown, ([, { namedPattern, types }]) => `${namedPattern} ${types}`);
  const findPattern = ([pattern, shape]: readonly [string, SeenShape]): string => {
    const { container, namedPattern, types } = shape;
    const match = findKnown(pattern, shape);
    if (match !== undefined || hasPlaceholder(pattern)) return match ?? pattern;
    if (namedPattern && (siblings.get(`${namedPattern} ${types}`)?.length ?? 0) >= MIN_NAMED_SIBLINGS)
      return container + namedPattern;
    const isWider = ([glob]: Glob) => glob !== pattern && isTokenOf(glob, pattern);
    return findGlob(own.filter(isWider), pattern, shape) ?? pattern;
  };
  return new Map(
    [...groupBy(all, findPattern)].map(([pattern, parts]) => [
      pattern,
      parts.map(([, shape]) => shape).reduce(addSeenShapes),
    ]),
  );
}

type Glob = readonly [pattern: string, shape: Shape];

const listGlobs = (shapes: Iterable<Glob>): readonly Glob[] => [...shapes].filter(([pattern]) => pattern.includes("*"));

export const hasTypesOf = ({ types: allowed }: Shape, { types = [] }: Shape): boolean =>
  !allowed || types.every((type) => allowed.includes(type));

/** Braces are also the hash tags of Redis. */
export const hasPlaceholder = (pattern: string): boolean => (findPlaceholder(pattern)?.kind ?? "braces") !== "braces";

/** A wildcard takes no item of another type, and no `cart:undefined`, since those are what a comparison should show. */
function findGlob(globs: readonly Glob[], pattern: string, shape: Shape): string | undefined {
  if (hasPlaceholder(pattern)) return undefined;
  const fitting = globs.filter(([, expected]) => hasTypesOf(expected, shape));
  return findBestMatch(
    fitting.map(([glob]) => glob),
    pattern,
  );
}

/** Whether a pattern has only the stray letters of a token where a glob has its `*`, as `session:xk*` for `session:*`. */
function isTokenOf(glob: string, pattern: string): boolean {
  const levels = glob.split(/[:/]/);
  return pattern.split(/[:/]/).every((level, at) => {
    const rest = level.slice(levels[at]?.indexOf("*"));
    return level === levels[at] || (/[A-Z]|^[a-z-]{0,4}\*/.test(rest) && !/^[a-z]{4,}[-_.=]/.test(rest));
  });
}

/**
 * A run together with what was written after its end. Another run may see those writes on top of its own, and this one
 * may have counted as many as its own.
 */
export function addBackground(run: RunShapes, background: RunShapes): RunShapes {
  const spread = (own = ZERO, extra = ZERO): Range => ({
    min: Math.max(0, own.min - extra.max),
    max: own.max + extra.max,
  });
  const shapes = combineMaps(run.shapes, background.shapes, (own, extra): SeenShape | undefined => {
    if (!extra) return own;
    const { counts, consumed } = own ?? EMPTY_SHAPE;
    return {
      ...(own ? addSeenShapes(own, extra) : extra),
      counts: combineMaps(counts, extra.counts, spread),
      consumed: combineMaps(consumed, extra.consumed, spread),
    };
  });
  return { ...run, shapes, gaps: [...run.gaps, ...background.gaps] };
}

function addSeenShapes(one: SeenShape, other: SeenShape): SeenShape {
  const span = (member: keyof SeenTtls) =>
    one[member] && other[member] ? spanRanges(one[member], other[member]) : (one[member] ?? other[member]);
  const sum = addShapes(one, other);
  return {
    ...one,
    ...sum,
    fields: sum.fields && mapFields(sum.fields, (field) => ({ ...field, types: withoutStrayZero(field.types) })),
    setTtls: span("setTtls"),
    keptTtls: span("keptTtls"),
    changes: [...one.changes, ...other.changes],
    hasUnreadValues: one.hasUnreadValues || other.hasUnreadValues,
  };
}
