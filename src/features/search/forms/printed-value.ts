// Compares the values of documents and typed rows with a value that was copied from a shell.

import type { MatchResult, Undecided } from "../../../core/contract/search";
import { readTime } from "../../../core/input/time";
import { text } from "../../../core/text";
import { DAY_MS } from "../../../core/time-units";
import { isWithin, readDuration } from "../../../core/values/compare-durations";
import { compareNumbers, isNumber } from "../../../core/values/compare-numbers";
import { type Decoded, Tagged } from "../../../core/values/decoded";
import { timeOperand } from "../compare-times";
import type { Truth } from "../condition";
import { listParts } from "../find-in-value";
import { typeOf, unwrap } from "../unwrap";
import { excerpt, writtenValue } from "../words";
import { type Printed, parsePrinted } from "./parse-printed";
import { readPrintedString } from "./printed-string";

export const DECODED_BYTES: Undecided = {
  why: text("A binary field is searched as it is decoded, and not by its bytes. Search for a part of its content."),
};
const UNKNOWN_TYPE: Undecided = {
  why: text("A value of this type cannot be compared as a shell prints it. Compare one of its fields instead."),
};

/** No shell rounds to more decimals than this, so a longer fraction is exact. */
const MAX_ROUNDED_DECIMALS = 12;

type Test = (value: Decoded) => Truth;

/** Words that documents may spell differently: a time with a space or with seconds, and a padded or rounded number. */
const RESPELLED_WORD = /^-?\d[\d-]* \w|^-?\d+:\d\d:\d\d|^-?\d+(?:\.\d*0|\.\d{5,}|(?:\.\d+)?e[+-]\d+)$|\\/i;

/** Limits on the values that a printed number or time stands for. They may include more, and never miss one. */
export interface PrintedRange {
  readonly kind: "number" | "time";
  /** The range includes both `from` and `to`. Times are milliseconds since 1970, and count as UTC if they have no zone. */
  readonly from: number;
  readonly to: number;
  /** A string can only take part in a match if it has the printed text or one of these, or stands under such a key. */
  readonly marks: readonly string[];
}

export interface PrintedFinder {
  /** True if the text stands for bytes. */
  readonly isBytes: boolean;
  /** The values that the text may stand for, if it is only a number or a time. */
  readonly range?: PrintedRange;
  findIn(value: Decoded): MatchResult;
}

