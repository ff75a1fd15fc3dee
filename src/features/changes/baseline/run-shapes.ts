import type { Address } from "../../../core/address";
import { textGlobber } from "../../../core/names/matcher";
import type { Change } from "../change";
import { findPlaceholder } from "../placeholders";
import { MIN_NAMED_SIBLINGS } from "../rules/named-siblings";
import { hidePath } from "./hidden-names";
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

/** The chroot of a connection, or the marked place of one that could have it as its chroot. */
export interface RunRoot {
  /** `zookeeper/clinic` */
  readonly pattern: string;
  readonly isChroot: boolean;
}

export interface RunShapes {
  /** By the pattern that follows from each name alone. */
  readonly shapes: ReadonlyMap<string, SeenShape>;
  /** The places of the mark; see `overlapsPlace`. */
  readonly marked: readonly string[];
  /** The databases that those places are in, such as `redis/2/`. */
  readonly databases: readonly string[];
  readonly roots?: readonly RunRoot[];
  readonly gaps: readonly ShapeGap[];
  /** See `FormerNames`. */
  readonly formerNames?: ReadonlyMap<string, string>;
  /** Places that the user has left out of the report. */
  readonly excluded?: readonly string[];
  /** The one place that the report is narrowed to. */
  readonly within?: string;
  /** Undefined if the connection is not marked. */
  toPlace(address: Address): string | undefined;
}

type LeftOut = Pick<RunShapes, "excluded" | "within">;

const isLeftOut = ({ excluded = [], within }: LeftOut, pattern: string): boolean =>
  excluded.some((place) => overlapsPlace(pattern, place)) || (within !== undefined && !overlapsPlace(pattern, within));

/** An entry of `ignore` may omit its system and database. */
function compileEntries(entries: readonly string[]): (name: string) => boolean {
  const globs = entries.flatMap((glob) => [glob, `*/${glob}`]).map(textGlobber);
  return (name) => globs.some((matches) => matches(name));
}

/** Returns the test for the patterns and places at or below the entries of `ignore` that end with a slash. */
export function compileExcluded({ ignore }: Baseline): (name: string) => boolean {
  const matches = compileEntries(ignore.flatMap((entry) => (entry.endsWith("/") ? `${entry}*` : [])));
  return (name) => matches(`${name}/`);
}

/** Returns the test for the patterns and places that are not compared. */
export function compileIgnored(baseline: Baseline, run: LeftOut): (pattern: string) => boolean {
  const [matches, isExcluded] = [compileEntries(baseline.ignore), compileExcluded(baseline)];
  return (pattern) => matches(pattern) || isExcluded(pattern) || isLeftOut(run, pattern);
}

/**
 * The entries that `ignore` lacks for what the user has left out of a run, so that the command line leaves out the same.
 * @param run aligned with the baseline
 */
export function listExclusions(baseline: Baseline, run: RunShapes): readonly string[] {
  const isMarked = (place: string) => run.marked.some((one) => place.startsWith(one) || one.startsWith(place));
  const toEntry = (place: string) =>
    `${hidePath(place.replace(/\/$/, "").replace(/[?[\\]/g, "\\$&"))}${place.endsWith("/") ? "" : "*"}/`;
  const places = (run.excluded ?? []).filter(isMarked).map(toEntry);
  // A place with an ID does not match the pattern of its items.
  const isExcluded = compileExcluded({ ...baseline, ignore: places });
  const patterns = [...run.shapes.keys()].filter((pattern) => isLeftOut(run, pattern) && !isExcluded(pattern));
  return unite(places, patterns).filter((entry) => !baseline.ignore.includes(entry));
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
  const siblings = Map.groupBy(unknown, ([, { namedPattern, types }]) => `${namedPattern} ${types}`);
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
    [...Map.groupBy(all, findPattern)].map(([pattern, parts]) => [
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
    this.byHead = Map.groupBy(globs, ([pattern]) => pattern.slice(0, pattern.indexOf("*")));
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
  field.types.some((type) => type === "zero" || type === "positive number" || type === "positive decimal")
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
