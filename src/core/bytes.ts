/** Names and values are bytes until they are shown. Only this file converts them to text. */

import { isUtf8 } from "node:buffer";

const strict = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });

/** Decodes UTF-8. Returns undefined if the bytes are not valid UTF-8. */
export function utf8(bytes: Uint8Array): string | undefined {
  const ascii = readShortAscii(bytes, bytes.length);
  if (ascii !== undefined) return ascii;
  // The decoder's exception costs many times more than this check.
  if (!isUtf8(bytes)) return undefined;
  try {
    return strict.decode(bytes);
  } catch {
    return undefined;
  }
}

/** One list of character codes for each short length. */
const CODES = Array.from({ length: 49 }, (_, length) => Array.from({ length }, () => 0));

/** The first bytes as text, if they are few and ASCII. That is faster than a call of the decoder. */
function readShortAscii(bytes: Uint8Array, length: number): string | undefined {
  if (length >= CODES.length) return undefined;
  const codes = CODES[length] as number[];
  for (let at = 0; at < length; at++) {
    const code = bytes[at] as number;
    if (code >= 0x80) return undefined;
    codes[at] = code;
  }
  return String.fromCharCode(...codes);
}

/** Whether these bytes are text that a person can read: UTF-8 without control characters. */
export function isReadable(bytes: Uint8Array): boolean {
  let bits = 0;
  for (let at = 0; at < bytes.length; at++) {
    const byte = bytes[at] as number;
    if (byte < 0x20 ? byte !== 0x09 && byte !== 0x0a && byte !== 0x0d : byte === 0x7f) return false;
    bits |= byte;
  }
  return bits < 0x80 || isUtf8(bytes);
}

export const encodeUtf8 = (text: string): Uint8Array => new TextEncoder().encode(text);

/** A view of the same memory, without a copy. */
export const toDataView = (bytes: Uint8Array): DataView =>
  new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);

// Control characters, and marks that reorder or hide text: a name must not disguise itself.
const UNSHOWABLE = /[\p{Cc}\u061c\u200b\u200e\u200f\u2028\u2029\u202a-\u202e\u2060\u2066-\u2069\ufeff]/gu;

/**
 * Converts bytes to one line that is safe to show. Different bytes give different lines:
 * valid UTF-8 as it is, with control and direction marks written `\n`, `\x1b`, `\u{202e}`, other bytes as `\xff`.
 */
export function shown(bytes: Uint8Array | string): string {
  if (typeof bytes !== "string") {
    const decoded = utf8(bytes);
    if (decoded === undefined) return showBroken(bytes);
    bytes = decoded;
  }
  return /[^ -~]/.test(bytes) ? bytes.replace(UNSHOWABLE, escapeCharacter) : bytes;
}

/** A text whose first `length` characters are those of `shown`. */
export function showBeginning(bytes: Uint8Array, length: number): string {
  const ascii = readShortAscii(bytes, Math.min(length, bytes.length));
  if (ascii !== undefined) return shown(ascii);
  // A character has at most four bytes, and a control character is shown as at least two.
  let end = 0;
  for (let left = length; left > 0 && end < 4 * length;)
    if (!isContinuation(bytes[++end])) left -= (bytes[end - 1] as number) < 0x20 ? 2 : 1;
  return shown(bytes.subarray(0, end));
}

function escapeCharacter(character: string): string {
  const code = character.codePointAt(0) ?? 0;
  if (code === 0x0a) return "\\n";
  if (code === 0x0d) return "\\r";
  if (code === 0x09) return "\\t";
  return code < 0x100 ? `\\x${code.toString(16).padStart(2, "0")}` : `\\u{${code.toString(16)}}`;
}

/** How each byte is shown that is not part of a longer character. */
const SHOWN_BYTES = Array.from({ length: 256 }, (_, byte) =>
  byte < 0x20 || byte > 0x7e ? escapeCharacter(String.fromCharCode(byte)) : String.fromCharCode(byte),
);

