// The one equality of conditions: `=` and `!=` in an expression, and `equals` in `where`.
import { shown } from "../../core/bytes";
import type { Candidates } from "../../core/contract/constraint";
import type { MatchResult, SearchLiteral, Undecided } from "../../core/contract/search";
import type { ValueType } from "../../core/expression/grammar";
import { halfWidth } from "../../core/input/punctuation";
import type { TimeZone } from "../../core/input/time";
import { splitAtUuid } from "../../core/names/stored-forms";
import { type Text, text } from "../../core/text";
import { isWithin, readDuration } from "../../core/values/compare-durations";
import { compareNumbers, isNumber, listSpellings } from "../../core/values/compare-numbers";
import type { Decoded } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";
import { listEqualCandidates } from "./candidates";
import { type TimeOperand, timeIn, timeOperand } from "./compare-times";
import type { Outline } from "./condition";
import { type Field, isWholeKey } from "./fields";
import { compileEqualForms } from "./forms/equal-forms";
import { markForm } from "./forms/mark";
import { parsePrinted } from "./forms/parse-printed";
import { compilePrintedEquality, formatRegex } from "./forms/printed-value";
import type { Token } from "./tokens";
import { typeOf, unwrap } from "./unwrap";
import { excerpt, writtenValue } from "./words";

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
    time: time && { from: time.from, to: time.to, ...sides },
  };
}

export function compileEquality(field: Field, operand: Operand, zone: TimeZone): ValueFinder {
  const score = respellScore(field, operand.text);
  const readings = [...listReadings(operand), ...(score ? [score] : [])];
  const wanted = halfWidth(operand.text);
  const isQuoted = operand.is === "text";
  const named = CONSTANTS.get(wanted.toLowerCase());
  const constant = isQuoted && named === null ? undefined : named;
  const isWantedNumber = isNumber(wanted);
  // Cells of a CSV file are text, but a postal code is no number: quotes or a leading zero ask for these characters.
  const readsTextAsNumber = !isQuoted && !/^0[\de]/i.test(wanted);
  const time = timeOperand(wanted, zone);
  const duration = readDuration(wanted);
  const testPrinted = compilePrintedEquality(operand.text);
  const isTimeLike = !time && TIME_LIKE.test(wanted);
  const isNumberLike = !isQuoted && NUMBER_LIKE.test(wanted);
  const incomparable = incomparableWith(operand);
  const forms = compileEqualForms(operand.text);
  const met = new MetValues(field.name ?? field.part ?? "value");
  const ownExcerpt = excerpt(operand.text);

  function findIn(wrapped: Decoded): MatchResult {
    const value = unwrap(wrapped);
    if (value === null && constant === null) return met.note(wrapped, "null");
    // Writing the text "null" for a missing value is a usual bug, which a search must be able to tell from a null.
    if (value === null) return wanted === "null" ? met.noteOtherNull() : undefined;
    if (value === "null" && constant === null) return wanted === "null" ? met.noteOtherNull() : undefined;
    const actual = score && typeof value === "number" ? `${value}` : writtenValue(value);
    if (readings.includes(actual) || (value !== wrapped && readings.includes(writtenValue(wrapped))))
      return met.note(wrapped, ownExcerpt);
    const form = forms.ofValue(value);
    if (form) return met.note(wrapped, markForm(form, ownExcerpt));
    const asPrinted = testPrinted?.(wrapped) || (value !== wrapped && formatRegex(value) === operand.text);
    if (asPrinted) return asPrinted === true ? ownExcerpt : asPrinted;
    if (value instanceof Uint8Array) return readings.includes(shown(value)) ? met.note(wrapped, ownExcerpt) : undefined;
    const isNumeric = typeOf(value) === "number" || typeOf(wrapped) === "number";
    if (isWantedNumber && isNumber(actual)) {
      const isByValue = isNumeric || (readsTextAsNumber && !(operand.sparesCodes && CODE.test(actual)));
      const isEqual = isByValue && compareNumbers(actual, wanted) === 0;
      return isEqual ? met.note(wrapped, excerpt(actual)) : undefined;
    }
    if (value === constant) return met.note(wrapped, actual);
    if (!isQuoted && typeof constant === "boolean")
      return actual.toLowerCase() === `${constant}` ? met.note(wrapped, actual) : undefined;
    if (((isTimeLike || duration) && timeIn(actual)) || ((isNumberLike || duration) && isNumeric)) return incomparable;
    if (duration) return isWithin(duration, actual) ? excerpt(actual) : undefined;
    const actualTime = time && timeIn(actual);
    return actualTime && time.includes(actualTime) ? excerpt(actual) : undefined;
  }

  // Numbers, times, durations and constants equal values that are written differently.
  const hasOneReading = readings.length === 1 && !testPrinted;
  const isTime = Boolean(time || isTimeLike || duration);
  const hasToOccur = hasOneReading && constant === undefined && !(isWantedNumber || isNumberLike || isTime);
  const spellings = hasOneReading && isWantedNumber && !isTime ? listSpellings(wanted) : undefined;
  const hasOneForm = hasOneReading && !splitAtUuid(operand.text) && operand.text.isWellFormed();
  return {
    field: { ...field, explain: (testedType) => met.explain(testedType) },
    findIn,
    findInName: (name) => markForm(forms.ofName(name), ownExcerpt),
    next: hasToOccur || spellings ? forms.compileLiteral(isWholeKey(field), spellings) : undefined,
    outline: {
      ...(hasOneForm && { ...outlineOrder(wanted, time, () => false), text: hasToOccur ? operand.text : undefined }),
      passesNull: constant === null,
      passesList: testPrinted || readings.some((reading) => reading.startsWith("[")) ? undefined : false,
      candidates: testPrinted
        ? listCallCandidates(readings)
        : listEqualCandidates({
            readings: [...readings, wanted],
            spelledNumber: isWantedNumber && readsTextAsNumber ? wanted : undefined,
            time,
            constant: named,
            isAmbiguous: Boolean(isTimeLike || isNumberLike || duration),
          }),
    },
  };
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
  noteOtherNull(): undefined {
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
