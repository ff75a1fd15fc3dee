// The one equality of conditions: `=` and `!=` in an expression, and `equals` in `where`.
import { shown } from "../../core/bytes";
import type { Candidates } from "../../core/contract/constraint";
import type { MatchResult, SearchLiteral, Undecided } from "../../core/contract/search";
import type { ValueType } from "../../core/expression/grammar";
import { halfWidth } from "../../core/input/punctuation";
import type { TimeZone } from "../../core/input/time";
import { splitAtUuid } from "../../core/names/stored-forms";
import { type Text, text } from "../../core/text";
import { type Duration, isWithin, readDuration } from "../../core/values/compare-durations";
import { compareNumbers, isNumber, listSpellings } from "../../core/values/compare-numbers";
import type { Decoded } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";
import { listEqualCandidates } from "./candidates";
import { type TimeOperand, timeIn, timeOperand } from "./compare-times";
import type { Outline } from "./condition";
import { type Field, isWholeKey } from "./fields";
import { listPrintableNumbers } from "./forms/binary-numbers";
import { compileEqualForms, type EqualForms } from "./forms/equal-forms";
import { markForm } from "./forms/mark";
import { parsePrinted } from "./forms/parse-printed";
import { compilePrintedEquality, formatRegex } from "./forms/printed-value";
import type { Token } from "./tokens";
import { UncomparedValues } from "./uncompared";
import { typeOf, unwrap } from "./unwrap";
import { excerpt, writtenValue } from "./words";
import { readUnknownObject } from "./wrappers";

/** What a value is compared with. A "text" was quoted, and a "word" was not. */
export interface Operand extends Pick<Token, "is" | "text" | "alternative"> {
  /** true: text with a leading zero or plus sign is a code, such as `01234`, and not equal to a number */
  readonly sparesCodes?: boolean;
}

/** Tests the values of a field. Each test returns an excerpt if it holds. */
export interface ValueFinder {
  /** the field, which now explains what the tests have met */
  readonly field: Field;
  findIn(value: Decoded): MatchResult;
  /** for the bytes of a whole key, which may be an encoded name */
  findInName(name: Uint8Array): string | undefined;
  /** finds bytes that occur in every plain text that passes */
  readonly next?: SearchLiteral["next"];
  readonly outline?: Outline;
  /** See `readTested`. */
  readonly findsInside?: boolean;
}

const CONSTANTS: ReadonlyMap<string, boolean | null> = new Map([
  ["true", true],
  ["false", false],
  ["null", null],
  ["none", null],
  ["nil", null],
]);
/** Evidently meant as a time or a number, in a notation that is not read: `03/04/2026`, `2026-03`, `$5`, `1..9`. */
const TIME_LIKE = /^(?:\d{4}[-/年]\d\d?\b|\d{4}\.\d\d?\.\d|\d\d?[-/.]\d\d?[-/.]\d{4}|(?:20\d{6}|today|yesterday)$)/;
const NUMBER_LIKE = /^(?:\p{Sc}[\d.]+|\d+(?:\.\d+)?(?:\.\.[\d.]+|[k%万元]))$/u;
const CODE = /^\s*(?:\+|-?0[\dbeox])/i;

export const listReadings = ({ text: typed, alternative = typed }: Operand): readonly string[] => [
  ...new Set([typed, alternative]),
];

/** Redis prints the score 0.1 as `0.10000000000000001` before version 7.2, and infinity as `inf`. Undefined for other text. */
export function respellScore({ name }: Field, typed: string): string | undefined {
  const score = Number(typed.replace(/^([+-]?)inf$/, "$1Infinity"));
  const isPrinted = typed.endsWith("inf") || (typed.includes(".") && score.toPrecision(17) === typed);
  return name === "score" && isPrinted && !Number.isNaN(score) && `${score}` !== typed ? `${score}` : undefined;
}

export const incomparableWith = (operand: Operand): Undecided => ({
  why: text("A value cannot be compared with “{0}”: they are not both numbers, times or text.", operand.text),
});

export function outlineOrder(
  wanted: string,
  time: TimeOperand | undefined,
  accepts: (order: number) => boolean,
): Outline {
  const sides = { below: accepts(-1), above: accepts(1) };
  const number = isNumber(wanted) ? Number(wanted) : Number.NaN;
  return {
    number: Number.isFinite(number) ? { from: number, to: number, ...sides } : undefined,
    time: time && { from: time.from, to: time.to, nanos: time.nanos, ...sides },
  };
}

