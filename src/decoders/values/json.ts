import { utf8 } from "../../core/bytes";
import { type Decoded, exactInteger, NumberLiteral } from "../../core/decoded";
import { Budget, type DecodeError, doesNotFit, endsEarly } from "../budget";
import { type Entries, withEntry } from "./entries";

/** JSON with every digit: where a double would write a number differently, it is a bigint or a `Decimal`. */
export function decodeJson(bytes: Uint8Array, budget = new Budget()): Decoded {
  const text = utf8(bytes);
  if (text === undefined) throw doesNotFit(firstInvalid(bytes));
  return parseJson(text, budget);
}

export const parseJson = (text: string, budget = new Budget()): Decoded => new Tokens(text, budget).whole();

/** Where the first byte stands that is not UTF-8. */
function firstInvalid(bytes: Uint8Array): number {
  const text = new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes);
  return Buffer.byteLength(text.slice(0, text.indexOf("\ufffd")));
}

const QUOTE = 0x22;
const COMMA = 0x2c;
const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
const COLON = 0x3a;
const BACKSLASH = 0x5c;
const LIST = 0x5b;
const LIST_END = 0x5d;
const OBJECT = 0x7b;
const OBJECT_END = 0x7d;
const BYTE_ORDER_MARK = 0xfeff;

const NUMBER = /-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?/y;
const WORDS = [
  ["true", true],
  ["false", false],
  ["null", null],
] as const;

/** digits that a double always keeps */
const DIGITS_EXACT = 15;
/** digits of a number that is worth a bigint: making one of millions takes minutes */
const MAX_DIGITS = 1_000;
const POWERS = Array.from({ length: DIGITS_EXACT + 1 }, (_, power) => 10 ** power);

class Tokens {
  private at = 0;

  constructor(
    private readonly text: string,
    private readonly budget: Budget,
  ) {}

  whole(): Decoded {
    if (this.text.charCodeAt(0) === BYTE_ORDER_MARK) this.at++;
    const value = this.value();
    if (!Number.isNaN(this.next())) throw this.error();
    return value;
  }

  /** The code of the next character that is no space; not a number at the end. */
  private next(): number {
    for (;;) {
      const code = this.text.charCodeAt(this.at);
      if (code !== 0x20 && code !== 0x0a && code !== 0x0d && code !== 0x09) return code;
      this.at++;
    }
  }

  private value(): Decoded {
    this.budget.spend();
    const code = this.next();
    if (code === QUOTE) return this.string();
    if (code === OBJECT) return this.budget.nest(this.object);
    if (code === LIST) return this.budget.nest(this.list);
    if (code === MINUS || (code >= ZERO && code < COLON)) return this.number();
    for (const [word, value] of WORDS) {
      if (!this.text.startsWith(word, this.at)) continue;
      this.at += word.length;
      return value;
    }
    throw this.error();
  }

  private readonly list = (): readonly Decoded[] => {
    const items: Decoded[] = [];
    this.at++;
    if (this.next() === LIST_END) {
      this.at++;
      return items;
    }
    for (;;) {
      items.push(this.value());
      const code = this.next();
      if (code !== COMMA && code !== LIST_END) throw this.error();
      this.at++;
      if (code === LIST_END) return items;
    }
  };

  private readonly object = (): Decoded => {
    let fields: Entries = new Map();
    this.at++;
    if (this.next() === OBJECT_END) {
      this.at++;
      return fields;
    }
    for (;;) {
      if (this.next() !== QUOTE) throw this.error();
      const name = this.string();
      if (this.next() !== COLON) throw this.error();
      this.at++;
      fields = withEntry(fields, name, this.value());
      const code = this.next();
      if (code !== COMMA && code !== OBJECT_END) throw this.error();
      this.at++;
      if (code === OBJECT_END) return fields;
    }
  };

  private string(): string {
    const { text } = this;
    const start = this.at + 1;
    for (let end = start; ; end++) {
      const code = text.charCodeAt(end);
      if (code === QUOTE) {
        this.at = end + 1;
        return text.slice(start, end);
      }
      if (code === BACKSLASH) return this.escaped();
      if (!(code >= 0x20)) throw this.error(end);
    }
  }

  private escaped(): string {
    const start = this.at;
    let end = start + 1;
    for (; this.text.charCodeAt(end) !== QUOTE; end++) {
      if (end >= this.text.length) throw this.error(end);
      if (this.text.charCodeAt(end) === BACKSLASH) end++;
    }
    this.at = end + 1;
    try {
      return JSON.parse(this.text.slice(start, this.at));
    } catch {
      throw this.error(start);
    }
  }

  private number(): Decoded {
    const { text } = this;
    const start = this.at;
    const negative = text.charCodeAt(start) === MINUS;
    const first = negative ? start + 1 : start;
    let at = first;
    let value = 0;
    let code = text.charCodeAt(at);
    for (; code >= ZERO && code < COLON; code = text.charCodeAt(++at)) value = value * 10 + code - ZERO;
    const whole = at - first;
    if (code === POINT) {
      code = text.charCodeAt(++at);
      for (; code >= ZERO && code < COLON; code = text.charCodeAt(++at)) value = value * 10 + code - ZERO;
    }
    const fraction = at - first - whole - 1;
    // Most numbers are short. Of those, a double has all the digits, and one division gives the nearest.
    const plain =
      whole > 0 &&
      at - first <= DIGITS_EXACT &&
      (code | 0x20) !== 0x65 &&
      (whole === 1 || text.charCodeAt(first) !== ZERO) &&
      (fraction < 0 ? value > 0 || !negative : fraction > 0 && text.charCodeAt(at - 1) !== ZERO);
    const exact = fraction > 0 ? value / (POWERS[fraction] ?? 1) : value;
    if (!plain || (fraction > 0 && exact < 1e-6)) return this.longNumber();
    this.at = at;
    return negative ? -exact : exact;
  }

  private longNumber(): Decoded {
    NUMBER.lastIndex = this.at;
    const [number, fraction, exponent] = NUMBER.exec(this.text) ?? [];
    if (number === undefined) throw this.error(this.at + 1);
    this.at += number.length;
    const whole = fraction === undefined && exponent === undefined && number !== "-0";
    if (whole && number.length <= MAX_DIGITS) return exactInteger(BigInt(number));
    const value = Number(number);
    return `${value}` === number ? value : new NumberLiteral(number);
  }

  private error(at = this.at): DecodeError {
    const byte = Buffer.byteLength(this.text.slice(0, at));
    return at >= this.text.length ? endsEarly(byte) : doesNotFit(byte);
  }
}
