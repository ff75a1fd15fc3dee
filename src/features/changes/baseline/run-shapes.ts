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
  type FieldShape,
  mapFields,
  type Range,
  type Shape,
  type ShapeGap,
  spanRanges,
  unite,
  type ValueType,
  withoutStrayZero,
  ZERO,
} from "./shape";
import type { SeenTtls } from "./ttl";

/** What one run did to the items of a pattern. */
export interface SeenShape extends Shape, SplitPattern, SeenTtls {
  /** In parts, so that adding shapes copies no long list. */
  readonly changes: readonly (readonly Change[])[];
  /** For each field and type, the first item that has it; see `toExampleId`. */
  readonly examples: ReadonlyMap<string, Change>;
  /** True: some values could not be read, so they may have further fields. */
  readonly hasUnreadValues: boolean;
  /** See `findNamedPattern`. */
  readonly namedPattern?: string;
}

export const toExampleId = (path: string, type: ValueType): string => `${type} ${path}`;

export interface RunShapes {
  /** By the pattern that follows from each name alone. */
  readonly shapes: ReadonlyMap<string, SeenShape>;
  /** The places of the mark; see `overlapsPlace`. */
  readonly marked: readonly string[];
  /** The databases that those places are in, such as `redis/2/`. */
  readonly databases: readonly string[];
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

/** Returns the test for the patterns and places that are not compared. An entry may omit its system and database. */
export function compileIgnored({ ignore }: Baseline, run: RunShapes): (pattern: string) => boolean {
  const globs = ignore.flatMap((glob) => [glob, `*/${glob}`]).map(textGlobber);
  return (pattern) => globs.some((matches) => matches(pattern)) || isLeftOut(run, pattern);
}

/**
 * Adds up the shapes of a run under the patterns of a baseline, and leaves out what is ignored. A name alone does not
 * always show its ID: `session:*` also takes the one token that happens to look like a word.
 */
export function regroupShapes(baseline: Baseline, run: RunShapes): ReadonlyMap<string, SeenShape> {
  const isIgnored = compileIgnored(baseline, run);
  const all = [...run.shapes].filter(([pattern]) => !isIgnored(pattern));
  const [known, own] = [new Globs(baseline.shapes), new Globs(all)];
  const findKnown = (pattern: string, shape: Shape): string | undefined => {
    const exact = baseline.shapes.get(pattern);
    if (exact && hasTypesOf(exact, shape)) return pattern;
    return findBestMatch(known.list(pattern, shape), pattern) ?? (exact && pattern);
  };
  const matches = new Map(all.map(([pattern, shape]) => [pattern, findKnown(pattern, shape)]));
  const unknown = all.filter(([pattern]) => matches.get(pattern) === undefined && !hasPlaceholder(pattern));
  const siblings = groupBy(unknown, ([, { namedPattern, types }]) => `${namedPattern} ${types}`);
  const findPattern = ([pattern, shape]: readonly [string, SeenShape]): string => {
    const { container, namedPattern, types } = shape;
    const match = matches.get(pattern);
    if (match !== undefined || hasPlaceholder(pattern)) return match ?? pattern;
    if (namedPattern && (siblings.get(`${namedPattern} ${types}`)?.length ?? 0) >= MIN_NAMED_SIBLINGS)
      return container + namedPattern;
    const wider = own.list(pattern, shape).filter((glob) => glob !== pattern && isTokenOf(glob, pattern));
    return findBestMatch(wider, pattern) ?? pattern;
  };
  return new Map(
    [...groupBy(all, findPattern)].map(([pattern, parts]) => [
      pattern,
      parts.map(([, shape]) => shape).reduce((one, other) => dropStrayZeros(addSeenShapes(one, other))),
    ]),
  );
}

/** The patterns with a wildcard, by what precedes it, so that a thousand of them are not tried for each name. */
class Globs {
  private readonly byHead: ReadonlyMap<string, readonly (readonly [pattern: string, shape: Shape])[]>;
  private readonly headLengths: readonly number[];

  constructor(shapes: Iterable<readonly [string, Shape]>) {
    const globs = [...shapes].filter(([pattern]) => pattern.includes("*"));
    this.byHead = groupBy(globs, ([pattern]) => pattern.slice(0, pattern.indexOf("*")));
    this.headLengths = [...new Set([...this.byHead.keys()].map(({ length }) => length))].sort(
      (one, other) => one - other,
    );
  }

  /** Those that may match. A wildcard takes no other type and no `cart:undefined`, which a comparison should show. */
  list(pattern: string, shape: Shape): readonly string[] {
    if (hasPlaceholder(pattern)) return [];
    return this.headLengths
      .flatMap((length) => (length > pattern.length ? [] : (this.byHead.get(pattern.slice(0, length)) ?? [])))
      .flatMap(([glob, expected]) => (hasTypesOf(expected, shape) ? glob : []));
  }
}

export const hasTypesOf = ({ types: allowed }: Shape, { types = [] }: Shape): boolean =>
  !allowed || types.every((type) => allowed.includes(type));

/** Braces are also the hash tags of Redis. */
export const hasPlaceholder = (pattern: string): boolean => (findPlaceholder(pattern)?.kind ?? "braces") !== "braces";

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
  const shapes = combineMaps(run.shapes, background.shapes, (own, seen): SeenShape | undefined => {
    if (!seen) return own;
    const extra = { ...seen, fields: seen.fields && mapFields(seen.fields, allowZeroAndMore) };
    const { counts, consumed } = own ?? EMPTY_SHAPE;
    return {
      ...(own ? addSeenShapes(own, extra) : extra),
      counts: combineMaps(counts, extra.counts, spread),
      consumed: combineMaps(consumed, extra.consumed, spread),
    };
  });
  return { ...run, shapes, gaps: [...run.gaps, ...background.gaps] };
}

/** Background work is caught at any moment, so a flag or counter that it keeps may be zero or not. */
const allowZeroAndMore = (field: FieldShape): FieldShape =>
  field.types.some((type) => type === "zero" || type === "positive number")
    ? { ...field, types: unite(field.types, ["zero", "positive number"]) }
    : field;

function addSeenShapes(one: SeenShape, other: SeenShape): SeenShape {
  const span = (member: keyof SeenTtls) =>
    one[member] && other[member] ? spanRanges(one[member], other[member]) : (one[member] ?? other[member]);
  return {
    ...one,
    ...addShapes(one, other),
    setTtls: span("setTtls"),
    keptTtls: span("keptTtls"),
    changes: [...one.changes, ...other.changes],
    examples: new Map([...other.examples, ...one.examples]),
    hasUnreadValues: one.hasUnreadValues || other.hasUnreadValues,
  };
}

const dropStrayZeros = ({ fields, ...shape }: SeenShape): SeenShape => ({
  ...shape,
  fields: fields && mapFields(fields, (field) => ({ ...field, types: withoutStrayZero(field.types) })),
});
