// The one equality of conditions: `=` and `!=` in an expression, and `equals` in `where`.
import type { Candidates } from "../../core/contract/constraint";
import type { MatchResult, SearchLiteral, Undecided } from "../../core/contract/search";
import { halfWidth } from "../../core/input/punctuation";
import type { TimeZone } from "../../core/input/time";
import { splitAtUuid } from "../../core/names/stored-forms";
import { readDuration } from "../../core/values/compare-durations";
import { isNumber, listSpellings } from "../../core/values/compare-numbers";
import type { Decoded } from "../../core/values/decoded";
import { listEqualCandidates } from "./candidates";
import { type TimeOperand, timeOperand } from "./compare-times";
import type { Outline } from "./condition";
import { type Field, isWholeKey } from "./fields";
import { listPrintableNumbers } from "./forms/binary-numbers";
import { compileEqualForms, type EqualForms } from "./forms/equal-forms";
import { markForm } from "./forms/mark";
import { parsePrinted } from "./forms/parse-printed";
import { respellScore } from "./forms/redis-score";
import { readPhpList } from "./members";
import { MetValues } from "./met-values";
import {
  CONSTANTS,
  type Compared,
  incomparableWith,
  listReadings,
  listSpelledTexts,
  type Operand,
  type Reading,
} from "./readings";
import { UncomparedValues } from "./uncompared";
import { hasObjectType, unwrap } from "./unwrap";
import { excerpt, writtenValue } from "./words";
import { readObjectContent } from "./wrapped-objects";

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

/** An operand with all that it may mean. */
class Wanted {
  readonly forms: EqualForms;
  readonly readings: readonly Reading[];
  /** The texts that are equal as they are. */
  readonly texts: readonly string[];
  /** One of these occurs in every value that is equal. It is undefined if values may be written in any way. */
  readonly spellings: readonly string[] | undefined;

  constructor(
    field: Field,
    readonly operand: Operand,
    zone: TimeZone,
  ) {
    this.forms = compileEqualForms(operand.text);
    this.readings = listReadings(field, operand, zone, this.forms);
    this.texts = [...listSpelledTexts(operand), respellScore(field, operand.text) ?? []].flat();
    const digits = this.find("number")?.digits;
    const isPlain = this.texts.length === 1 && this.readings.every(({ kind }) => kind === "text" || kind === "number");
    this.spellings = !isPlain ? undefined : digits === undefined ? this.texts : listSpellings(digits);
  }

  find<Kind extends Reading["kind"]>(kind: Kind): (Reading & { readonly kind: Kind }) | undefined {
    return this.readings.find((reading): reading is Reading & { readonly kind: Kind } => reading.kind === kind);
  }
}

export function compileEquality(field: Field, operand: Operand, zone: TimeZone): ValueFinder {
  const wanted = new Wanted(field, operand, zone);
  const met = new MetValues(field.name ?? field.part ?? "value");
  const uncompared = new UncomparedValues(field, operand.text);
  const test = new EqualityTest(wanted, met, uncompared, field);
  return {
    field: { ...field, uncompared, explain: (testedType) => met.explain(testedType) },
    findIn: (value) => test.findIn(value),
    findInName: (name) => markForm(wanted.forms.ofName(name), excerpt(operand.text)),
    next: compileLiteral(field, wanted),
    outline: outlineEquality(wanted),
  };
}

/** Compares values with one operand, and notes what it meets. */
class EqualityTest {
  private readonly incomparable: Undecided;
  private readonly wantsNull: boolean;
  private readonly wantsNumber: boolean;
  /** True if a value of any kind can be compared with the operand. */
  private readonly takesAny: boolean;

  constructor(
    private readonly wanted: Wanted,
    private readonly met: MetValues,
    private readonly uncompared: UncomparedValues,
    private readonly field: Pick<Field, "isWhole" | "part">,
  ) {
    this.incomparable = incomparableWith(wanted.operand);
    this.wantsNull = wanted.find("constant")?.constant === null;
    this.wantsNumber = wanted.find("number") !== undefined;
    this.takesAny = this.wantsNull || wanted.find("printed") !== undefined;
  }

  findIn(wrapped: Decoded): MatchResult {
    const value = unwrap(wrapped);
    if (value === null || (value === "null" && this.wantsNull)) return this.findNull(wrapped, value);
    const compared = { wrapped, value, written: writtenValue(value) };
    const result =
      this.testReadings(compared) ??
      (value instanceof Map ? this.findInObject(compared, value) : this.findInBytes(value));
    if (typeof result === "object") this.uncompared.noteSkipped(wrapped);
    else if ((this.uncompared.isWatching || typeof value === "object") && compared.written !== "")
      this.uncompared.note(wrapped, value, result !== undefined || !this.isForeign(compared));
    return result;
  }

