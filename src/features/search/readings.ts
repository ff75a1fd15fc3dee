// What the operand of `=` may mean. A value is equal if it is so in any reading, so their order does not matter.
import { shown } from "../../core/bytes";
import type { MatchResult, Undecided } from "../../core/contract/search";
import { halfWidth } from "../../core/input/punctuation";
import type { TimeZone } from "../../core/input/time";
import { text } from "../../core/text";
import { isWithin, readDuration } from "../../core/values/compare-durations";
import { compareNumbers, isNumber } from "../../core/values/compare-numbers";
import type { Decoded } from "../../core/values/decoded";
import { type TimeOperand, timeIn, timeOperand } from "./compare-times";
import type { Field } from "./fields";
import type { EqualForms } from "./forms/equal-forms";
import { markForm } from "./forms/mark";
import { compilePrintedEquality, formatRegex } from "./forms/printed-value";
import { respellScore } from "./forms/redis-score";
import type { Token } from "./tokens";
import { typeOf } from "./unwrap";
import { excerpt, writtenValue } from "./words";

/** What a value is compared with. A "text" was quoted, and a "word" was not. */
export interface Operand extends Pick<Token, "is" | "text" | "alternative"> {
  /** true: text with a leading zero or plus sign is a code, such as `01234`, and not equal to a number */
  readonly sparesCodes?: boolean;
}

/** A value that is not null, as the readings see it. */
export interface Compared {
  /** The value as it is stored. */
  readonly wrapped: Decoded;
  /** Its content. */
  readonly value: Decoded;
  /** The content as a user would type it. */
  readonly written: string;
}

interface ValueTests {
  /** Returns an excerpt if the value is equal, and `Undecided` if it may be meant in a notation that is not read. */
  test(compared: Compared): MatchResult;
  /** Whether a scalar is of another kind than the reading asks for, as a word is no number. */
  isForeign?(compared: Compared): boolean;
}

export type Reading = ValueTests &
  (
    | { readonly kind: "text" | "printed" | "score" | "duration" }
    | { readonly kind: "number"; readonly digits: string; readonly readsText: boolean }
    | { readonly kind: "constant"; readonly constant: boolean | null }
    | { readonly kind: "time"; readonly time: TimeOperand }
    /** It is evidently meant as a time or a number, in a notation that is not read. */
    | { readonly kind: "unread" }
  );

export const CONSTANTS: ReadonlyMap<string, boolean | null> = new Map([
  ["true", true],
  ["false", false],
  ["null", null],
  ["none", null],
  ["nil", null],
]);
/** Such as `03/04/2026` and `2026-03`. */
const TIME_LIKE = /^(?:\d{4}[-/年]\d\d?\b|\d{4}\.\d\d?\.\d|\d\d?[-/.]\d\d?[-/.]\d{4}|(?:20\d{6}|today|yesterday)$)/;
/** Such as `$5` and `1..9`. */
const NUMBER_LIKE = /^(?:\p{Sc}[\d.]+|\d+(?:\.\d+)?(?:\.\.[\d.]+|[k%万元]))$/u;
const CODE = /^\s*(?:\+|-?0[\dbeox])/i;

/** The texts that equal an operand as they are. */
export const listSpelledTexts = ({ text: typed, alternative = typed }: Operand): readonly string[] => [
  ...new Set([typed, alternative]),
];

export const incomparableWith = (operand: Operand): Undecided => ({
  why: text("A value cannot be compared with “{0}”: they are not both numbers, times or text.", operand.text),
});

/** An operand, and what each reading needs to know of it. */
interface Typed {
  readonly field: Field;
  readonly operand: Operand;
  /** The operand's text, with full-width characters replaced. */
  readonly typed: string;
  readonly isQuoted: boolean;
  readonly time: TimeOperand | undefined;
  readonly forms: EqualForms;
}

const READERS: readonly ((typed: Typed) => Reading | undefined)[] = [
  readAsText,
  readAsPrinted,
  readAsScore,
  readAsNumber,
  readAsConstant,
  readAsTime,
  readAsDuration,
  readAsUnreadTime,
  readAsUnreadNumber,
];

/** Parses an operand once, for all values. */
export function listReadings(field: Field, operand: Operand, zone: TimeZone, forms: EqualForms): readonly Reading[] {
  const typed = halfWidth(operand.text);
  const known = { field, operand, typed, isQuoted: operand.is === "text", time: timeOperand(typed, zone), forms };
  return READERS.flatMap((read) => read(known) ?? []);
}

const isNumeric = ({ wrapped, value }: Compared): boolean => typeOf(value) === "number" || typeOf(wrapped) === "number";

/** Restricts a test to scalars. The text of bytes only resembles a number or a time. */
const ofScalars =
  (test: ValueTests["test"]): ValueTests["test"] =>
  (compared) =>
    compared.value instanceof Uint8Array ? undefined : test(compared);