/** Finds a printed value anywhere in a value. Undefined if a search for the text itself finds all that this would. */
export function compilePrintedFinder(wanted: string): PrintedFinder | undefined {
  // JSON has a plain string in the same quotes.
  const printed = /^"[^\\]*"$/.test(wanted) ? undefined : parsePrinted(wanted);
  if (!printed || (printed.is === "word" && !wanted.includes("(") && !isRespelled(wanted))) return undefined;
  // A call such as `Long('5')` has all digits.
  const test = compileTest(printed, !/[A-Z]\w*\(/.test(wanted));
  return {
    isBytes: printed.is === "bytes",
    range: printed.is === "word" && printed.text === wanted ? findRange(wanted) : undefined,
    findIn(value) {
      let undecided: Undecided | undefined;
      for (const part of listParts(value)) {
        const truth = test(part);
        if (truth === true) return excerpt(wanted);
        // Bytes or an unknown type alone would leave every object undecided.
        if (truth && printed.is !== "bytes" && printed.is !== "unknown") undecided ??= truth;
      }
      return undecided;
    },
  };
}

/** Extended JSON makes a number or a date of the string under a key that starts with this. */
export const NUMBER_KEY = "$number";

/** The range of what `compileScalar` accepts for a word. */
function findRange(word: string): PrintedRange | undefined {
  if (readDuration(word)) return undefined;
  const number = Number(word);
  if (Number.isFinite(number)) {
    // A value also matches by the float that is nearest to it.
    const margin = findTolerance(word) + Math.abs(number) * 2 ** -22 + 2 ** -149;
    return { kind: "number", from: number - margin, to: number + margin, marks: [NUMBER_KEY] };
  }
  const time = readTime(word) && timeOperand(word, "UTC");
  if (!time) return undefined;
  // With an offset, the same instant may be written in another year.
  const years = [time.from - DAY_MS, time.to + DAY_MS].map((ms) => `${new Date(ms).getUTCFullYear()}`);
  return { kind: "time", from: time.from, to: time.to, marks: [NUMBER_KEY, ...new Set(years)] };
}

const isRespelled = (word: string): boolean =>
  RESPELLED_WORD.test(word) && Boolean(isNumber(word) || readTime(word) || readDuration(word) || /^\/|\\x/.test(word));

/** Parses an operand that begins like a collection, a call or bytes. Returns undefined for others. */
export const parsePrintedOperand = (operand: string): Printed | undefined =>
  /^(?:[[({]|0x|[A-Z][\w.]*\()/.test(operand) ? parsePrinted(operand) : undefined;

/** The test of `=` for a collection, a call or bytes. Undefined for other operands, which equality reads itself. */
export function compilePrintedEquality(operand: string): Test | undefined {
  const string = readPrintedString(operand);
  if (string?.isBinary) return compileBytes(string.bytes, true);
  const printed = parsePrintedOperand(operand);
  return printed && compileTest(printed, false);
}

/**
 * Compiles the test for a printed value.
 * @param isRounded True if a fraction also stands for the numbers that a shell rounds to it.
 */
function compileTest(printed: Printed, isRounded: boolean): Test {
  const compile = (inner: Printed) => compileTest(inner, isRounded);
  switch (printed.is) {
    case "unknown":
      return (value) => (value instanceof Map || value instanceof Tagged) && UNKNOWN_TYPE;
    case "bytes":
      return compileBytes(printed.bytes);
    case "text":
    case "word":
      return compileScalar(printed, isRounded);
    case "map": {
      const tests = printed.entries.map(([key, value]) => compile({ is: "list", items: [key, value] }));
      return (value) => matchUnordered(tests, listEntries(unwrap(value)));
    }
    default: {
      const tests = printed.items.map(compile);
      return (wrapped) => {
        const value = unwrap(wrapped);
        if (!Array.isArray(value)) return printed.is === "set" && !tests.length && value instanceof Map && !value.size;
        if (printed.is === "set") return matchUnordered(tests, value);
        return value.length === tests.length && all(tests, (test, at) => test(value[at]));
      };
    }
  }
}

function all(tests: readonly Test[], run: (test: Test, at: number) => Truth): Truth {
  let result: Truth = true;
  for (const [at, test] of tests.entries()) {
    const truth = run(test, at);
    if (truth === false) return false;
    if (truth !== true) result = truth;
  }
  return result;
}

/** Matches items in any order, since shells sort sets and maps in their own way. */
const matchUnordered = (tests: readonly Test[], items: readonly Decoded[] | undefined): Truth =>
  items?.length === tests.length &&
  all(tests, (test) => {
    const truths = items.map(test);
    return truths.includes(true) || (truths.find(Boolean) ?? false);
  });

/** The entries of a map. A document has a map whose keys are not text as a list of `{ key, value }`. */
function listEntries(value: Decoded): readonly Decoded[] | undefined {
  if (value instanceof Map) return [...value];
  const isPair = (item: Decoded) => item instanceof Map && item.size === 2 && item.has("key") && item.has("value");
  return Array.isArray(value) && value.every(isPair) ? value.map((pair) => [...pair.values()]) : undefined;
}

/** A regular expression of MongoDB as its shell prints it. Undefined for any other value. */
export function formatRegex(value: Decoded): string | undefined {
  if (!(value instanceof Map) || value.size !== 2 || !value.has("options")) return undefined;
  const pattern = value.get("pattern");
  return typeof pattern === "string" ? `/${pattern.replace(/(?<!\\)\//g, "\\/")}/${value.get("options")}` : undefined;
}

/** The bytes of a binary value, which documents write as `{ "base64": … }`. */
export function readBytes(value: Decoded): Uint8Array | undefined {
  const base64 = value instanceof Map && value.size <= 2 ? value.get("base64") : undefined;
  return typeof base64 === "string" ? Buffer.from(base64, "base64") : value instanceof Uint8Array ? value : undefined;
}

/**
 * Compiles the test for printed bytes.
 * @param mayBeWhole True if the bytes may be a whole stored value, which is decoded without the name of its format.
 */
function compileBytes(bytes: Buffer, mayBeWhole = false): Test {
  const asText = bytes.toString();
  const asJson = asText.replace(/\s/g, "");
  return (wrapped) => {
    const value = unwrap(wrapped);
    const stored = readBytes(value);
    if (stored) return bytes.equals(stored);
    // A document has a decoded field under the name of its format.
    const isDecoded = value !== wrapped;
    if (typeof value === "string") return isDecoded && value === asText;
    if (!(value instanceof Map || Array.isArray(value)) || !(isDecoded || mayBeWhole)) return false;
    return (isDecoded && /^[[{]/.test(asJson) && writtenValue(value).replace(/\s/g, "") === asJson) || DECODED_BYTES;
  };
}

function compileScalar(printed: Extract<Printed, { readonly text: string }>, isRounded: boolean): Test {
  const { text: written } = printed;
  const isWord = printed.is === "word";
  const bytes = isWord ? readPrintedString(written)?.bytes : printed.bytes;
  const constant = isWord ? written.toLowerCase().replace("none", "null") : undefined;
  const number = isWord && isNumber(written) ? Number(written) : undefined;
  const tolerance = isRounded ? findTolerance(written) : 0;
  // Shells print instants in UTC unless they name the offset.
  const time = readTime(written) ? timeOperand(written, "UTC") : undefined;
  const duration = isWord ? readDuration(written) : undefined;
  return (wrapped) => {
    const value = unwrap(wrapped);
    const stored = readBytes(value);
    if (stored) return bytes?.equals(stored) ?? false;
    if (value === null || typeof value === "boolean") return constant === `${value}`;
    if (value instanceof Map || Array.isArray(value)) return isWord && formatRegex(value) === written;
    const actual = writtenValue(value);
    if (typeOf(value) === "number" || typeOf(wrapped) === "number") {
      if (number === undefined || !isNumber(actual)) return isWord && actual === written;
      if (compareNumbers(actual, written) === 0) return true;
      // Shells round an integer only if they print it with an exponent.
      if (/^-?\d+$/.test(actual) && !/e/i.test(written)) return false;
      // A float is shown by its shortest digits, while shells round its exact value.
      const isNear = (exact: number) => Math.abs(exact - number) < tolerance;
      return isNear(Number(actual)) || isNear(Math.fround(Number(actual)));
    }
    if (actual === written) return true;
    const actualTime = time && readTime(actual);
    return typeof actualTime === "object"
      ? time?.includes(actualTime) === true
      : !!duration && isWithin(duration, actual);
  };
}

/** Half a unit of the last digit of a rounded number. cqlsh keeps at least five decimals, or five digits before an exponent. */
function findTolerance(written: string): number {
  const [isPlain, fraction = "", exponent] = /^-?\d+(?:\.(\d+))?(?:e([+-]\d+))?$/i.exec(written) ?? [];
  const decimals = Math.max(fraction.length, exponent ? 4 : 5);
  const tolerance =
    isPlain && decimals <= MAX_ROUNDED_DECIMALS ? 0.500001 * 10 ** (Number(exponent ?? 0) - decimals) : 0;
  // With more digits than a double has, it is an exact decimal, and its neighbors would be the same double.
  return tolerance > Math.abs(Number(written)) * Number.EPSILON ? tolerance : 0;
}