  private testReadings(compared: Compared): MatchResult {
    let undecided: Undecided | undefined;
    for (const { kind, test } of this.wanted.readings) {
      const result = test(compared);
      if (typeof result !== "string") undecided ??= result;
      else {
        // A time or a printed value is equal to several values by design.
        if (kind === "text" || kind === "number" || kind === "constant") this.met.note(compared.wrapped);
        return result;
      }
    }
    return undecided;
  }

  /**
   * Compares what an object stands for. One that we do not know may stand for the operand, unless it lacks its text, as
   * the shortcuts of a search assume too.
   */
  private findInObject({ wrapped, written }: Compared, object: ReadonlyMap<Decoded, Decoded>): MatchResult {
    const content = readObjectContent(object);
    if (content !== undefined) return this.testReadings({ wrapped, value: content, written: writtenValue(content) });
    // The items of a list follow it.
    if (this.takesAny || this.field.isWhole || object.size === 0 || readPhpList(object)) return undefined;
    if (hasObjectType(wrapped) || this.wanted.operand.text === "") return undefined;
    const { spellings } = this.wanted;
    if (!spellings || spellings.some((one) => written.includes(one))) return this.incomparable;
    if (this.wantsNumber) this.uncompared.noteSkipped(wrapped);
    return undefined;
  }

  /** A whole value in a format that we do not know may be the number. */
  private findInBytes(value: Decoded): Undecided | undefined {
    const isWholeValue = this.field.isWhole && this.field.part === "value";
    return isWholeValue && this.wantsNumber && value instanceof Uint8Array ? this.incomparable : undefined;
  }

  /** Whether a value is of a kind that cannot equal the operand. An object is no word, and a word is no number. */
  private isForeign(compared: Compared): boolean {
    const { value } = compared;
    if (this.takesAny) return false;
    // A whole key or value, such as a session among counters, is often of another kind without hiding a match.
    if (this.field.isWhole && !this.wanted.find("constant")) return this.wantsNumber && value instanceof Uint8Array;
    if (value instanceof Map) return readObjectContent(value) === undefined;
    return this.wanted.readings.some(({ isForeign }) => isForeign?.(compared));
  }

  /** Writing the text "null" for a missing value is a usual bug, which a search must be able to tell from a null. */
  private findNull(wrapped: Decoded, value: null | "null"): string | undefined {
    if (value === null && this.wantsNull) {
      this.met.note(wrapped);
      return "null";
    }
    if (halfWidth(this.wanted.operand.text) === "null") this.met.noteOtherNull();
    return undefined;
  }
}

function compileLiteral(field: Field, wanted: Wanted): ValueFinder["next"] {
  const { spellings, forms } = wanted;
  const digits = wanted.find("number")?.digits;
  if (!spellings || digits === undefined) return spellings && forms.compileLiteral(isWholeKey(field), []);
  // `trackMixedNumbers` has to meet the records whose bytes are the number, even if they are read as text.
  const binary = field.isWhole || field.part === "headers" ? listPrintableNumbers(digits) : [];
  return forms.compileLiteral(isWholeKey(field), [...spellings, ...binary]);
}

function outlineEquality(wanted: Wanted): Outline {
  const { operand, texts, spellings } = wanted;
  const isPrinted = wanted.find("printed") !== undefined;
  const outline: Outline = {
    passesNull: wanted.find("constant")?.constant === null,
    passesList: isPrinted || texts.some((one) => one.startsWith("[")) ? undefined : false,
    candidates: isPrinted ? listCallCandidates(texts) : listCandidates(wanted),
  };
  const hasOneForm = texts.length === 1 && !isPrinted && !splitAtUuid(operand.text) && operand.text.isWellFormed();
  if (!hasOneForm) return outline;
  const order = outlineOrder(halfWidth(operand.text), wanted.find("time")?.time, () => false);
  return { ...order, text: spellings && !wanted.find("number") ? operand.text : undefined, ...outline };
}

function listCandidates(wanted: Wanted): Candidates | undefined {
  const typed = halfWidth(wanted.operand.text);
  return listEqualCandidates({
    readings: [...wanted.texts, typed],
    spelledNumber: wanted.find("number")?.readsText ? typed : undefined,
    time: wanted.find("time")?.time,
    constant: CONSTANTS.get(typed.toLowerCase()),
    isAmbiguous: wanted.readings.some(({ kind }) => kind === "unread" || kind === "duration"),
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
