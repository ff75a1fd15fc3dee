import { utf8 } from "../core/bytes";
import { isJsonText } from "../core/json/json-layout";
import { count, type Text, text } from "../core/text";
import { isDamage } from "./budget";
import { parseJson } from "./values/json";

/** The number of bytes from which the beginning of a text is judged. */
const HEAD_BYTES = 1024;

/**
 * An object with its first name, alone or in arrays. Single quotes count, since printing a Python dict instead of
 * serializing it is a common mistake. The colon rules out `{user}:1` and PostgreSQL's `{"a","b"}`.
 */
const OBJECT_START = /^[\s[]*\{\s*(?:"[^"\n]*(?:"\s*(?::|$)|$)|'[^'\n]*'\s*:)/;
const STRING_ARRAY_START = /^\s*\[[\s[]*"[^"\n]*"\s*,/;
/**
 * The start of an array of scalars. Intervals and log lines may begin like this too, so such a text must also end like
 * an array.
 */
const SCALAR_ARRAY_START = /^\s*\[[\s[]*(?:-?\d[\d.eE+-]*|true|false|null)\s*,/;
/** What is left over from a careless concatenation. Other text after a value is the next line or a log message. */
const STRAY_PUNCTUATION = /^[\s\]},]+$/;

/**
 * Says where a text that begins like a JSON object or array stops being valid, counting characters from 1. Undefined
 * for valid JSON, JSON Lines, other text and binary data.
 * @param bytes A whole value: the beginning of a valid one cannot be told from a value that its writer cut off.
 */
export function findJsonError(bytes: Uint8Array): Text | undefined {
  const head = Buffer.from(bytes.subarray(0, HEAD_BYTES)).toString();
  const isCertain = OBJECT_START.test(head) || STRING_ARRAY_START.test(head);
  const content = isCertain || SCALAR_ARRAY_START.test(head) ? utf8(bytes) : undefined;
  if (content === undefined || !(isCertain || content.trimEnd().endsWith("]"))) return undefined;
  const offset = findInvalidByte(content);
  if (offset === undefined) return undefined;
  const valid = Buffer.from(content).toString("utf8", 0, offset);
  if (isJsonText(valid.trimStart()) && !STRAY_PUNCTUATION.test(content.slice(valid.length))) return undefined;
  const characters = valid.length - (valid.match(/[\ud800-\udbff]/g)?.length ?? 0);
  return valid.length < content.length
    ? text("Not valid JSON at character {0}", count(characters + 1))
    : text("Not valid JSON: it ends early, after character {0}", count(characters));
}

/** The offset of the first error. It is undefined if the JSON is valid, or exceeds a decoding limit before that error. */
function findInvalidByte(json: string): number | undefined {
  try {
    parseJson(json);
    return undefined;
  } catch (error) {
    return isDamage(error) ? error.at : undefined;
  }
}