/** Shows valid UTF-8 sequences as text and each other byte as `\xNN`. */
function showBroken(bytes: Uint8Array): string {
  let out = "";
  let at = 0;
  while (at < bytes.length) {
    const length = sequenceLength(bytes, at);
    const piece = length > 1 && isContinuation(bytes[at + 1]) ? utf8(bytes.subarray(at, at + length)) : undefined;
    if (piece === undefined) {
      out += SHOWN_BYTES[bytes[at] as number];
      at++;
    } else {
      out += piece.replace(UNSHOWABLE, escapeCharacter);
      at += length;
    }
  }
  return out;
}

function sequenceLength(bytes: Uint8Array, at: number): number {
  const first = bytes[at] ?? 0;
  const length = first < 0x80 ? 1 : first >= 0xf0 ? 4 : first >= 0xe0 ? 3 : first >= 0xc0 ? 2 : 0;
  return at + length <= bytes.length ? length : 0;
}

/** Shortens a text to at most `max` code points, the last of which is then an ellipsis. */
export function clip(text: string, max: number): string {
  if (text.length <= max) return text;
  let end = 0;
  let cut = 0;
  for (let points = 0; end < text.length; points++) {
    if (points === max) return `${text.slice(0, cut)}…`;
    if (points === max - 1) cut = end;
    end += (text.codePointAt(end) ?? 0) > 0xffff ? 2 : 1;
  }
  return text;
}

/**
 * Whether a text editor cannot show the content: it has a NUL or invalid UTF-8 (a truncated last character is allowed).
 */
export function looksBinary(bytes: Uint8Array): boolean {
  const head = bytes.subarray(0, 8192);
  if (head.includes(0)) return true;
  for (let cut = 0; cut < 4; cut++) {
    if (utf8(head.subarray(0, head.length - cut)) !== undefined) return false;
    if (head.length === bytes.length && cut === 0 && head.length < 8192) return true;
  }
  return true;
}

/** Bytes as `hexdump -C` writes them: offset, sixteen bytes, and what of them is printable ASCII. */
export function hexdump(bytes: Uint8Array, offset = 0): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += 16) {
    const row = bytes.subarray(at, at + 16);
    const pairs = Array.from(row, (byte) => byte.toString(16).padStart(2, "0"));
    const left = pairs.slice(0, 8).join(" ").padEnd(23);
    const right = pairs.slice(8).join(" ").padEnd(23);
    const plain = Array.from(row, (byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : ".")).join("");
    lines.push(`${(offset + at).toString(16).padStart(8, "0")}  ${left}  ${right}  |${plain}|`);
  }
  return lines.length ? `${lines.join("\n")}\n` : "";
}

/** Decodes bytes in an encoding of the Encoding Standard, with the same result in every supported version of Node. */
export function decodeBytes(
  bytes: Uint8Array,
  encoding: string,
  options?: { readonly fatal?: boolean; readonly ignoreBOM?: boolean },
): string {
  const decoder = new TextDecoder(encoding, options);
  // Without `stream`, Node 22.15 decodes Windows-1252 as Latin-1, which has no € or curly quotes.
  return decoder.decode(bytes, { stream: true }) + decoder.decode();
}

/**
 * Whether a text editor would save the same bytes that it has loaded: UTF-8 with one kind of line ending. A lone CR, or
 * both kinds of line endings, would be changed when it is saved.
 */
export function survivesEditing(bytes: Uint8Array): boolean {
  const decoded = utf8(bytes);
  if (decoded === undefined || decoded.includes("\0")) return false;
  if (!decoded.includes("\r")) return !/[\u2028\u2029]/.test(decoded);
  return !/\r(?!\n)|(?<!\r)\n|[\u2028\u2029]/.test(decoded);
}

/** Whether a byte continues a UTF-8 character. */
export const isContinuation = (byte: number | undefined): boolean => byte !== undefined && (byte & 0xc0) === 0x80;

/** Copies a text that may be a slice, so that it does not keep its whole source in memory. V8 slices none this short. */
export const detach = (text: string): string => (text.length < 13 ? text : ` ${text}`.slice(1));