/** All that the operand of `=` may mean. It is worked out once, for all values. */
interface Wanted {
  readonly operand: Operand;
  /** The operand's text, with full-width characters replaced. */
  readonly text: string;
  /** The texts that are equal as they are. */
  readonly readings: readonly string[];
  readonly isQuoted: boolean;
  /** True if it is a score as an older Redis prints it. */
  readonly isScore: boolean;
  /** The constant that it names. Quotes make `null` a text, but not `true` or `false`. */
  readonly constant: boolean | null | undefined;
  readonly isNumber: boolean;
  /** Cells of a CSV file are text, but a postal code is no number: quotes or a leading zero ask for these characters. */
  readonly readsTextAsNumber: boolean;
  readonly time: TimeOperand | undefined;
  readonly duration: Duration | undefined;
  /** See `TIME_LIKE` and `NUMBER_LIKE`. */
  readonly isTimeLike: boolean;
  readonly isNumberLike: boolean;
  readonly testPrinted: ReturnType<typeof compilePrintedEquality>;
  readonly forms: EqualForms;
}

function readWanted(field: Field, operand: Operand, zone: TimeZone): Wanted {
  const score = respellScore(field, operand.text);
  const typed = halfWidth(operand.text);
  const isQuoted = operand.is === "text";
  const named = CONSTANTS.get(typed.toLowerCase());
  const time = timeOperand(typed, zone);
  return {
    operand,
    text: typed,
    readings: score ? [...listReadings(operand), score] : listReadings(operand),
    isQuoted,
    isScore: score !== undefined,
    constant: isQuoted && named === null ? undefined : named,
    isNumber: isNumber(typed),
    readsTextAsNumber: !isQuoted && !/^0[\de]/i.test(typed),
    time,
    duration: readDuration(typed),
    isTimeLike: !time && TIME_LIKE.test(typed),
    isNumberLike: !isQuoted && NUMBER_LIKE.test(typed),
    testPrinted: compilePrintedEquality(operand.text),
    forms: compileEqualForms(operand.text),
  };
}

export function compileEquality(field: Field, operand: Operand, zone: TimeZone): ValueFinder {
  const wanted = readWanted(field, operand, zone);
  const met = new MetValues(field.name ?? field.part ?? "value");
  const uncompared = new UncomparedValues(field, operand.text);
  const test = new EqualityTest(wanted, met, uncompared, field.isWhole === true);
  return {
    field: { ...field, uncompared, explain: (testedType) => met.explain(testedType) },
    findIn: (value) => test.findIn(value),
    findInName: (name) => test.findInName(name),
    next: compileLiteral(field, wanted),
    outline: outlineEquality(wanted),
  };
}

/** Compares values with one operand. In its methods, `wrapped` is a value as it is stored, and `value` its content. */
class EqualityTest {
  private readonly ownExcerpt: string;
  private readonly incomparable: Undecided;

  constructor(
    private readonly wanted: Wanted,
    private readonly met: MetValues,
    private readonly uncompared: UncomparedValues,
    private readonly isWhole: boolean,
  ) {
    this.ownExcerpt = excerpt(wanted.operand.text);
    this.incomparable = incomparableWith(wanted.operand);
  }

  findIn(wrapped: Decoded): MatchResult {
    const { wanted } = this;
    const value = unwrap(wrapped);
    if (value === null || (value === "null" && wanted.constant === null)) return this.findNull(wrapped, value);
    const actual = wanted.isScore && typeof value === "number" ? `${value}` : writtenValue(value);
    if ((this.uncompared.isWatching || typeof value === "object") && actual !== "")
      this.uncompared.note(wrapped, value, this.isComparable(value, actual));
    const found = this.findText(wrapped, value, actual) ?? this.findPrinted(wrapped, value);
    if (found !== undefined) return found;
    if (value instanceof Uint8Array) return this.findBytes(wrapped, value);
    const isNumeric = typeOf(value) === "number" || typeOf(wrapped) === "number";
    if (wanted.isNumber && isNumber(actual)) return this.findNumber(wrapped, actual, isNumeric);
    if (value === wanted.constant) return this.met.note(wrapped, actual);
    if (!wanted.isQuoted && typeof wanted.constant === "boolean") return this.findBooleanText(wrapped, actual);
    if (wanted.time && !wanted.isNumber && value instanceof Map && readUnknownObject(wrapped)) return this.incomparable;
    return this.findTime(actual, isNumeric);
  }

