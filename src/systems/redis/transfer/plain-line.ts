// The fast path of an import. Most lines hold a whole string, hash, list or set, exactly as `formatKeyLine` writes it. Such
// a *plain* line is checked by one expression, and its elements go from its bytes into the request, without a string for
// each. Any other line, and so every invalid one, is left to `parseKeyLine`.
import { isUtf8 } from "node:buffer";
import type { InputLine } from "../../../core/contract/transfer";
import type { LazyArguments, RequestWriter } from "../client/write-command";
import { parseByteJson } from "../values/byte-text";
import { type KeyLine, type LineType, parseKeyLine } from "./key-line";

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const OPENING_BRACE = 0x7b;
const CLOSING_BRACE = 0x7d;
/** An export continues a larger value in further lines. The limit also bounds the stack of the expressions. */
const MAX_PLAIN_BYTES = 1024 * 1024;

/** The byte that an escape stands for, by its letter. `\u` is left out, since an export rarely has it. */
const UNESCAPED = new Uint8Array(256);
for (const letter of '"\\/bfnrt') UNESCAPED[letter.charCodeAt(0)] = JSON.parse(`"\\${letter}"`).charCodeAt(0);

const CHARACTERS = String.raw`[^"\\\0-\x1f]*`;
const TEXT = String.raw`"${CHARACTERS}(?:\\["\\/bfnrt]${CHARACTERS})*"`;
const BASE64_START = '{"base64":';
/** The last group has no stray bits, as `parseLineBytes` demands. */
const BASE64 = String.raw`\{"base64":"(?:[A-Za-z\d+/]{4})*(?:[A-Za-z\d+/](?:[AQgw]=|[A-Za-z\d+/][AEIMQUYcgkosw048])=)?"\}`;
const BYTES = `(?:${TEXT}|${BASE64})`;
const toList = (element: string): string => String.raw`\[${element}(?:,${element})*\]`;

/** Numbers have at most 15 digits, which are safe. */
const HEAD = new RegExp(
  String.raw`^(\{(?:"db":(0|[1-9]\d{0,14}),)?"key":")(${CHARACTERS})","type":"(string|hash|list|set)"(?:,"ttlMs":([1-9]\d{0,14}))?,"value":`,
);

const toForm = (type: LineType, value: string) => [type, { type, value: new RegExp(`${value}\\}$`, "y") }] as const;
const FORMS: ReadonlyMap<unknown, { readonly type: LineType; readonly value: RegExp }> = new Map([
  toForm("string", BYTES),
  toForm("hash", toList(String.raw`\[${BYTES},${BYTES}\]`)),
  toForm("list", toList(BYTES)),
  toForm("set", toList(BYTES)),
]);

const NONE: readonly never[] = [];

/**
 * Undefined unless the line is plain and valid.
 * @param isChecked true if an earlier pass has found that it is, so that only its beginning is parsed
 */
export function parsePlainLine({ number, bytes }: InputLine, isChecked = false): PlainLine | undefined {
  if (bytes.length > MAX_PLAIN_BYTES) return undefined;
  const json = bytes.toString("latin1");
  const match = HEAD.exec(json);
  const form = FORMS.get(match?.[4]);
  if (!match || !form) return undefined;
  const { 0: head, 1: beforeKey = "", 2: db, 3: name = "", 5: ttlMs } = match;
  form.value.lastIndex = head.length;
  if (!isChecked && !(form.value.test(json) && isUtf8(bytes))) return undefined;
  // `name` would keep the whole line in memory.
  const key = bytes.toString("latin1", beforeKey.length, beforeKey.length + name.length);
  return new PlainLine(number, bytes, toNumber(db), key, form.type, toNumber(ttlMs), head.length);
}

const toNumber = (digits: string | undefined): number | undefined => (digits === undefined ? undefined : +digits);

export class PlainLine implements KeyLine, LazyArguments {
  readonly isFirst = true;
  readonly more = false;
  readonly discard = false;
  readonly fieldTtls = undefined;
  readonly entries = NONE;
  readonly stream = undefined;

  constructor(
    readonly number: number,
    readonly bytes: Buffer,
    readonly db: number | undefined,
    readonly key: string,
    readonly type: LineType,
    readonly ttlMs: number | undefined,
    private readonly valueStart: number,
  ) {}

  /** Parses the line at each call. */
  get items(): readonly string[] {
    return parseKeyLine(parseByteJson(this.bytes), this.number, this.bytes, true).items;
  }

  get itemCount(): number {
    const { bytes } = this;
    let count = 0;
    for (let at = this.valueStart; at < bytes.length; at++) {
      // Bytes in Base64 take two strings.
      if (bytes[at] === OPENING_BRACE) count--;
      if (bytes[at] !== QUOTE) continue;
      count++;
      for (at++; at < bytes.length && bytes[at] !== QUOTE; at++) if (bytes[at] === BACKSLASH) at++;
    }
    return count;
  }

  /** An empty string grows most: from three bytes with its comma to six. */
  get maxEncodedBytes(): number {
    return 2 * this.bytes.length;
  }

  prependTo(request: RequestWriter): void {
    const { bytes, valueStart } = this;
    for (let at = bytes.length - 2; at > valueStart; at--) {
      if (bytes[at] === QUOTE) at = this.prependText(request, at);
      else if (bytes[at] === CLOSING_BRACE) {
        const opening = bytes.lastIndexOf(QUOTE, at - 2);
        request.prependArgument(bytes.toString("latin1", opening + 1, at - 1), "base64");
        at = opening - BASE64_START.length;
      }
    }
  }

  /** Copies the string that ends at a quote, and returns where it begins. */
  private prependText(request: RequestWriter, closing: number): number {
    const { bytes, valueStart } = this;
    const target = request.bytes;
    const end = request.prependLineEnd();
    let to = end;
    let at = closing - 1;
    for (; at > valueStart; at--) {
      const byte = bytes[at] as number;
      if (bytes[at - 1] !== BACKSLASH) {
        if (byte === QUOTE) break;
        target[--to] = byte;
        continue;
      }
      // Of the backslashes before a byte, each pair stands for one, and a remaining one escapes the byte.
      let backslashes = 1;
      while (bytes[at - 1 - backslashes] === BACKSLASH) backslashes++;
      target[--to] = backslashes & 1 ? (UNESCAPED[byte] as number) : byte;
      for (let pairs = backslashes >> 1; pairs > 0; pairs--) target[--to] = BACKSLASH;
      at -= backslashes;
    }
    request.finishArgument(end - to);
    return at;
  }
}
