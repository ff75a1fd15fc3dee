import { Failure } from "../../../core/failure";
import { closingQuotes, halfWidth } from "../../../core/input/punctuation";
import { type Message, text } from "../../../core/text";
import { InputError } from "../../../decoders/encode/problems";
import { wrongValue } from "./accepted-forms";
import { parseIsoDate } from "./dates";
import { type BsonValue, readElements, TYPE } from "./elements";
import { CALCULATION, type Expected, findAdvice } from "./syntax-advice";
import { readTimeArithmetic } from "./time-arithmetic";
import { type CallArgument, calls, constants, legacyBinary, parseDouble, regexValue, wrapped } from "./types";
import { int64Value, integerValue, Output } from "./write";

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

/**
 * Reads the parts of a query. A stored document may have a name twice, `undefined`, and any option in a regular
 * expression. In a query, these are either read as mongosh sends them, or refused.
 */
export const createQueryParser = (written: string): QueryParser => new Parser(written, true);

export type QueryParser = Pick<Parser, "wholeDocument" | "valueAt" | "argumentsAt">;

/** Spaces and comments. */
export const SPACE = /(?:\s+|\/\/[^\r\n]*|\/\*[\s\S]*?\*\/)*/y;
const NUMBER = /[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?(?![\w$.]|-\w+-)/y;
/** A bigint, a date, and a string with both kinds of quotes, as Node prints them. */
const BIGINT = /(-?(?:0|[1-9]\d*))n\b/y;
const BARE_DATE = /\d{4}-\d\d-\d\dT[\d:.]+Z/y;
const TEMPLATE = /`(?:[^`\\$]|\\.|\$(?!\{))*`/y;
/** most numbers */
const SMALL = /^-?\d{1,9}$/;
const WORD = /[-+]?[\p{L}$_][\p{L}\p{N}$_]*/uy;
/** An ObjectId, a UUID or a date. Only digits may also be a long decimal. */
const UNQUOTED_ARGUMENT = /\(\s*(?:(?=\d*[a-df])[\da-f]{24}|[\da-f]+-[\da-f]+-)/iy;
const METHOD = /Binary\.createFromBase64/y;
const REGEX = /\/((?:[^\\/\n[]|\\[^\n]|\[(?:[^\]\\\n]|\\[^\n])*\])+)\/([a-z]*)/y;
const PLAIN = /[^\p{Quotation_Mark}`\\\n]*/uy;

class Parser {
  readonly literals: [offset: number, digits: string][] = [];
  private readonly out = new Output();
  private at = 0;

  /** the input with ASCII signs; strings, names and patterns are taken from `written` */
  private readonly syntax: string;

  constructor(
    private readonly written: string,
    private readonly isQuery = false,
  ) {
    this.syntax = halfWidth(written);
  }

  whole(): BsonValue {
    const type = this.value(0);
    this.skipSpace();
    if (this.at < this.written.length) throw this.problem(text("unexpected text after the end"));
    return { type, bytes: this.out.takeFrom(0) };
  }

  /** Reads one value of a longer text, and returns where it ends. */
  valueAt(at: number): { readonly value: BsonValue; readonly end: number } {
    this.at = at;
    return { value: { type: this.value(0), bytes: this.out.takeFrom(0) }, end: this.at };
  }

  /** Reads the arguments of a call from their opening parenthesis on, and returns where they end. */
  argumentsAt(at: number): { readonly values: readonly BsonValue[]; readonly end: number } {
    this.at = at;
    this.dropLiterals(0);
    return { values: this.values(0), end: this.at };
  }

  wholeDocument(): Buffer {
    this.skipSpace();
    const value = this.syntax[this.at] === "{" ? this.whole() : undefined;
    if (value?.type === TYPE.document) return value.bytes;
    throw new Failure({ code: "invalid", what: text("This is not a document: it must begin with {0}.", "{") });
  }

