import { shown } from "../../core/bytes";
import type { Undecided } from "../../core/contract/search";
import { Decimal, type Decoded } from "../../core/decoded";
import { halfWidth } from "../../core/input/punctuation";
import { readTime, type TimeZone } from "../../core/input/time";
import { splitAtUuid } from "../../core/stored-forms";
import { text } from "../../core/text";
import { compareNumbers, compareTexts, isNumber } from "./compare-numbers";
import { completeTime, type TimeOperand, timeIn, timeOperand } from "./compare-times";
import { allOf, anyValue, type Condition, not, type Outline, type Truth } from "./condition";
import { type Field, isWholeKey } from "./fields";
import { findInValue } from "./find-in-value";
import { compileEqualForms } from "./forms/equal-forms";
import { compileTextForms } from "./forms/text-forms";
import type { Token } from "./tokens";
import { unwrap } from "./unwrap";
import { type FindWords, findUnescaped, writtenValue } from "./words";

export type Comparison = (field: Field, operand: Token, zone: TimeZone) => Condition;

const CONSTANTS: ReadonlyMap<string, Decoded> = new Map([
  ["true", true],
  ["false", false],
  ["null", null],
  ["none", null],
  ["nil", null],
]);
/** Evidently meant as a time or a number, in a notation that is not read: `03/04/2026`, `2026-03`, `$5`, `1..9`. */
const TIME_LIKE = /^(?:\d{4}[-/年]\d\d?\b|\d{4}\.\d\d?\.\d|\d\d?[-/.]\d\d?[-/.]\d{4}|(?:20\d{6}|today|yesterday)$)/;
const NUMBER_LIKE = /^(?:\p{Sc}[\d.]+|\d+(?:\.\d+)?(?:\.\.[\d.]+|[k%万元]))$/u;

const listReadings = ({ text: typed, alternative = typed }: Token): readonly string[] => [
  ...new Set([typed, alternative]),
];

const isNumeric = (value: Decoded): boolean =>
  typeof value === "number" || typeof value === "bigint" || value instanceof Decimal;

const incomparableWith = (operand: Token): Undecided => ({
  why: text("A value cannot be compared with “{0}”: they are not both numbers, times or text.", operand.text),
});

/** Lets a condition on the whole key also hold for the bytes of its name. */
const orName = (field: Field, holds: (name: Uint8Array) => boolean, condition: Condition): Condition =>
  isWholeKey(field)
    ? { ...condition, holds: async (item) => (item.key !== null && holds(item.key)) || condition.holds(item) }
    : condition;

function outlineOrder(wanted: string, time: TimeOperand | undefined, accepts: (order: number) => boolean): Outline {
  const sides = { below: accepts(-1), above: accepts(1) };
  const number = isNumber(wanted) ? Number(wanted) : Number.NaN;
  return {
    number: Number.isFinite(number) ? { from: number, to: number, ...sides } : undefined,
    time: time && { from: time.from, to: time.to, ...sides },
  };
}

