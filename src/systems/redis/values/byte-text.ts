// Names and values pass through an export and an import as Latin-1: one character for each byte. That keeps all bytes,
// and costs far less than a Buffer for each.

import { isUtf8 } from "node:buffer";
import { showBeginning } from "../../../core/bytes";
import { quoteForEditor } from "../../../core/json/json-escapes";
import { parseLineBytes, toLineBytes, tryParse } from "../../kit/transfer/lines";
import { fromLatin1 } from "./entries";

const UNESCAPED = /^[ !#-[\]-~]*$/;
const NOT_ASCII = /[^ -~\t\r\n]/;
const CONTROL = /[^ -~\t\r\n\x80-\xff]/;
const ESCAPES = /\\\\|(?:\\u[\da-fA-F]{4}){1,2}(?<!\\u[dD][89abAB]..)|\\u[\da-fA-F]{4}/g;
/** Escapes could make a longer text exceed the limit of a line. */
const MAX_TEXT_BYTES = 32 * 1024 * 1024;

export const showName = (name: string): string => showBeginning(fromLatin1(name), 200);

/** JSON for bytes: a string if they are text, and otherwise `{"base64":…}`. */
export function formatBytes(bytes: string): string {
  if (UNESCAPED.test(bytes)) return `"${bytes}"`;
  const isShort = bytes.length <= MAX_TEXT_BYTES;
  if (isShort && !NOT_ASCII.test(bytes)) return JSON.stringify(bytes);
  const buffer = fromLatin1(bytes);
  const decoded = isShort && !CONTROL.test(bytes) && toLineBytes(buffer);
  if (typeof decoded !== "string") return `{"base64":"${buffer.toString("base64")}"}`;
  return quoteForEditor(decoded);
}

/** Reverses `formatBytes` for a value from `parseByteJson`. */
export const parseBytes = (value: unknown): string | undefined =>
  typeof value === "string" ? value : parseLineBytes(value)?.toString("latin1");

/** Parses JSON so that each string holds its UTF-8 bytes. Undefined if it is invalid, or has half a surrogate pair. */
export function parseByteJson(bytes: Buffer): unknown {
  if (!isUtf8(bytes)) return undefined;
  const json = bytes.toString("latin1");
  return tryParse(json.includes("\\u") ? json.replace(ESCAPES, encodeEscapes) : json);
}

function encodeEscapes(escapes: string): string {
  const characters: string = JSON.parse(`"${escapes}"`);
  // JSON allows no raw NUL.
  return characters.isWellFormed() ? JSON.stringify(Buffer.from(characters).toString("latin1")).slice(1, -1) : "\0";
}
