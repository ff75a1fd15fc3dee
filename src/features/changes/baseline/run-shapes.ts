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
  /** The changes of the pattern. They are kept in several lists, so that adding shapes copies no long one. */
  readonly changes: readonly (readonly Change[])[];
  /** The first item that has each field with each type. `toExampleId` gives the keys. */
  readonly examples: ReadonlyMap<string, Change>;
  /** True if some values could not be read, so that there may be further fields. */
  readonly hasUnreadValues: boolean;
  /** The wider pattern that applies if enough names differ only in a word, such as `cart:*` for `cart:ann`. */
  readonly namedPattern?: string;
}

export const toExampleId = (path: string, type: ValueType): string => `${type} ${path}`;

/** The chroot of a connection, or a marked path that may have been the chroot when the baseline was written. */
export interface RunRoot {
  /** The root as a pattern, such as `zookeeper/clinic`. */
  readonly pattern: string;
  readonly isChroot: boolean;
}

export interface RunShapes {
  /** The shapes, by the pattern that each name has without a baseline. `regroupShapes` fits them to one. */
  readonly shapes: ReadonlyMap<string, SeenShape>;
  /** The marked places, each as the text with which its patterns begin. */
  readonly marked: readonly string[];
  /** The databases of the marked places, such as `redis/2/`. */
  readonly databases: readonly string[];
  readonly roots?: readonly RunRoot[];
  readonly gaps: readonly ShapeGap[];
  /** Maps the names that an older baseline may have to those of this run, in which more is hidden. */
  readonly formerNames?: ReadonlyMap<string, string>;
  /** Places that the user has left out of the report. */
  readonly excluded?: readonly string[];
  /** The one place that the report is narrowed to. */
  readonly within?: string;
  /** Writes an address like the entries of `marked`. Returns undefined if its connection is not marked. */
  toPlace(address: Address): string | undefined;
}

type LeftOut = Pick<RunShapes, "excluded" | "within">;

const isLeftOut = ({ excluded = [], within }: LeftOut, pattern: string): boolean =>
  excluded.some((place) => overlapsPlace(pattern, place)) || (within !== undefined && !overlapsPlace(pattern, within));

/** Returns a test for the names that match an entry of `ignore`. An entry may omit its system and database. */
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
 * Lists the entries that `ignore` lacks for what the user has left out of a run, so that the command line leaves out
 * the same. Pass the run through `alignDatabases` first.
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

/** An index of the patterns with a wildcard by the text before it, so that each name is tested against few of them. */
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

  /**
   * Lists the globs that may match a pattern. A wildcard covers neither another type nor a name such as
   * `cart:undefined`, since a comparison should show those.
   */
  list(pattern: string, shape: Shape): readonly string[] {
    if (hasPlaceholder(pattern)) return [];
    return this.headLengths
      .flatMap((length) => (length > pattern.length ? [] : (this.byHead.get(pattern.slice(0, length)) ?? [])))
      .flatMap(([glob, expected]) => (hasTypesOf(expected, shape) ? glob : []));
  }
}

export const hasTypesOf = ({ types: allowed }: Shape, { types = [] }: Shape): boolean =>
  !allowed || types.every((type) => allowed.includes(type));

/**
 * Whether a pattern contains a placeholder such as `undefined`. Braces do not count, since Redis uses them for hash
 * tags.
 */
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
 * Widens the counts of a run in both directions by what was written after its end. Another run may see such writes on
 * top of its own, and the counts of this run may already include as many.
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

/**
 * Allows a field to be zero or positive if it is either. Background work is seen at a random moment, so its flags and
 * counters may be in any state.
 */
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