export const equals: Comparison = (field, operand, zone) => {
  const readings = listReadings(operand);
  const wanted = halfWidth(operand.text);
  const isQuoted = operand.is === "text";
  const named = CONSTANTS.get(wanted.toLowerCase());
  const constant = isQuoted && named === null && wanted !== "null" ? undefined : named;
  const isWantedNumber = isNumber(wanted);
  // Cells of a CSV file are text, but a postal code is no number: quotes or a leading zero ask for these characters.
  const readsTextAsNumber = !isQuoted && !/^0\d/.test(wanted);
  const time = timeOperand(wanted, zone);
  const isTimeLike = !time && TIME_LIKE.test(wanted);
  const isNumberLike = !isQuoted && NUMBER_LIKE.test(wanted);
  const incomparable = incomparableWith(operand);
  const forms = compileEqualForms(operand.text);
  const test = (wrapped: Decoded): Truth => {
    const value = unwrap(wrapped);
    if (value === constant || (value !== wrapped && readings.includes(writtenValue(wrapped)))) return true;
    const actual = writtenValue(value);
    if (readings.includes(actual) || forms.ofValue(value)) return true;
    if (value instanceof Uint8Array) return readings.includes(shown(value));
    if (isWantedNumber && isNumber(actual))
      return (readsTextAsNumber || isNumeric(value)) && compareNumbers(actual, wanted) === 0;
    if (!isQuoted && typeof constant === "boolean") return actual.toLowerCase() === `${constant}`;
    if ((isTimeLike && timeIn(actual)) || (isNumberLike && isNumeric(value))) return incomparable;
    const actualTime = time && timeIn(actual);
    return Boolean(actualTime && time.includes(actualTime));
  };
  // Numbers, times and constants equal values that are written differently.
  const hasToOccur =
    readings.length === 1 && constant === undefined && !(isWantedNumber || isNumberLike || time || isTimeLike);
  const next = hasToOccur ? forms.compileLiteral(isWholeKey(field)) : undefined;
  const hasOneForm = readings.length === 1 && !splitAtUuid(operand.text) && operand.text.isWellFormed();
  const outline = hasOneForm
    ? { ...outlineOrder(wanted, time, () => false), text: hasToOccur ? operand.text : undefined }
    : undefined;
  return orName(field, (name) => forms.ofName(name) !== undefined, anyValue(field, test, next, outline));
};

const EVERYWHERE = { from: 0, to: 0, below: true, above: true };
const ALWAYS: Outline = { number: EVERYWHERE, time: EVERYWHERE };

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
  const test = (value: Decoded): Truth => {
    const found = findInValue(value, find, forms);
    return typeof found === "string" || (found ?? false);
  };
  const next = readings.length === 1 ? forms.next : undefined;
  return orName(field, (name) => forms.inName(name) !== undefined, anyValue(field, test, next));
};

/** Builds an ordering comparison. Numbers are compared by value, times as times, and other text by its characters. */
const ordered =
  (accepts: (order: number) => boolean): Comparison =>
  (field, operand, zone) => {
    const wanted = halfWidth(operand.text);
    const number = isNumber(wanted) ? Number(wanted) : undefined;
    const time = timeOperand(completeTime(wanted), zone);
    const incomparable = incomparableWith(operand);
    const test = (wrapped: Decoded): Truth => {
      const value = unwrap(wrapped);
      // Equal doubles may stand for different digits.
      if (typeof value === "number" && number !== undefined && value !== number) return accepts(value - number);
      if (value === null || value instanceof Map || Array.isArray(value)) return false;
      const actual = writtenValue(value);
      if (number !== undefined && isNumber(actual)) return accepts(compareNumbers(actual, wanted));
      const actualTime = time && timeIn(completeTime(actual));
      if (actualTime) return accepts(time.compare(actualTime));
      if (isNumeric(value) || value instanceof Uint8Array || readTime(actual)) return incomparable;
      // A word does not come before or after a number, but `1,50` may be one in another notation.
      if (number !== undefined)
        return /^(?:[\p{Sc}+−-]*\p{Nd}|[\p{Sc}+−(-]+\s?\p{Nd}\P{L}*$)/u.test(actual) && incomparable;
      if (time) return actual !== "" && incomparable;
      return accepts(compareTexts(actual, operand.text));
    };
    return anyValue(field, test, undefined, outlineOrder(wanted, time, accepts));
  };

export const COMPARISONS: ReadonlyMap<string, Comparison> = new Map([
  ["=", equals],
  ["!=", differs],
  ["<", ordered((order) => order < 0)],
  ["<=", ordered((order) => order <= 0)],
  [">", ordered((order) => order > 0)],
  [">=", ordered((order) => order >= 0)],
  ["contains", contains],
]);

/** The condition for a field without an operator: it exists, and is not null, false or empty. */
export const exists = (field: Field): Condition =>
  anyValue(field, (wrapped) => {
    const value = unwrap(wrapped);
    return value !== null && value !== false && value !== "";
  });
