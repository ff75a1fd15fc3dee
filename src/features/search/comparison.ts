import type { ToSortKey, Undecided } from "../../core/contract/search";
import type { Operator, ValueType } from "../../core/expression/grammar";
import { halfWidth } from "../../core/input/punctuation";
import { readTime, type TimeZone } from "../../core/input/time";
import { text } from "../../core/text";
import { compareDurations, readDuration } from "../../core/values/compare-durations";
import { compareNumbers, isNumber } from "../../core/values/compare-numbers";
import type { Decoded } from "../../core/values/decoded";
import { listOrderedCandidates } from "./candidates";
import { completeTime, timeIn, timeOperand } from "./compare-times";
import { compareCodePoints, compileTypedOrder, mayHaveDeclaredOrder } from "./compare-typed";
import { allOf, anyValue, type Condition, not, type Outline, type Truth } from "./condition";
import {
  compileEquality,
  incomparableWith,
  listReadings,
  type Operand,
  outlineOrder,
  respellScore,
  type ValueFinder,
} from "./equality";
import { type Field, isWholeKey } from "./fields";
import { findInValue } from "./find-in-value";
import { parsePrintedOperand } from "./forms/printed-value";
import { compileTextForms } from "./forms/text-forms";
import { typeOf, unwrap } from "./unwrap";
import { type FindWords, findUnescaped, writtenValue } from "./words";

export type Comparison = (field: Field, operand: Operand, zone: TimeZone) => Condition;

/** Holds if any value of the field passes the finder. For the whole key, the bytes of its name count too. */
export function toCondition({ field, findIn, findInName, next, outline, findsInside }: ValueFinder): Condition {
  const test = (value: Decoded): Truth => {
    const found = findIn(value);
    return typeof found === "string" || (found ?? false);
  };
  const condition = anyValue(field, test, next, outline, findsInside);
  if (!isWholeKey(field)) return condition;
  return {
    ...condition,
    holds: async (item) => (item.key !== null && findInName(item.key) !== undefined) || condition.holds(item),
  };
}

export const equals: Comparison = (field, operand, zone) => toCondition(compileEquality(field, operand, zone));

const EVERYWHERE = { from: 0, to: 0, below: true, above: true };
const ALWAYS: Outline = { number: EVERYWHERE, time: EVERYWHERE, passesList: true };

/** The comparison `!=`: the field exists, and none of its values is equal. */
const differs: Comparison = (field, operand, zone) =>
  allOf([not(equals(field, operand, zone)), anyValue(field, () => true, undefined, ALWAYS)]);

const contains: Comparison = (field, operand) => {
  const readings = listReadings(operand).map((reading) => reading.toLowerCase());
  const findAny = (wanted: readonly string[]): FindWords => {
    const findPlain: FindWords = (content) => wanted.find((reading) => content.toLowerCase().includes(reading));
    return (content) => findPlain(content) ?? (content.includes("\\") ? findUnescaped(content, findPlain) : undefined);
  };
  const find = findAny(readings);
  const forms = compileTextForms(operand.text, false, (wanted) => findAny([wanted.toLowerCase()]));
  const next = readings.length === 1 ? forms.next : undefined;
  const findIn = (value: Decoded) => findInValue(value, find, forms);
  return toCondition({ field, findIn, findInName: forms.inName, next, findsInside: true });
};

/** A time and a counter: the ID of a stream entry, or a Timestamp of MongoDB. */
type Pair = readonly [time: string, counter: string];

function parsePair(field: Field, written: string): Pair | undefined {
  const form = field.name === "id" ? /^(\d+)-(\d+)$/ : /^Timestamp\(\{ ?t: ?(\d+), ?i: ?(\d+) ?\}\)$/;
  const [, time, counter] = form.exec(written) ?? [];
  return time && counter ? [time, counter] : undefined;
}

function readPair(field: Field, value: Decoded): Pair | undefined {
  if (!(value instanceof Map)) return typeof value === "string" ? parsePair(field, value) : undefined;
  const [time = "", counter = ""] = ["t", "i"].map((name) => `${value.get(name)}`);
  return isNumber(time) && isNumber(counter) ? [time, counter] : undefined;
}

