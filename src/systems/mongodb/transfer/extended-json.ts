import { isUtf8 } from "node:buffer";
import type { Failure } from "../../../core/failure";
import { CLOSE_ARRAY, COMMA, isJsonSpace, OPEN_ARRAY, OPEN_OBJECT } from "../../../core/json/json-splitter";
import { size, type Text, text } from "../../../core/text";
import { invalid } from "../../kit/edits";
import { tryParse } from "../../kit/transfer/lines";
import { parseIsoDate } from "../bson/dates";
import { type BsonValue, readElements, TYPE } from "../bson/elements";
import { constants, parseDouble, wrapped } from "../bson/types";
import { binaryValue, encodeValue, int32, integerValue, Output } from "../bson/write";
import { DBREF_FIELDS, MAX_DOCUMENT_BYTES } from "../edits/typed-document";

const [QUOTE, DOLLAR, COLON, BACKSLASH, CLOSE_OBJECT] = [0x22, 0x24, 0x3a, 0x5c, 0x7d];
/** Levels of nesting. The server allows 180, and a line of an export adds one. */
export const MAX_DEPTH = 181;
/** A binary value is first read as Base64. */
const MAX_OUTPUT_BYTES = 1.5 * MAX_DOCUMENT_BYTES;
const NUMBER = /^-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?$/;
const COMMON_TYPE = /^"\$(?:oid":"([\da-f]{24})|date":"([\d:.TZ-]{20,24}))"\}/;
const MAX_COMMON_TYPE_BYTES = 35;
const OLD_BINARY = 2;
const NOT_JSON = text(
  "this is not Extended JSON. Instead of mongosh syntax, write names and types as in {0}",
  '{"_id":{"$oid":"…"}}',
);

export const tooLarge = (): Failure =>
  invalid(text("The document exceeds MongoDB's limit of {0}.", size(MAX_DOCUMENT_BYTES)));

/**
 * Turns relaxed or canonical Extended JSON into BSON. Unlike `parseDocument`, it works on bytes, and refuses the shell's
 * syntax, whose `new Date()` would differ between the check and the write. The driver's EJSON would reorder numeric
 * names and read `5.0` as an integer.
 */
export class ExtendedJsonReader {
  /** A field of the last document whose name begins with `$`, but is no known type. */
  unknownTag: string | undefined;
  private json: Buffer = Buffer.alloc(0);
  private at = 0;
  private readonly out = new Output();

  /** Throws a failure "invalid" that quotes no value. */
  read(json: Buffer): Buffer {
    this.json = json;
    this.at = 0;
    this.unknownTag = undefined;
    this.out.clear();
    if (!isUtf8(json)) throw invalid(text("It is not UTF-8."));
    if (this.peek() !== OPEN_OBJECT || this.readValue(0) !== TYPE.document)
      throw invalid(text("It is not a JSON object."));
    if (this.peek() !== undefined) throw this.problem();
    return this.out.takeFrom(0);
  }

  /** The number of line breaks before the position where reading ended. */
  countLinesRead(): number {
    return this.json.subarray(0, this.at).reduce((lines, byte) => lines + Number(byte === 0x0a), 0);
  }

  private readValue(depth: number): number {
    const { out } = this;
    const next = this.peek();
    if (next !== QUOTE)
      return next === OPEN_OBJECT || next === OPEN_ARRAY
        ? this.readNested(next === OPEN_ARRAY, depth)
        : this.readWord();
    const begin = out.at;
    out.addInt32();
    this.readString(false);
    out.setInt32(begin, out.at - begin - 4);
    return TYPE.string;
  }

  private readNested(isArray: boolean, depth: number): number {
    if (depth > MAX_DEPTH) throw this.problem(text("it is nested too deeply"));
    const { out } = this;
    const begin = out.at;
    const close = isArray ? CLOSE_ARRAY : CLOSE_OBJECT;
    this.at++;
    const isTagged = !isArray && this.peek() === QUOTE && this.json[this.at + 1] === DOLLAR;
    const common = isTagged ? this.readCommonType() : undefined;
    if (common) return common;
    out.addInt32();
    for (let index = 0; this.peek() !== close; index++) {
      if (index) this.expect(COMMA);
      if (this.peek() === close) throw this.problem(text("JSON allows no comma before a closing bracket"));
      if (out.at > MAX_OUTPUT_BYTES) throw tooLarge();
      const type = out.at;
      out.addByte(0);
      if (isArray) out.addText(`${index}\0`);
      else {
        this.readString(true);
        this.expect(COLON);
      }
      out.setByte(type, this.readValue(depth + 1));
    }
    this.at++;
    out.addByte(0);
    out.setInt32(begin, out.at - begin);
    if (isTagged) return out.add(this.unwrap(out.takeFrom(begin)));
    return isArray ? TYPE.array : TYPE.document;
  }

