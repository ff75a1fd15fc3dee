import { Failure } from "../../../core/failure";
import { closingQuotes, halfWidth } from "../../../core/input/punctuation";
import { type Message, text } from "../../../core/text";
import { InputError } from "../../../decoders/encode/problems";
import { wrongValue } from "./accepted-forms";
import { RELATIVE_TIME, relativeTime } from "./dates";
import { type BsonValue, readElements, TYPE } from "./elements";
import { type CallArgument, calls, constants, parseDouble, regexValue, wrapped } from "./types";
import { integerValue, Output } from "./write";

/** most levels of nesting, as the server allows */
const MAX_DEPTH = 180;

/**
 * Reads a document as people write it: Extended JSON, or what they type in MongoDB's shell, such as
 * `{ status: "paid", at: { $gt: ISODate("2026-01-02") } }`. Nothing in it is run. Field order and duplicates stay.
 * Throws a failure "invalid" that names the position.
 */
export const parseDocument = (written: string): Buffer => new Parser(written).wholeDocument();

export interface ParsedDocument {
  readonly document: Buffer;
  /** the digits of numbers without an explicit type (`5`, not `NumberInt(5)`), by their offsets in `document` */
  readonly literals: ReadonlyMap<number, string>;
}

export function parseWithLiterals(written: string): ParsedDocument {
  const parser = new Parser(written);
  return { document: parser.wholeDocument(), literals: new Map(parser.literals) };
}

export const parseValue = (written: string): BsonValue => new Parser(written).whole();

/** Reads one value of a longer text, and returns where it ends. */
export const parseValueAt = (written: string, at: number) => new Parser(written, at).oneValue();

/** Reads the arguments of a call from their opening parenthesis on, and returns where they end. */
export const parseArgumentsAt = (written: string, at: number) => new Parser(written, at).callArguments();

