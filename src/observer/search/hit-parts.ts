import { shown } from "../../core/bytes";
import type { SearchedItem, SearchHit } from "../../core/contract/search";
import type { Text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { findJsonError } from "../../decoders/json-error";

/** The decoded content of a hit. It is cached, so that rows, details and exports decode it once. */
export interface HitParts {
  readonly key: Decoded;
  readonly value: Decoded;
  readonly headers: readonly (readonly [name: string, value: Decoded])[];
  /** The syntax error, if the value is text that begins like JSON but is not valid. */
  readonly jsonError?: Text;
}

const parts = new WeakMap<SearchedItem, HitParts>();

/** Returns the cached content of a hit, or undefined until `readParts` has resolved for it. */
export const getParts = ({ item }: SearchHit): HitParts | undefined => parts.get(item);

export async function readParts(item: SearchedItem): Promise<HitParts> {
  const known = parts.get(item);
  if (known) return known;
  const headers = item.headers.map(async ({ key }, at) => [shown(key), await item.decodedHeader(at)] as const);
  const key = await item.decoded("key");
  const value = await item.decoded("value");
  // The format is "text" only if a rule says so.
  const mayBeJson = typeof value === "string" && !item.isPart && item.format !== "text";
  const jsonError = mayBeJson ? findJsonError(Buffer.from(value)) : undefined;
  const read = { key, value, headers: await Promise.all(headers), jsonError };
  parts.set(item, read);
  return read;
}
