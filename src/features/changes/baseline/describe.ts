// The differences of a pattern in words, and as the lines of the baseline that would change.

import { clip } from "../../../core/bytes";
import { count, duration, type Text, text, verbatim } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import { CELL_TITLES, DECIMAL_TITLE } from "../cell-types";
import { allowsValueType } from "./compare-fields";
import type { Difference, PatternDifferences } from "./compare-run";
import { formatCount, formatField, formatTtl, formatTypes } from "./notation";
import { type CountName, type FieldShape, type Range, type TtlShape, VALUE_TYPES, type ValueType } from "./shape";

/** A difference in the notation of the file. A side is absent if the file would have no such line. */
export interface DifferenceLine {
  /** The name of the line, such as `deleted`, `ttl`, `fields.total` or `consumed.billing`. */
  readonly fact: string;
  readonly expected?: string;
  readonly actual?: string;
}

export function toLine(difference: Difference): DifferenceLine {
  const build = <T>(fact: string, sides: { expected?: T; actual?: T }, format: (side: T) => string) => ({
    fact,
    ...(sides.expected && { expected: format(sides.expected) }),
    ...(sides.actual && { actual: format(sides.actual) }),
  });
  switch (difference.kind) {
    case "count":
      return build(difference.name, difference, formatCount);
    case "consumed":
      return build(`consumed.${difference.name}`, difference, formatCount);
    case "type":
      return build("type", difference, formatTypes);
    case "ttl":
      return build("ttl", difference, formatTtl);
    case "field":
      return build<FieldShape>(`fields.${difference.name}`, difference, formatField);
  }
}

/**
 * Describes the differences of a pattern in short phrases, such as "3 deleted before, none now". All new fields share
 * one phrase, and so do all missing ones.
 */
export function describeDifferences(of: PatternDifferences): readonly Text[] {
  const fields = of.differences.flatMap((one) => (one.kind === "field" && !(one.expected && one.actual) ? one : []));
  const shared = [...Map.groupBy(fields, ({ actual }) => actual !== undefined)].map(([isNew, all]) =>
    describeFields(
      all.map(({ name }) => name),
      isNew,
    ),
  );
  const others = of.differences.filter((one) => !fields.some((field) => field === one));
  return [...others.map((one) => describeDifference(one, of)), ...shared];
}

function describeFields(names: readonly string[], isNew: boolean): Text {
  const list = abbreviateNames(names.map((name) => clip(name, 100)));
  if (names.length === 1) return isNew ? text("{0} is new", list) : text("{0} is missing", list);
  return isNew ? text("{0} are new", list) : text("{0} are missing", list);
}

export function describeDifference(difference: Difference, { expected, seen }: PatternDifferences): Text {
  switch (difference.kind) {
    case "count": {
      const isRecords = difference.name === "written" && `${(seen ?? expected)?.types}` === "record";
      return describeCounts(difference, isRecords ? RECORDS : COUNTS[difference.name]);
    }
    case "consumed": {
      const consume = (amount: Text) => text("{0} consumed {1}", difference.name, amount);
      return describeCounts(difference, consume);
    }
    case "type":
      return text("the type was {0}, and is now {1}", formatTypes(difference.expected), formatTypes(difference.actual));
    case "ttl":
      return text("{0} before, {1} now", describeTtl(difference.expected), describeTtl(difference.actual));
    case "field": {
      const { name, expected: was, actual } = difference;
      if (!was || !actual) return describeFields([name], !was);
      if (!actual.types.every((type) => allowsValueType(was, type)))
        return text("{0} is now {1} instead of {2}", name, describeTypes(actual), describeTypes(was));
      return was.presence === "all" || was.count === undefined || actual.count === undefined
        ? text("{0} is now missing in some", name)
        : text("{0} is now in {1} of them instead of {2}", name, count(actual.count), count(was.count));
    }
  }
}

type CountPhrase = (amount: Text, isOne: boolean) => Text;

const RECORDS: CountPhrase = (amount, isOne) => (isOne ? text("1 record") : text("{0} records", amount));

const COUNTS: Readonly<Record<CountName, CountPhrase>> = {
  written: (amount) => text("{0} written", amount),
  deleted: (amount) => text("{0} deleted", amount),
  tombstones: (amount, isOne) => (isOne ? text("1 tombstone") : text("{0} tombstones", amount)),
  membersWritten: (amount, isOne) => (isOne ? text("1 member written") : text("{0} members written", amount)),
  membersRemoved: (amount, isOne) => (isOne ? text("1 member removed") : text("{0} members removed", amount)),
  messages: (amount, isOne) => (isOne ? text("1 message") : text("{0} messages", amount)),
};

function describeCounts({ expected, actual }: Record<"expected" | "actual", Range>, phrase: CountPhrase): Text {
  const name = (range: Range) => phrase(describeRange(range, count), range.min === 1 && range.max === 1);
  if (!expected.max) return text("{0} now, none before", name(actual));
  return actual.max
    ? text("{0} before, {1} now", name(expected), describeRange(actual, count))
    : text("{0} before, none now", name(expected));
}

export function describeRange({ min, max }: Range, format: (end: number) => Text): Text {
  if (min === max) return format(min);
  return Number.isFinite(max) ? text("{0} to {1}", format(min), format(max)) : text("{0} or more", format(min));
}

export const joinWithOr = (one: Text, other: Text): Text => text("{0} or {1}", one, other);

function describeTtl({ none, range }: TtlShape): Text {
  const some = range ? text("TTL {0}", describeRange(range, duration)) : text("TTL {0}", "kept");
  return !none ? some : range ? joinWithOr(some, text("no TTL")) : text("no TTL");
}

const VALUE_TITLES: Readonly<Record<ValueType, Text>> = {
  "positive number": text("a positive number"),
  zero: text("zero"),
  "negative number": text("a negative number"),
  number: CELL_TITLES.number,
  "positive decimal": text("a positive decimal"),
  "negative decimal": text("a negative decimal"),
  decimal: DECIMAL_TITLE,
  text: CELL_TITLES.string,
  "empty text": CELL_TITLES.empty,
  "ISO date": CELL_TITLES.dateText,
  placeholder: CELL_TITLES.placeholder,
  boolean: CELL_TITLES.boolean,
  binary: CELL_TITLES.binary,
  "BSON date": CELL_TITLES.date,
  ObjectId: CELL_TITLES.objectId,
  UUID: CELL_TITLES.uuid,
  "empty list": text("an empty list"),
  "empty object": text("an empty object"),
  null: CELL_TITLES.null,
  any: verbatim("any"),
};

export const describeTypes = ({ types }: FieldShape): Text =>
  VALUE_TYPES.flatMap((type) => (types.includes(type) ? VALUE_TITLES[type] : [])).reduce(joinWithOr);