/** Builds an ordering comparison. Numbers, times and durations are compared by value, and other text by its characters. */
const ordered =
  (accepts: (order: number) => boolean): Comparison =>
  (field, operand, zone) => {
    // `Long('5')` and `ISODate('…')` stand for their argument.
    const printed = parsePrintedOperand(operand.text);
    const argument = printed?.is === "word" && printed.text !== operand.text ? printed.text : undefined;
    const wanted = argument ?? respellScore(field, operand.text) ?? halfWidth(operand.text);
    const pair = parsePair(field, wanted);
    const number = isNumber(wanted) ? Number(wanted) : undefined;
    const time = timeOperand(completeTime(wanted), argument ? "UTC" : zone);
    const compareTyped = pair ? undefined : compileTypedOrder(wanted, printed);
    const duration = readDuration(wanted);
    const incomparable = incomparableWith(operand);
    const dependsOnMonth: Undecided = {
      why: text("A duration cannot be compared with “{0}”: a month has no fixed length (28 to 31 days).", operand.text),
    };
    const test = (wrapped: Decoded): Truth => {
      const value = unwrap(wrapped);
      const typedOrder = value === null ? undefined : compareTyped?.(wrapped);
      if (typedOrder !== undefined) return typedOrder === "unordered" ? incomparable : accepts(typedOrder);
      // Equal doubles may stand for different digits.
      if (typeof value === "number" && number !== undefined && value !== number) return accepts(value - number);
      if (value === number && !Number.isFinite(number)) return accepts(0);
      const actualPair = pair && readPair(field, value);
      if (actualPair) return accepts(compareNumbers(actualPair[0], pair[0]) || compareNumbers(actualPair[1], pair[1]));
      if (value === null || value instanceof Map || Array.isArray(value)) return false;
      const actual = writtenValue(value);
      if (number !== undefined && isNumber(actual)) return accepts(compareNumbers(actual, wanted));
      const actualTime = time && timeIn(completeTime(actual));
      if (actualTime) return accepts(time.compare(actualTime));
      const actualDuration = duration && readDuration(actual);
      const order = actualDuration && compareDurations(actualDuration, duration);
      if (actualDuration) return order === undefined ? dependsOnMonth : accepts(order);
      if (typeOf(value) === "number" || value instanceof Uint8Array || readTime(actual)) return incomparable;
      // A word does not come before or after a number, but `1,50` may be one in another notation.
      if (number !== undefined)
        return /^(?:[\p{Sc}+−-]*\p{Nd}|[\p{Sc}+−(-]+\s?\p{Nd}\P{L}*$)/u.test(actual) && incomparable;
      if (time || duration) return actual !== "" && incomparable;
      // `9am` is meant as a time of day, in a notation that is not read.
      if (/^\d/.test(wanted) && readDuration(actual)) return incomparable;
      if (typeOf(wrapped) === "number") return incomparable;
      // cqlsh prints `True` and `False`.
      const compared = typeof value === "boolean" ? wanted.toLowerCase() : (argument ?? operand.text);
      return accepts(compareCodePoints(actual, compared));
    };
    const readsOrder = mayHaveDeclaredOrder(wanted);
    const condition = anyValue(
      readsOrder ? { ...field, readsOrder } : field,
      test,
      undefined,
      pair || (printed && printed.is !== "word")
        ? undefined
        : {
            ...outlineOrder(wanted, time, accepts),
            passesList: false,
            candidates: listOrderedCandidates(wanted, time, accepts(1)),
          },
    );
    if (!readsOrder) return condition;
    return withDeclaredOrder(condition, field, (toKey, value) => {
      const [actual, bound] = [toKey(value), toKey(wanted)];
      return actual && bound ? accepts(Buffer.compare(actual, bound)) : incomparable;
    });
  };

/** Uses `test` in place of a condition if the item declares an order for the field. A value alone does not tell that. */
const withDeclaredOrder = (
  condition: Condition,
  field: Field,
  test: (toKey: ToSortKey, value: string) => Truth,
): Condition => ({
  ...condition,
  holdsFor: () => undefined,
  holds(item) {
    const toKey = item.findOrder?.(field.inValue?.path ?? field.storedPath ?? []);
    return (toKey ? anyValue(field, (value) => typeof value === "string" && test(toKey, value)) : condition).holds(
      item,
    );
  },
});

export const COMPARISONS: Readonly<Record<Operator, Comparison>> = {
  "=": equals,
  "!=": differs,
  "<": ordered((order) => order < 0),
  "<=": ordered((order) => order <= 0),
  ">": ordered((order) => order > 0),
  ">=": ordered((order) => order >= 0),
  contains,
};

/** The condition for a field without an operator: it exists, and is not null, false or empty. */
export const exists = (field: Field): Condition => anyValue(field, isSet, undefined, { passesList: true });

function isSet(wrapped: Decoded): boolean {
  const value = unwrap(wrapped);
  return value !== null && value !== false && value !== "";
}

/** The condition `field is number`. As in a count, a missing field is null. */
export const hasType = (field: Field, type: ValueType): Condition =>
  type === "null"
    ? not(anyValue(field, (value) => value !== null, undefined, ALWAYS))
    : anyValue({ ...field, testedType: type }, (value) => typeOf(value) === type, undefined, { passesList: false });
