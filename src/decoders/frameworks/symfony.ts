// What Symfony's Cache and Messenger put around the values of a program.
import type { Decoding } from "../../core/contract/decoding";
import { DECODED_MEMBER, type Decoded, Tagged } from "../../core/values/decoded";
import type { DecodePart } from "./packed-fields";

type Content = Pick<Decoding, "format" | "value">;

/** Since 6.1, the name of the class that has an entry's expiry. It is the single byte a9. */
const ENTRY_CLASS = "©";

/** Until 6.0, the only key of an array: a mark, eight bytes of times, and a mark. */
const isExpiryKey = (key: Decoded | undefined): boolean =>
  key instanceof Uint8Array && key.length === 10 && key[0] === 0x9d && key[9] === 0x5f;

/** A cache entry without the expiry that `$cache->get()` has stored in the key before its value. */
export function withoutExpiry(content: Content): Content {
  const { format, value } = content;
  const isObject = value instanceof Tagged && value.tag === ENTRY_CLASS;
  const entries = isObject ? value.value : value;
  if (!(entries instanceof Map) || !["php", "igbinary"].includes(format.at(-1) ?? "")) return content;
  const [first] = entries;
  if (!first || !(isObject || (entries.size === 1 && isExpiryKey(first[0])))) return content;
  return { ...content, format: format.toSpliced(-1, 0, "symfony"), value: first[1] };
}

/** Undoes PHP's `addslashes`. */
const stripSlashes = (escaped: string): string => escaped.replace(/\\(.)/gs, (_, sign) => (sign === "0" ? "\0" : sign));

/**
 * A message of Messenger's Redis transport with its decoded body; undefined for any other value. It is JSON in a PHP
 * string. Its body is a serialized envelope with slashes, that in Base64 if it is no UTF-8, or the JSON of the message.
 */
export async function addMessengerBody({ format, value }: Content, decode: DecodePart): Promise<Decoded | undefined> {
  if (format.at(-1) !== "php" || typeof value !== "string" || !value.startsWith('{"body":"')) return undefined;
  const { value: message } = await decode(Buffer.from(value));
  const packed = message instanceof Map && message.has("headers") ? message.get("body") : undefined;
  if (!(message instanceof Map) || typeof packed !== "string" || message.has(DECODED_MEMBER)) return undefined;
  const stored = Buffer.from(packed, packed.endsWith("}") ? "utf8" : "base64").toString("latin1");
  const body = await decode(Buffer.from(stored.startsWith("O:") ? stripSlashes(stored) : stored, "latin1"));
  if (body.problems?.length || !["php", "json"].includes(body.format.at(-1) ?? "")) return undefined;
  return new Map<Decoded, Decoded>(message).set(DECODED_MEMBER, new Map([["body", body.value]]));
}