/** Spaces and comments. */
export const SPACE = /(?:\s+|\/\/[^\r\n]*|\/\*[\s\S]*?\*\/)*/y;
const NUMBER = /[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?(?![\w$.])/y;
/** most numbers */
const SMALL = /^-?\d{1,9}$/;
const WORD = /[-+]?[\p{L}$_][\p{L}\p{N}$_]*/uy;
const METHOD = /Binary\.createFromBase64/y;
const REGEX = /\/((?:[^\\/\n[]|\\[^\n]|\[(?:[^\]\\\n]|\\[^\n])*\])+)\/([a-z]*)/y;
const PLAIN = /[^\p{Quotation_Mark}\\\n]*/uy;

class Parser {
  readonly literals: [offset: number, digits: string][] = [];
  private readonly out = new Output();

  /** the input with ASCII signs; strings, names and patterns are taken from `written` */
  private readonly syntax: string;

  constructor(
    private readonly written: string,
    private at = 0,
  ) {
    this.syntax = halfWidth(written);
  }

  whole(): BsonValue {
    const type = this.value(0);
    this.skipSpace();
    if (this.at < this.written.length) throw this.problem(text("unexpected text after the end"));
    return { type, bytes: this.out.takeFrom(0) };
  }

  oneValue(): { readonly value: BsonValue; readonly end: number } {
    return { value: { type: this.value(0), bytes: this.out.takeFrom(0) }, end: this.at };
  }

  callArguments(): { readonly values: readonly BsonValue[]; readonly end: number } {
    return { values: this.values(0), end: this.at };
  }

  wholeDocument(): Buffer {
    this.skipSpace();
    const value = this.syntax[this.at] === "{" ? this.whole() : undefined;
    if (value?.type === TYPE.document) return value.bytes;
    throw new Failure({ code: "invalid", what: text("This is not a document: it must begin with {0}.", "{") });
  }

  /** Reads a value and writes its bytes. Returns its type. */
  private value(depth: number): number {
    this.skipSpace();
    if (depth > MAX_DEPTH) throw this.problem(text("it is nested too deeply"));
    const start = this.at;
    const next = this.syntax[start];
    if (next === "{") return this.document(depth);
    if (next === "[") return this.array(depth);
    if (closingQuotes(next)) return this.text();
    if (next === "/") return this.out.add(this.regex());
    const digits = this.take(NUMBER, this.syntax)?.[0];
    if (digits === undefined) return this.out.add(this.word(depth));
    if (/^[+-]?0\d/.test(digits))
      throw this.problem(text("a leading zero is ambiguous: remove it, or put the value in quotes"), start);
    this.literals.push([this.out.at, digits]);
    if (!SMALL.test(digits)) return this.out.add(this.number(digits, start));
    this.out.addInt32(Number(digits));
    return TYPE.int32;
  }

  private document(depth: number): number {
    const { at: start, out } = this;
    const begin = out.at;
    let names = 0;
    let isSpecial = false;
    out.addInt32();
    this.list("}", () => {
      const type = out.at;
      out.addByte(0);
      const name = this.name();
      isSpecial ||= names === 0 && name.startsWith("$");
      names++;
      out.addText(name);
      out.addByte(0);
      out.setByte(type, this.value(depth + 1));
    });
    this.end(begin);
    if (!isSpecial || names > 2) return TYPE.document;
    const document = out.takeFrom(begin);
    const elements = readElements(document);
    const value = wrapped(elements);
    if (value === "wrong") throw this.problem(wrongValue(elements.map(({ name }) => name).join(" ")), start);
    if (value) this.dropLiterals(begin);
    return out.add(value ?? { type: TYPE.document, bytes: document });
  }

  private array(depth: number): number {
    const { out } = this;
    const begin = out.at;
    let index = 0;
    out.addInt32();
    this.list("]", () => {
      const type = out.at;
      out.addByte(0);
      out.addText(`${index++}`);
      out.addByte(0);
      out.setByte(type, this.value(depth + 1));
    });
    this.end(begin);
    return TYPE.array;
  }

  /** Ends a document or an array that begins at an offset of the output. */
  private end(begin: number): void {
    this.out.addByte(0);
    this.out.setInt32(begin, this.out.at - begin);
  }

  private text(): number {
    const begin = this.out.at;
    const string = this.string();
    this.out.addInt32();
    this.out.addText(string);
    this.out.addByte(0);
    this.out.setInt32(begin, this.out.at - begin - 4);
    return TYPE.string;
  }

  private number(digits: string, start: number): BsonValue {
    if (!/^[+-]?\d+$/.test(digits))
      return (
        parseDouble(digits) ?? this.fail(text("this number does not fit a double: write {0}", 'NumberDecimal("…")'))
      );
    // A longer one would be slow to count, and does not fit anyway.
    const value = digits.length <= 40 ? BigInt(digits.replace("+", "")) : 2n ** 64n;
    if (BigInt.asIntN(64, value) === value) return integerValue(value);
    throw this.problem(text("this number has too many digits: write {0}", 'NumberDecimal("…")'), start);
  }

  /** The name of a field and the colon after it. */
  private name(): string {
    const quoted = closingQuotes(this.written[this.at]);
    const name = quoted ? this.string() : (this.take(WORD) ?? this.take(NUMBER))?.[0];
    if (name === undefined) throw this.problem(text("a field name is missing"));
    if (name.includes("\0")) throw this.problem(text("a field name contains a character that MongoDB does not allow"));
    this.skipSpace();
    if (this.syntax[this.at] !== ":") throw this.problem(text("{0} is missing", ":"));
    this.at++;
    return name;
  }

  /** What is between brackets, separated by commas; one at the end is allowed. */
  private list(end: string, item: () => void): void {
    this.at++;
    for (;;) {
      this.skipSpace();
      if (this.syntax[this.at] === end) break;
      item();
      this.skipSpace();
      if (this.syntax[this.at] === end) break;
      if (this.syntax[this.at] !== ",") throw this.problem(text("{0} or {1} is missing", ",", end));
      this.at++;
    }
    this.at++;
  }

  private string(): string {
    const start = this.at;
    const quotes = closingQuotes(this.written[this.at++]);
    let out = "";
    for (;;) {
      out += this.take(PLAIN)?.[0] ?? "";
      const next = this.written[this.at++];
      // UTF-8 cannot encode half of a surrogate pair.
      if (next && quotes?.includes(next))
        return /\p{Cs}/u.test(out) ? this.fail(text("{0} is incomplete", "\\u")) : out;
      if (next === undefined || next === "\n") throw this.problem(text("unterminated string"), start);
      out += next === "\\" ? this.escaped() : next;
    }
  }

  private escaped(): string {
    const next = this.written[this.at++] ?? "";
    const digits = next === "u" ? 4 : next === "x" ? 2 : 0;
    // JavaScript would drop the backslash of "C:\data", and read "\012" as octal.
    const isOctal = next === "0" && /\d/.test(this.written[this.at] ?? "");
    if (isOctal || (!digits && !ESCAPES[next] && /[\p{L}\d]/u.test(next)))
      throw this.problem(text("unknown escape sequence: write {0} for a backslash", "\\\\"));
    if (!digits) return ESCAPES[next] ?? next;
    const code = this.written.slice(this.at, this.at + digits);
    if (code.length < digits || /[^\da-f]/i.test(code)) throw this.problem(text("{0} is incomplete", `\\${next}`));
    this.at += digits;
    return String.fromCharCode(Number.parseInt(code, 16));
  }

  private regex(): BsonValue {
    const [, pattern, options = ""] = this.take(REGEX) ?? [];
    if (pattern === undefined) throw this.problem(text("unterminated regular expression"));
    return regexValue(pattern, options) ?? this.fail(text("this regular expression has an unknown option"));
  }

  /** `true`, `null`, or a call such as `ObjectId("…")`. */
  private word(depth: number): BsonValue {
    const start = this.at;
    const terms = this.take(RELATIVE_TIME, this.syntax)?.[1];
    if (terms !== undefined) return this.number(`${relativeTime(terms)}`, start);
    let name = (this.take(METHOD) ?? this.take(WORD))?.[0];
    if (name === "new") {
      this.skipSpace();
      name = this.take(WORD)?.[0];
    }
    if (name === undefined) throw this.problem(text("a value is missing"), start);
    this.skipSpace();
    const isCall = this.syntax[this.at] === "(";
    const value = isCall ? calls.get(name)?.(this.values(depth)) : constants.get(name);
    if (value) return value;
    const known = isCall && calls.has(name);
    throw this.problem(known ? wrongValue(name) : text("{0} is not recognized: strings need quotes", name), start);
  }

  /** The values that a call gets. */
  private values(depth: number): readonly CallArgument[] {
    const values: CallArgument[] = [];
    this.list(")", () => {
      const begin = this.out.at;
      const type = this.value(depth + 1);
      const [offset, digits] = this.literals.at(-1) ?? [];
      values.push({ type, bytes: this.out.takeFrom(begin), digits: offset === begin ? digits : undefined });
      this.dropLiterals(begin);
    });
    return values;
  }

  /** Forgets the numbers in output that another value replaces. */
  private dropLiterals(from: number): void {
    while ((this.literals.at(-1)?.[0] ?? -1) >= from) this.literals.pop();
  }

  private skipSpace(): void {
    const next = this.written.charCodeAt(this.at);
    // Anything else that is not a letter, a digit or a bracket may begin a space or a comment.
    if (next <= 0x20 || next === 0x2f || next > 0x7f) this.take(SPACE);
  }

  private take(pattern: RegExp, input = this.written): RegExpExecArray | undefined {
    pattern.lastIndex = this.at;
    const match = pattern.exec(input);
    if (match) this.at += match[0].length;
    return match ?? undefined;
  }

  private fail(why: Message): never {
    throw this.problem(why);
  }

  private problem(why: Message, at = this.at): Failure {
    const before = this.written.slice(0, at).split("\n");
    const column = (before.at(-1)?.length ?? 0) + 1;
    const what = text("Line {0}, column {1}: {2}.", before.length, column, why);
    return new Failure({ code: "invalid", what, cause: new InputError({ offset: at, length: 1 }, why) });
  }
}

const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", f: "\f", v: "\v", 0: "\0" };
