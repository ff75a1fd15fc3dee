import { shown } from "../../core/bytes";
import { Decimal, type Decoded, Tagged } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";

/** The number of characters of context before and after a match. */
export const AROUND = 40;
const PUNCTUATION = /([{}[\]:,])/;
const ESCAPE = /\\(?:u([0-9a-fA-F]{4})|(["\\/bfnrt]))/g;
const ESCAPED: Readonly<Record<string, string>> = { b: "\b", f: "\f", n: "\n", r: "\r", t: "\t" };

/** Finds words in `text`. Returns the match with a few words around it, or undefined. */
export type FindWords = (text: string) => string | undefined;

/** Finds words regardless of JSON's layout and escapes: `"id": 7` is found in `{"id":7}`, and `é` in `"\u00e9"`. */
export function wordsFinder(wanted: string, matchCase: boolean): FindWords {
  const fold = (text: string) => (matchCase ? text : text.toLowerCase());
  const plain = fold(wanted);
  const compacted = PUNCTUATION.test(plain) ? compact(plain) : undefined;
  const find = (text: string, words: string): string | undefined => {
    const folded = fold(text);
    const at = folded.indexOf(words);
    if (at < 0) return undefined;
    return excerpt(text, folded.length === text.length ? at : toOriginalIndex(text, at), words.length);
  };
  const inText = (text: string) =>
    find(text, plain) ?? (compacted === undefined ? undefined : find(compact(text), compacted));
  return (text) => inText(text) ?? (text.includes("\\") ? findUnescaped(text, inText) : undefined);
}

/** Converts an index in the lower case of a text. Only İ changes its length there, to two code units. */
function toOriginalIndex(text: string, lowerIndex: number): number {
  let index = lowerIndex;
  for (let at = text.indexOf("İ"); at >= 0 && at < index; at = text.indexOf("İ", at + 1)) index--;
  return index;
}

/** Searches a text without its escapes. JSON inside a JSON string has two levels of them. */
export function findUnescaped(text: string, find: FindWords): string | undefined {
  const once = unescaped(text);
  return find(once) ?? (/\\[u/]/.test(once) ? find(unescaped(once)) : undefined);
}

/** Removes the spaces around punctuation. A single regular expression would take too long on many spaces. */
function compact(text: string): string {
  const parts = text.split(PUNCTUATION);
  const last = parts.length - 1;
  return parts.map((part, at) => (at === 0 ? part.trimEnd() : at === last ? part.trimStart() : part.trim())).join("");
}

export const unescaped = (text: string): string =>
  text.replace(ESCAPE, (_, code: string | undefined, letter: string) =>
    code === undefined ? (ESCAPED[letter] ?? letter) : String.fromCharCode(Number.parseInt(code, 16)),
  );

export function excerpt(text: string, at = 0, length = 0): string {
  const from = Math.max(0, at - AROUND);
  const to = Math.min(text.length, at + Math.min(length, AROUND * 4) + AROUND);
  const part = text.slice(from, to);
  // The bounds may fall inside a surrogate pair.
  const safe = /[^ -~]/.test(part) ? shown(part.replace(/^\p{Cs}|\p{Cs}$/gu, "").toWellFormed()) : part;
  return `${from > 0 ? "…" : ""}${safe}${to < text.length ? "…" : ""}`;
}

/** Decodes binary data as text, so that the words in it are found, but never the escapes that show its other bytes. */
export const looseText = (bytes: Uint8Array): string =>
  Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString();

/** Formats a value as a user types it: text without quotes, a number with all its digits, anything else as JSON. */
export function writtenValue(value: Decoded, maxLength?: number): string {
  if (typeof value === "string") return value;
  if (typeof value === "number" && value !== 0 && Number.isFinite(value)) return `${value}`;
  if (value instanceof Uint8Array) return looseText(value);
  if (value instanceof Decimal) return value.digits;
  // An ObjectId or a decimal is looked for by what it holds.
  if (value instanceof Tagged && typeof value.value === "string") return value.value;
  return decodedLine(value, maxLength);
}