  /** Reads a value and writes its bytes. Returns its type. */
  private value(depth: number, isInDate = false): number {
    this.skipSpace();
    if (depth > MAX_DEPTH) throw this.problem(text("it is nested too deeply"));
    const start = this.at;
    const next = this.syntax[start];
    if (next === "{") return this.document(depth);
    if (next === "[") return this.array(depth);
    if (closingQuotes(next) || (next === "`" && this.isQuery && this.sees(TEMPLATE))) return this.text();
    if (next === "/") return this.out.add(this.withSentOptions(this.regex()));
    const digits = this.take(NUMBER, this.syntax)?.[0];
    if (digits === undefined) return this.out.add(this.printed() ?? this.withSentOptions(this.word(depth, isInDate)));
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
    const seen = this.isQuery ? new Set<string>() : undefined;
    out.addInt32();
    this.list("}", () => {
      const type = out.at;
      out.addByte(0);
      const nameAt = this.at;
      const name = this.name();
      if (seen) this.checkQueryName(name, seen, nameAt);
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
    const value = wrapped(elements) ?? (this.isQuery ? legacyBinary(document) : undefined);
    if (value === "wrong") throw this.problem(wrongValue(elements.map(({ name }) => name).join(" ")), start);
    if (value) this.dropLiterals(begin);
    return out.add(value ?? { type: TYPE.document, bytes: document });
  }

  private checkQueryName(name: string, seen: Set<string>, at: number): void {
    // Spring Data logs this for a value that it cannot write as JSON.
    if (name === "$java")
      throw this.problem(text("{0} is a placeholder: put the value in its place", "{ $java: … }"), at);
    if (seen.has(name))
      throw this.problem(
        text(
          "“{0}” is repeated, and mongosh would use only the last one: remove one, or join conditions as in {1}",
          name,
          "{ $and: [{ … }, { … }] }, { $or: [{ … }, { … }] }",
        ),
        at,
      );
    seen.add(name);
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
    if (name === undefined) throw this.unexpected("name", text("a field name is missing"));
    if (name.includes("\0")) throw this.problem(text("a field name contains a character that MongoDB does not allow"));
    this.skipSpace();
    if (this.syntax[this.at] !== ":") throw this.unexpected("colon", text("{0} is missing", ":"));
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
      if (this.syntax[this.at] !== ",") throw this.unexpected("comma", text("{0} or {1} is missing", ",", end));
      this.at++;
    }
    this.at++;
  }

  private string(): string {
    const start = this.at;
    const quotes = closingQuotes(this.written[this.at++]) ?? "`";
    let out = "";
    for (;;) {
      out += this.take(PLAIN)?.[0] ?? "";
      const next = this.written[this.at++];
      // UTF-8 cannot encode half of a surrogate pair.
      if (next && quotes.includes(next)) return /\p{Cs}/u.test(out) ? this.fail(text("{0} is incomplete", "\\u")) : out;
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

  /** Node's driver, and so mongosh, sends the flag g as the option s, and prints s as g. */
  private withSentOptions(value: BsonValue): BsonValue {
    if (!this.isQuery || value.type !== TYPE.regex) return value;
    const [pattern = "", flags = ""] = value.bytes.toString().split("\0");
    const options = [...new Set(flags.replaceAll("g", "s"))].join("");
    const sent = /^[ilmsux]*$/.test(options) && regexValue(pattern, options);
    return (
      sent ||
      this.fail(
        text("a regular expression can have the options {0}, and a slash in it is written {1}", "i, m, s, x", "\\/"),
      )
    );
  }

  /** A bigint or a date as Node prints it. Only queries are copied from logs. */
  private printed(): BsonValue | undefined {
    if (!this.isQuery) return undefined;
    const start = this.at;
    const digits = this.take(BIGINT)?.[1];
    // `number` refuses what does not fit 64 bits.
    if (digits) return this.number(digits, start) && int64Value(BigInt(digits));
    const date = this.take(BARE_DATE)?.[0];
    if (!date) return undefined;
    return int64Value(BigInt(parseIsoDate(date, "utc") ?? this.fail(wrongValue("ISODate"))), TYPE.date);
  }

  /** `true`, `null`, a call such as `ObjectId("…")`, or a calculation with a time. */
  private word(depth: number, isInDate: boolean): BsonValue {
    const start = this.at;
    const time = this.sees(/\(|(?:new\s+)?(?:ISO)?Date/y) && readTimeArithmetic(this.syntax, start, isInDate);
    if (time) {
      this.at = time.end;
      return integerValue(BigInt(time.ms));
    }
    let name = (this.take(METHOD) ?? this.take(WORD))?.[0];
    if (name === "new") {
      this.skipSpace();
      name = this.take(WORD)?.[0];
    }
    if (name === undefined) throw this.unexpected("value", text("a value is missing"), start);
    if (this.isQuery && name === "undefined") name = "null";
    this.skipSpace();
    const isCall = this.syntax[this.at] === "(";
    if (isCall && calls.has(name) && this.sees(UNQUOTED_ARGUMENT)) throw this.problem(wrongValue(name), start);
    const value = isCall ? calls.get(name)?.(this.values(depth, name.endsWith("Date"))) : constants.get(name);
    if (value) return value;
    if (isCall && calls.has(name)) throw this.problem(wrongValue(name), start);
    const unknown = text(
      "{0} is not recognized: strings need quotes, and a variable must be replaced by its value",
      name,
    );
    throw this.unexpected("value", isInDate ? CALCULATION : unknown, start);
  }

  /** The values that a call gets. */
  private values(depth: number, isInDate = false): readonly CallArgument[] {
    const values: CallArgument[] = [];
    this.list(")", () => {
      const begin = this.out.at;
      const type = this.value(depth + 1, isInDate);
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

  private sees(pattern: RegExp): boolean {
    pattern.lastIndex = this.at;
    return pattern.test(this.syntax);
  }

  /** @param otherwise the cause if the text at this position is no form that has advice of its own */
  private unexpected(expected: Expected, otherwise: Message, at = this.at): Failure {
    return this.problem(findAdvice(expected, this.syntax, at) ?? otherwise, at);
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