  /** Whether a value is of a kind that can equal the operand. An object is no word, and a word is no number. */
  private isComparable(value: Decoded, actual: string): boolean {
    const { wanted } = this;
    if (wanted.testPrinted || wanted.constant === null || wanted.readings.includes(actual)) return true;
    if (!wanted.isQuoted && wanted.constant !== undefined) return /^(?:true|false)$/i.test(actual);
    // A whole key or value, such as a session among counters, is often of another kind without hiding a match.
    if (this.isWhole) return !(wanted.isNumber && value instanceof Uint8Array);
    if (value instanceof Map) return false;
    // Jackson writes a date as `[2026, 3, 4]`.
    const wantsDate = (wanted.time || wanted.isTimeLike) && !wanted.isNumber;
    if (wantsDate && typeOf(value) === "number") return timeIn(actual) !== undefined;
    return !(wanted.isNumber && wanted.readsTextAsNumber) || isNumber(actual) || timeIn(actual) !== undefined;
  }

  findInName(name: Uint8Array): string | undefined {
    return markForm(this.wanted.forms.ofName(name), this.ownExcerpt);
  }

  /** Writing the text "null" for a missing value is a usual bug, which a search must be able to tell from a null. */
  private findNull(wrapped: Decoded, value: null | "null"): string | undefined {
    if (value === null && this.wanted.constant === null) return this.met.note(wrapped, "null");
    if (this.wanted.text === "null") this.met.noteOtherNull();
    return undefined;
  }

  /** Finds the operand as it was typed, or in a stored form such as Base64. */
  private findText(wrapped: Decoded, value: Decoded, actual: string): string | undefined {
    const { readings, forms } = this.wanted;
    const isAsTyped = readings.includes(actual) || (value !== wrapped && readings.includes(writtenValue(wrapped)));
    if (isAsTyped) return this.met.note(wrapped, this.ownExcerpt);
    const form = forms.ofValue(value);
    return form && this.met.note(wrapped, markForm(form, this.ownExcerpt));
  }

  /** Finds a collection, a call, bytes or a regular expression, as a shell or a debugger prints them. */
  private findPrinted(wrapped: Decoded, value: Decoded): MatchResult {
    const { testPrinted, operand } = this.wanted;
    const result = testPrinted?.(wrapped) || (value !== wrapped && formatRegex(value) === operand.text);
    if (result === true) return this.ownExcerpt;
    return result || undefined;
  }

  private findBytes(wrapped: Decoded, bytes: Uint8Array): string | undefined {
    if (!this.wanted.readings.includes(shown(bytes))) return undefined;
    return this.met.note(wrapped, this.ownExcerpt);
  }

  /** @param isNumeric False if the digits are stored as text. */
  private findNumber(wrapped: Decoded, digits: string, isNumeric: boolean): string | undefined {
    const { readsTextAsNumber, operand } = this.wanted;
    const isByValue = isNumeric || (readsTextAsNumber && !(operand.sparesCodes && CODE.test(digits)));
    if (!isByValue || compareNumbers(digits, this.wanted.text) !== 0) return undefined;
    return this.met.note(wrapped, excerpt(digits));
  }

  /** Finds a boolean that is stored as text, such as `True`. */
  private findBooleanText(wrapped: Decoded, actual: string): string | undefined {
    if (actual.toLowerCase() !== `${this.wanted.constant}`) return undefined;
    return this.met.note(wrapped, actual);
  }

  /** Finds a time or a duration. The result is undecided if the value may be meant, but in another notation. */
  private findTime(actual: string, isNumeric: boolean): MatchResult {
    const { time, duration, isTimeLike, isNumberLike } = this.wanted;
    if ((isTimeLike || duration) && timeIn(actual)) return this.incomparable;
    if ((isNumberLike || duration) && isNumeric) return this.incomparable;
    if (duration) return isWithin(duration, actual) ? excerpt(actual) : undefined;
    const actualTime = time && timeIn(actual);
    return actualTime && time.includes(actualTime) ? excerpt(actual) : undefined;
  }
}

const hasOneReading = ({ readings, testPrinted }: Wanted): boolean => readings.length === 1 && !testPrinted;

const mayBeTime = ({ time, isTimeLike, duration }: Wanted): boolean => Boolean(time || isTimeLike || duration);