  /** Reads an ObjectId or a date as exports spell them, without the objects that `unwrap` creates. */
  private readCommonType(): number | undefined {
    const { json, out, at } = this;
    const [match, id, date] = COMMON_TYPE.exec(json.toString("latin1", at, at + MAX_COMMON_TYPE_BYTES)) ?? [];
    const time = date ? parseIsoDate(date, "utc") : undefined;
    if (!match || (date && time === undefined)) return undefined;
    this.at += match.length;
    if (time === undefined) return out.add({ type: TYPE.objectId, bytes: Buffer.from(id ?? "", "hex") });
    out.addInt32(time | 0);
    out.addInt32(Math.floor(time / 2 ** 32));
    return TYPE.date;
  }

  private unwrap(document: Buffer): BsonValue {
    const elements = readElements(document);
    const [first, second, third] = elements;
    // Before 4.2, mongoexport wrote the subtype beside the content.
    const isLegacy = first && second && !third && `${first.name} ${second.name}` === "$binary $type";
    const value = wrapped(
      isLegacy ? [{ name: first.name, ...encodeValue({ base64: first, subType: second }) }] : elements,
    );
    if (value === "wrong") throw this.problem(text("{0} has an invalid value", `${first?.name}`));
    if (!value && !DBREF_FIELDS.includes(`${first?.name}`)) this.unknownTag = `${first?.name}`;
    if (value?.type !== TYPE.binary || value.bytes[4] !== OLD_BINARY)
      return value ?? { type: TYPE.document, bytes: document };
    // This subtype repeats its length, which Extended JSON leaves out.
    return binaryValue(Buffer.concat([int32(value.bytes.length - 5), value.bytes.subarray(5)]), OLD_BINARY);
  }

  /** Writes the text and its terminator. */
  private readString(isName: boolean): void {
    if (this.peek() !== QUOTE) throw this.problem();
    this.at++;
    const { json, out, at: from } = this;
    let end = from;
    let isEscaped = false;
    for (let byte = json[end]; byte !== QUOTE; byte = json[++end]) {
      if (byte === undefined || byte < 0x20) throw this.problem(text("unterminated string"));
      if (byte !== BACKSLASH) continue;
      isEscaped = true;
      end++;
    }
    if (isEscaped) {
      const string = tryParse(json.toString("utf8", from - 1, end + 1));
      if (typeof string !== "string" || !string.isWellFormed())
        throw this.problem(text("a string has an invalid escape sequence"));
      if (isName && string.includes("\0"))
        throw this.problem(text("a field name contains a character that MongoDB does not allow"));
      out.add({ type: TYPE.string, bytes: Buffer.from(string) });
    } else if (end - from > MAX_OUTPUT_BYTES) throw tooLarge();
    else out.addRange(json, from, end);
    out.addByte(0);
    this.at = end + 1;
  }

  /** A number or a constant. */
  private readWord(): number {
    const { json, out } = this;
    let word = "";
    for (let byte = json[this.at]; byte !== undefined && word.length < 400; byte = json[this.at + word.length]) {
      if (byte <= 0x20 || byte === COMMA || byte === CLOSE_ARRAY || byte === CLOSE_OBJECT) break;
      word += String.fromCharCode(byte);
    }
    const number = NUMBER.exec(word);
    const constant = number ? undefined : constants.get(word);
    if (!number && !constant) throw this.problem();
    this.at += word.length;
    const isInteger = number && !number[1] && !number[2];
    if (isInteger && word.length < 10) {
      out.addInt32(Number(word));
      return TYPE.int32;
    }
    const value = constant ?? (isInteger ? toInteger(BigInt(word)) : parseDouble(word));
    if (value) return out.add(value);
    throw this.problem(text("this number has too many digits: write {0}", '{"$numberDecimal":"…"}'));
  }

  /** The next byte that is no space. */
  private peek(): number | undefined {
    while (isJsonSpace(this.json[this.at])) this.at++;
    return this.json[this.at];
  }

  private expect(byte: number): void {
    if (this.peek() !== byte) throw this.problem(text("{0} is missing", String.fromCharCode(byte)));
    this.at++;
  }

  private problem(why: Text = NOT_JSON): Failure {
    const before = this.json.subarray(0, this.at);
    return invalid(text("Column {0}: {1}.", before.toString("utf8", before.lastIndexOf(0x0a) + 1).length + 1, why));
  }
}

const toInteger = (value: bigint): BsonValue | undefined =>
  BigInt.asIntN(64, value) === value ? integerValue(value) : undefined;