/** The operand as it was typed, or in a stored form such as Base64. */
function readAsText({ operand, forms }: Typed): Reading {
  const texts = listSpelledTexts(operand);
  const found = excerpt(operand.text);
  // A wrapper adds a reading, and takes none away: Jackson's name of a class may be the first item of a plain list.
  const isStoredAs = (wrapped: Decoded) =>
    texts.includes(writtenValue(wrapped)) || (Array.isArray(wrapped) && texts.includes(wrapped[0] as string));
  return {
    kind: "text",
    test({ wrapped, value, written }) {
      if (texts.includes(written) || (value !== wrapped && isStoredAs(wrapped))) return found;
      const inForm = markForm(forms.ofValue(value), found);
      return inForm ?? (value instanceof Uint8Array && texts.includes(shown(value)) ? found : undefined);
    },
  };
}

/** A collection, a call, bytes or a regular expression, as a shell or a debugger prints them. */
function readAsPrinted({ operand }: Typed): Reading | undefined {
  const testPrinted = compilePrintedEquality(operand.text);
  if (!testPrinted && !operand.text.startsWith("/")) return undefined;
  return {
    kind: testPrinted ? "printed" : "text",
    test({ wrapped, value }) {
      const result = testPrinted?.(wrapped) || (value !== wrapped && formatRegex(value) === operand.text);
      return result === true ? excerpt(operand.text) : result || undefined;
    },
  };
}

function readAsScore({ field, operand }: Typed): Reading | undefined {
  const score = respellScore(field, operand.text);
  if (score === undefined) return undefined;
  const isEqual = ({ value, written }: Compared) => (typeof value === "number" ? `${value}` : written) === score;
  return { kind: "score", test: (compared) => (isEqual(compared) ? excerpt(operand.text) : undefined) };
}

function readAsNumber({ operand, typed, isQuoted }: Typed): Reading | undefined {
  if (!isNumber(typed)) return undefined;
  // Cells of a CSV file are text, but a postal code is no number: quotes or a leading zero ask for these characters.
  const readsText = !isQuoted && !/^0[\de]/i.test(typed);
  return {
    kind: "number",
    digits: typed,
    readsText,
    test: ofScalars((compared) => {
      const { written } = compared;
      if (!isNumber(written)) return undefined;
      const isByValue = isNumeric(compared) || (readsText && !(operand.sparesCodes && CODE.test(written)));
      return isByValue && compareNumbers(written, typed) === 0 ? excerpt(written) : undefined;
    }),
    isForeign: ({ written }) => readsText && !isNumber(written) && timeIn(written) === undefined,
  };
}

/** Quotes make `null` a text, but not `true` or `false`. Without them, a boolean may also be stored as text, such as `True`. */
function readAsConstant({ typed, isQuoted }: Typed): Reading | undefined {
  const constant = CONSTANTS.get(typed.toLowerCase());
  if (constant === undefined || (isQuoted && constant === null)) return undefined;
  const readsText = !isQuoted && constant !== null;
  return {
    kind: "constant",
    constant,
    test: ofScalars(({ value, written }) =>
      value === constant || (readsText && written.toLowerCase() === `${constant}`) ? written : undefined,
    ),
    isForeign: ({ written }) => readsText && !/^(?:true|false)$/i.test(written),
  };
}

/**
 * The tests of a reading as a time. Two numbers are compared as numbers, even if both may be times.
 * @param test Gets the time that a value has.
 */
function testTimes(
  typed: string,
  test: (time: NonNullable<ReturnType<typeof timeIn>>, written: string) => MatchResult,
): ValueTests {
  const isDigits = isNumber(typed);
  return {
    test: ofScalars(({ written }) => {
      const time = isDigits && isNumber(written) ? undefined : timeIn(written);
      return time && test(time, written);
    }),
    // Jackson writes a date as `[2026, 3, 4]`.
    isForeign: ({ value, written }) => !isDigits && typeOf(value) === "number" && timeIn(written) === undefined,
  };
}

function readAsTime({ typed, time }: Typed): Reading | undefined {
  if (!time) return undefined;
  const tests = testTimes(typed, (actual, written) => (time.includes(actual) ? excerpt(written) : undefined));
  return { kind: "time", time, ...tests };
}

/** The unit of a plain number is unknown, and a time is no duration. */
function readAsDuration({ operand, typed }: Typed): Reading | undefined {
  const duration = readDuration(typed);
  if (!duration) return undefined;
  const incomparable = incomparableWith(operand);
  return {
    kind: "duration",
    test: ofScalars((compared) => {
      const { written } = compared;
      if (isNumeric(compared) || timeIn(written)) return incomparable;
      return isWithin(duration, written) ? excerpt(written) : undefined;
    }),
  };
}

function readAsUnreadTime({ operand, typed, time }: Typed): Reading | undefined {
  if (time || !TIME_LIKE.test(typed)) return undefined;
  const incomparable = incomparableWith(operand);
  return { kind: "unread", ...testTimes(typed, () => incomparable) };
}

function readAsUnreadNumber({ operand, typed, isQuoted }: Typed): Reading | undefined {
  if (isQuoted || !NUMBER_LIKE.test(typed)) return undefined;
  const incomparable = incomparableWith(operand);
  return { kind: "unread", test: (compared) => (isNumeric(compared) ? incomparable : undefined) };
}