/** Whether every equal value contains the operand. Numbers, times, durations and constants may be written differently. */
const hasToOccur = (wanted: Wanted): boolean =>
  hasOneReading(wanted) &&
  wanted.constant === undefined &&
  !(wanted.isNumber || wanted.isNumberLike || mayBeTime(wanted));

function compileLiteral(field: Field, wanted: Wanted): ValueFinder["next"] {
  const isPlainNumber = hasOneReading(wanted) && wanted.isNumber && !mayBeTime(wanted);
  const spellings = isPlainNumber ? listSpellings(wanted.text) : undefined;
  if (!spellings && !hasToOccur(wanted)) return undefined;
  // `trackMixedNumbers` has to meet the records whose bytes are the number, even if they are read as text.
  const binary = spellings && (field.isWhole || field.part === "headers") ? listPrintableNumbers(wanted.text) : [];
  return wanted.forms.compileLiteral(isWholeKey(field), [...(spellings ?? []), ...binary]);
}

function outlineEquality(wanted: Wanted): Outline {
  const { operand, readings, testPrinted } = wanted;
  const mayBeList = testPrinted || readings.some((reading) => reading.startsWith("["));
  const outline: Outline = {
    passesNull: wanted.constant === null,
    passesList: mayBeList ? undefined : false,
    candidates: listCandidates(wanted),
  };
  const hasOneForm = hasOneReading(wanted) && !splitAtUuid(operand.text) && operand.text.isWellFormed();
  if (!hasOneForm) return outline;
  const order = outlineOrder(wanted.text, wanted.time, () => false);
  return { ...order, text: hasToOccur(wanted) ? operand.text : undefined, ...outline };
}

function listCandidates(wanted: Wanted): Candidates | undefined {
  if (wanted.testPrinted) return listCallCandidates(wanted.readings);
  return listEqualCandidates({
    readings: [...wanted.readings, wanted.text],
    spelledNumber: wanted.isNumber && wanted.readsTextAsNumber ? wanted.text : undefined,
    time: wanted.time,
    constant: CONSTANTS.get(wanted.text.toLowerCase()),
    isAmbiguous: Boolean(wanted.isTimeLike || wanted.isNumberLike || wanted.duration),
  });
}

/** A call such as `ObjectId('…')` or `ISODate('…')` stands for its argument, and a time in it is in UTC. */
function listCallCandidates(readings: readonly string[]): Candidates | undefined {
  const [typed = ""] = readings;
  const call = /^[A-Z]/.test(typed) ? parsePrinted(typed) : undefined;
  if (call?.is !== "word") return undefined;
  return listEqualCandidates({
    readings: [...readings, call.text],
    time: timeOperand(call.text, "UTC"),
    constant: CONSTANTS.get(call.text.toLowerCase()),
    isAmbiguous: readDuration(call.text) !== undefined,
  });
}

/** Max characters of a value in a hint. */
const MAX_EXAMPLE_LENGTH = 80;

/** Notices where equality and a count disagree: 7 and "7" are equal here, but two groups there. */
class MetValues {
  private first: Decoded | undefined;
  private other: Decoded | undefined;
  /** the first two different texts */
  private readonly texts = new Set<string>();
  private hasOtherNull = false;

  constructor(private readonly fieldName: string) {}

  /** Notes an equal value, and returns its excerpt. */
  note(value: Decoded, found: string | undefined): string | undefined {
    const { first } = this;
    if (typeof value === "string" && this.texts.size < 2) this.texts.add(value);
    if (first === undefined) this.first = value;
    else if (value !== first && (typeof value === "string" || typeOf(value) !== typeOf(first))) this.other ??= value;
    return found;
  }

  /** Notes a null where the text "null" is wanted, or the reverse. */
  noteOtherNull(): void {
    this.hasOtherNull = true;
  }

  /** @param testedType set if the query tells types apart itself. Only texts can then still differ. */
  explain(testedType: ValueType | undefined): Text | undefined {
    const { fieldName } = this;
    const [first, other] = !testedType ? [this.first, this.other] : testedType === "text" ? this.texts : [];
    if (this.hasOtherNull)
      return text(
        'In an expression, null and "null" are different values, and “{0}” also has the other one.',
        fieldName,
      );
    if (first === undefined || other === undefined) return undefined;
    const [one = "", two = ""] = [first, other].map((value) => decodedLine(value, MAX_EXAMPLE_LENGTH)).sort();
    return text(
      "The condition takes {0} and {1} as equal. To tell them apart, use an expression with quotes, or with “{2} is text”.",
      one,
      two,
      fieldName,
    );
  }
}
