// The shape of a run: for each pattern of names, how much it wrote and what the values look like, without any value.
// A baseline is the shape that is expected. Both have the same form, so an earlier run can serve as a baseline.

/** A range that includes both ends. An exact number has equal ends, and a count that a gap has cut has no upper end. */
export interface Range {
  readonly min: number;
  readonly max: number;
}

export const exactly = (amount: number): Range => ({ min: amount, max: amount });
export const orMore = (min: number): Range => ({ min, max: Number.POSITIVE_INFINITY });
export const ZERO = exactly(0);
export const ANY = orMore(0);

export const includesRange = (outer: Range, inner: Range): boolean => outer.min <= inner.min && inner.max <= outer.max;
export const areDisjoint = (one: Range, other: Range): boolean => one.max < other.min || other.max < one.min;
export const addRanges = (one: Range, other: Range): Range => ({ min: one.min + other.min, max: one.max + other.max });
export const spanRanges = (one: Range, other: Range): Range => ({
  min: Math.min(one.min, other.min),
  max: Math.max(one.max, other.max),
});

/**
 * The names of the counts, in the order of the file. "written" means added or changed, since the next run changes what
 * one run has added.
 */
export const COUNT_NAMES = [
  "written",
  "deleted",
  "tombstones",
  "membersWritten",
  "membersRemoved",
  "messages",
] as const;

export type CountName = (typeof COUNT_NAMES)[number];

/**
 * The types of fields. A run records the sign of a number, so "number", "decimal" and "any" occur only where a user has
 * written them.
 */
export const VALUE_TYPES = [
  "positive number",
  "zero",
  "negative number",
  "number",
  "positive decimal",
  "negative decimal",
  "decimal",
  "text",
  "empty text",
  "ISO date",
  "placeholder",
  "boolean",
  "binary",
  "BSON date",
  "ObjectId",
  "UUID",
  "empty list",
  "empty object",
  "null",
  "any",
] as const;

export type ValueType = (typeof VALUE_TYPES)[number];

/** The types that a run records for numbers. */
export const SIGNS: readonly ValueType[] = [
  "positive number",
  "zero",
  "negative number",
  "positive decimal",
  "negative decimal",
];

export interface FieldShape {
  /** The types that are allowed. They need not all occur. */
  readonly types: readonly ValueType[];
  /** Which values have the field: all, at least one, or perhaps none. */
  readonly presence: "all" | "some" | "optional";
  /**
   * The number of values that have the field. A baseline has it only for "some", and it is compared only if the total
   * number of values is the same.
   */
  readonly count?: number;
}

/** The shapes of fields by their paths, such as `items[].price`. */
export type Fields = ReadonlyMap<string, FieldShape>;

/** The times to live that are allowed. */
export interface TtlShape {
  /** True if an item may have no time to live. */
  readonly none: boolean;
  /** True if an item may keep the time to live that it had before the run, however much is left of it. */
  readonly kept: boolean;
  /** The allowed times to live, in milliseconds. */
  readonly range?: Range;
}

/** What happens to the items of one pattern. An absent count is zero; absent types, TTL and fields are not compared. */
export interface Shape {
  /** True if a run may also leave the pattern alone. */
  readonly isOptional?: boolean;
  readonly counts: ReadonlyMap<CountName, Range>;
  /** The amount that each consumer group consumes, by its name. */
  readonly consumed: ReadonlyMap<string, Range>;
  /** The types of the items as their system names them, such as `hash`. */
  readonly types?: readonly string[];
  readonly ttl?: TtlShape;
  readonly fields?: Fields;
}

/**
 * Whether a count is compared. Files of version 0.5.0 have no `messages`, so a pattern without that count allows any
 * number. A run therefore records it even if it is zero.
 */
export const isComparedCount = (expected: Shape | undefined, name: CountName): boolean =>
  name !== "messages" || !expected || expected.counts.has(name);

export const EMPTY_SHAPE: Shape = { counts: new Map(), consumed: new Map() };

/** A place that was not read completely, so that its counts may be too low. */
export interface ShapeGap {
  /** The place, as the text with which its patterns begin. */
  readonly place: string;
  /** The counts that may be too low. With "written", only names were compared, so the deletions are known. */
  readonly affects: "all" | "written" | "consumed";
}

export interface Baseline {
  /** The expected shapes by their patterns, such as `redis/2/cart:*`. */
  readonly shapes: ReadonlyMap<string, Shape>;
  /** Globs of the patterns that are not compared. One that ends with a slash excludes a place; see `compileExcluded`. */
  readonly ignore: readonly string[];
  /** The gaps of an earlier run that serves as the baseline. A file has none, since a partial run is not saved. */
  readonly gaps?: readonly ShapeGap[];
}

export const unite = <T>(one: Iterable<T>, other: Iterable<T>): T[] => [...new Set([...one, ...other])];

/** Applies a function to the entries of two maps, and keeps its results other than undefined. */
export function combineMaps<K, V, R>(
  one: ReadonlyMap<K, V>,
  other: ReadonlyMap<K, V>,
  combine: (first: V | undefined, second: V | undefined, key: K) => R | undefined,
): Map<K, R> {
  const combined = new Map<K, R>();
  for (const key of unite(one.keys(), other.keys())) {
    const result = combine(one.get(key), other.get(key), key);
    if (result !== undefined) combined.set(key, result);
  }
  return combined;
}

export const mapFields = (fields: Fields, change: (field: FieldShape) => FieldShape): Fields =>
  new Map([...fields].map(([path, field]) => [path, change(field)]));

export const uniteTtls = (one: TtlShape, other: TtlShape): TtlShape => ({
  none: one.none || other.none,
  kept: one.kept || other.kept,
  range: one.range && other.range ? spanRanges(one.range, other.range) : (one.range ?? other.range),
});

/** Removes "zero" if there are other numbers, since a zero among them occurs by chance. */
export const withoutStrayZero = (types: readonly ValueType[]): readonly ValueType[] =>
  types.some((type) => type !== "zero" && SIGNS.includes(type)) ? types.filter((type) => type !== "zero") : types;

/** The shape of the items of two patterns together. */
export function addShapes(one: Shape, other: Shape): Shape {
  const add = (first = ZERO, second = ZERO) => addRanges(first, second);
  const either = <T>(first: T | undefined, second: T | undefined, both: (first: T, second: T) => T) =>
    first && second ? both(first, second) : (first ?? second);
  return {
    counts: combineMaps(one.counts, other.counts, add),
    consumed: combineMaps(one.consumed, other.consumed, add),
    types: either<readonly string[]>(one.types, other.types, unite),
    ttl: either(one.ttl, other.ttl, uniteTtls),
    fields: either(one.fields, other.fields, (first, second) => combineMaps(first, second, addFields)),
  };
}

function addFields(one: FieldShape | undefined, other: FieldShape | undefined): FieldShape {
  const presences = [one?.presence, other?.presence];
  const isRequired = presences.includes("all") || presences.includes("some");
  return {
    types: unite(one?.types ?? [], other?.types ?? []),
    count:
      (one && one.count === undefined) || (other && other.count === undefined)
        ? undefined
        : (one?.count ?? 0) + (other?.count ?? 0),
    presence: presences.every((presence) => presence === "all") ? "all" : isRequired ? "some" : "optional",
  };
}
