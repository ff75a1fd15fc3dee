import { decodeBytes, utf8 } from "../../core/bytes";
import type { MatchResult, Undecided } from "../../core/contract/search";
import { count, text } from "../../core/text";
import { type Decoded, Tagged } from "../../core/values/decoded";
import { lineWithoutPairNames } from "../../core/values/decoded-json";
import type { TextForms } from "./forms/text-forms";
import { type FindWords, looseText, writtenValue } from "./words";

/** @limit Views | A decoded value that is searched | {count} characters */
const MAX_LENGTH = 8_000_000;
const OMITTED: Undecided = {
  why: text("A decoded value is incomplete, nested too deeply, or longer than {0} characters.", count(MAX_LENGTH)),
};

/** Searches a decoded value as it is shown, the parts that stayed bytes as bytes, and both for other forms. */
export function findInValue(value: Decoded, find: FindWords, forms: TextForms): MatchResult {
  const line = writtenValue(value, MAX_LENGTH);
  // Every list of PHP is shown as pairs, whose names are not stored.
  const mayMatchLayout = typeof value === "object" && line.includes('[{"key":') && find("key value") !== undefined;
  const found = find(mayMatchLayout ? lineWithoutPairNames(value, MAX_LENGTH) : line);
  if (found !== undefined || typeof value !== "object") return found ?? forms.inText(line);
  if (value instanceof Uint8Array) return findInLegacyText(value, find) ?? forms.inBytes(value) ?? forms.inText(line);
  if (line.includes('{"base64":')) {
    for (const bytes of listParts(value)) {
      if (!(bytes instanceof Uint8Array)) continue;
      const inBytes = find(looseText(bytes)) ?? forms.inBytes(bytes);
      if (inBytes !== undefined) return inBytes;
    }
  }
  return forms.inText(line) ?? (/"\$omitted":(?! "contains itself")/.test(line) ? OMITTED : undefined);
}

/** Like `findInValue`, for `contains`. A null is shown as a word, but contains nothing. */
export const findInField = (value: Decoded, find: FindWords, forms: TextForms): MatchResult =>
  value === null ? undefined : findInValue(value, find, forms);

/** Bytes without control characters may be text from a program that does not write UTF-8. */
function findInLegacyText(bytes: Uint8Array, find: FindWords): string | undefined {
  if (utf8(bytes) !== undefined || bytes.some((byte) => byte < 0x09 || (byte > 0x0d && byte < 0x20))) return undefined;
  return find(decodeBytes(bytes, "gb18030")) ?? find(decodeBytes(bytes, "windows-1252"));
}

/** A value, and all keys and values within it. */
export function listParts(top: Decoded): ReadonlySet<Decoded> {
  // A set, because values can share parts and contain themselves.
  const parts = new Set([top]);
  for (const part of parts) {
    if (part instanceof Tagged) parts.add(part.value);
    else if (part instanceof Map) for (const [key, value] of part) parts.add(key).add(value);
    else if (Array.isArray(part)) for (const item of part) parts.add(item);
  }
  return parts;
}
