// Most collections hold only text and JSON. One look at a whole response tells so, and spares each element the decoder.

import { isUtf8 } from "node:buffer";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { SearchFilter, SearchLiteral } from "../../../core/contract/search";
import type { Decoded } from "../../../core/values/decoded";
import { isDamage } from "../../../decoders/budget";
import { classifyText, IN_CACHE, isPlain } from "../../../decoders/classify";
import { hasPackedFields } from "../../../decoders/frameworks/packed-fields";
import { parseJson } from "../../../decoders/values/json";
import { keyValue } from "../../kit/names/name-address";
import { ReplyReader } from "../values/encoding";
import { fromLatin1 } from "../values/entries";

const NO_CONTROLS = /^[\t\n\r -~\x80-\xff]*$/;
/** The names that a document has for what it does not show. A search takes them for gaps. */
const MARKED = /(?:"base64|"\$omitted|"clipped|decoded\))"/;
/** What a document has beside the stored bytes. */
const LAYOUT = Buffer.from("member score id fields value $json");

/** Whether each element of an encoded array is text that is shown as it is, or as the JSON that it holds. */
export function hasOnlyPlainElements(key: Uint8Array, value: Buffer, decoder: ValueDecoder): boolean {
  const text = value.toString("latin1");
  if (!NO_CONTROLS.test(text) || MARKED.test(text) || !isUtf8(value)) return false;
  if (!new ReplyReader(value).everyString(isPlainRange)) return false;
  const source = keyValue(key);
  return !decoder.hasRule(source) && !hasPackedFields(source);
}

const isPlainRange = (bytes: Uint8Array, start: number, end: number): boolean =>
  isPlain(classifyText(bytes, start, end, IN_CACHE));

/** Whether a plain element is JSON, unless that turns out to be invalid. Otherwise it is text. */
export const isJsonElement = (element: string): boolean => element[0] === "{" || element[0] === "[";

/** The literal of a searched text, if a plain collection can match only where its stored bytes have it. */
export function findTextLiteral({ text, literal }: SearchFilter): SearchLiteral | undefined {
  // A backslash may be meant as the escape with which a document shows a line break.
  if (!text || !literal || text.includes("\\")) return undefined;
  const isOfText = literal.parts.includes("key") && literal.parts.includes("value");
  return isOfText && literal.next(LAYOUT, 0) < 0 ? literal : undefined;
}

const UNICODE_ESCAPE = Buffer.from("\\u");

export const lacksLiteral = (value: Buffer, literal: SearchLiteral | undefined): boolean =>
  literal !== undefined && literal.next(value, 0) < 0 && !value.includes(UNICODE_ESCAPE);

const NOT_ASCII = /[\x80-\xff]/;

export const isAscii = (element: string): boolean => !NOT_ASCII.test(element);

/** The text of a plain element. */
export const toText = (element: string): string => (isAscii(element) ? element : fromLatin1(element).toString());

/** What the decoder makes of a plain element. Undefined if that needs the decoder, which reports exceeded limits. */
export function decodePlain(element: string): Decoded | undefined {
  const text = toText(element);
  if (text[0] === "\ufeff") return undefined;
  if (!isJsonElement(text)) return text;
  try {
    return parseJson(text);
  } catch (error) {
    return isDamage(error) ? text : undefined;
  }
}
