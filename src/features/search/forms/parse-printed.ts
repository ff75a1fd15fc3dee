// One lenient grammar for the values that cqlsh, mongosh, DuckDB and Python print. It only has to tell their parts apart.
import { readPrintedString } from "./printed-string";

export type Printed =
  /** without quotes: a number, a time, a constant, or text as DuckDB prints it */
  | { readonly is: "word"; readonly text: string }
  | { readonly is: "text"; readonly text: string; readonly bytes: Buffer }
  | { readonly is: "bytes"; readonly bytes: Buffer }
  | { readonly is: "list" | "set"; readonly items: readonly Printed[] }
  | { readonly is: "map"; readonly entries: readonly (readonly [key: Printed, value: Printed])[] }
  /** a value of MongoDB that this grammar cannot compare, such as `MinKey()` */
  | { readonly is: "unknown" };

const MAX_LENGTH = 100_000;
const MAX_DEPTH = 50;

const STRING = /b?"(?:\\.|[^"\\])*"|b?'(?:\\.|''|[^'\\])*'|`(?:\\.|[^`\\])*`/sy;
/** The calls that only name the type of their argument, and then all others. */
const TYPE_CALL =
  /(?:ObjectId|ISODate|UUID|Code|BSONSymbol|Timestamp|Int32|Long|Double|Decimal(?:128)?|Number[A-Z][a-z]+)\(/y;
const OTHER_CALL = /(?:Binary\.createFromBase64|DBRef|M(?:in|ax)Key|MD5|BSONRegExp)\(/y;
const VECTOR = /Binary\.from(Float32Array|Int8Array|PackedBits)\(new \w+\(\[([^\]]*)\]\)(?:, (\d))?\)/y;
const REGEX = /\/(?:\\.|[^\\/])+\/[imsux]*(?=,| [\]}]|$)/y;
/** A colon ends a name only before a space, since times have colons too. */
const WORD = /(?:[^,:=()[\]{}]|:(?! ))+/y;
const HEX = /^0x(?:[\da-f]{2})*$/i;

/** The bytes of a vector in BSON: its type, its number of unused bits, and its items. */
function encodeVector(call: string): Buffer {
  const [, type, items = "", padding = 0] = new RegExp(VECTOR.source).exec(call) ?? [];
  const numbers = items.split(",").map(Number);
  const isFloat = type === "Float32Array";
  const header = Buffer.of(isFloat ? 0x27 : type === "Int8Array" ? 0x03 : 0x10, Number(padding));
  return Buffer.concat([header, Buffer.from(isFloat ? new Uint8Array(Float32Array.from(numbers).buffer) : numbers)]);
}

/** Undefined if the text is not one value. */
export function parsePrinted(typed: string): Printed | undefined {
  if (typed.length > MAX_LENGTH) return undefined;
  let at = 0;

  function take(pattern: RegExp): string | undefined {
    while (/\s/.test(typed.charAt(at))) at++;
    pattern.lastIndex = at;
    const found = pattern.exec(typed)?.[0];
    at += found?.length ?? 0;
    return found;
  }

  /** Reads items up to a closing bracket. In braces, they may have keys. */
  function readItems(closing: RegExp, depth: number): (readonly [Printed, Printed?])[] | undefined {
    const items: [Printed, Printed?][] = [];
    while (!take(closing)) {
      const first = (items.length === 0 || take(/,/y)) && readValue(depth + 1);
      const second = first && take(/[:=]/y) ? (readValue(depth + 1) ?? false) : undefined;
      if (!first || second === false) return undefined;
      items.push([first, second]);
    }
    return items;
  }

  function readCollection(closing: RegExp, is: "list" | "set", depth: number): Printed | undefined {
    const items = readItems(closing, depth);
    if (!items) return undefined;
    const entries = items.flatMap(([key, value]) => (value ? [[key, value] as const] : []));
    if (entries.length === 0) return { is, items: items.map(([item]) => item) };
    return is === "set" && entries.length === items.length ? { is: "map", entries } : undefined;
  }

  function readCall(name: string, isType: boolean, depth: number): Printed | undefined {
    const items = readItems(/\)/y, depth);
    const [[first] = [], second] = items ?? [];
    if (name.startsWith("Binary") && first?.is === "text")
      return { is: "bytes", bytes: Buffer.from(first.text, "base64") };
    if (name === "MD5(" && first?.is === "text") return { is: "bytes", bytes: Buffer.from(first.text, "hex") };
    if (!isType || !first || second) return items && { is: "unknown" };
    return first.is === "text" ? { is: "word", text: first.text } : first;
  }

  function readValue(depth: number): Printed | undefined {
    if (depth > MAX_DEPTH) return undefined;
    const bracket = take(/[[({]/y);
    if (bracket === "{") return readCollection(/\}/y, "set", depth);
    if (bracket) return readCollection(bracket === "[" ? /\]/y : /\)/y, "list", depth);
    const quoted = take(STRING);
    const string = quoted && readPrintedString(quoted);
    if (quoted) return string ? { is: "text", ...string } : undefined;
    const type = take(TYPE_CALL);
    const call = type ?? take(OTHER_CALL);
    if (call) return readCall(call, type !== undefined, depth);
    const vector = take(VECTOR);
    if (vector) return { is: "bytes", bytes: encodeVector(vector) };
    const word = take(REGEX) ?? take(WORD)?.trim();
    if (word === undefined) return undefined;
    return HEX.test(word) ? { is: "bytes", bytes: Buffer.from(word.slice(2), "hex") } : { is: "word", text: word };
  }

  const value = readValue(0);
  return take(/$/y) === undefined ? undefined : value;
}
