import { JsonWriter } from "../../core/json/json-writer";
import { Decimal, type Decoded } from "../../core/values/decoded";

/**
 * Formats a result as one line of JSON, in the form of the views' documents: a `bigint` keeps every digit, bytes are
 * `{"base64":…}`, and NaN and the infinities are strings. `JSON.stringify` would throw, or lose those.
 */
export const exactJson = (result: unknown): string => new JsonWriter().write(result).take().toString();

/**
 * Converts a result to a `Decoded`. As in `JSON.stringify`, undefined is left out of an object, and is null in a list.
 */
export function toDecoded(value: unknown): Decoded {
  if (value === undefined || value === null) return null;
  if (Array.isArray(value)) return value.map(toDecoded);
  if (typeof value !== "object" || value instanceof Uint8Array || value instanceof Decimal) return value as Decoded;
  const members = Object.entries(value).filter(([, member]) => member !== undefined);
  return new Map(members.map(([name, member]) => [name, toDecoded(member)]));
}
