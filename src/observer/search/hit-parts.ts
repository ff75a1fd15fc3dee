import { shown } from "../../core/bytes";
import type { SearchedItem, SearchHit } from "../../core/contract/search";
import type { Decoded } from "../../core/decoded";

/** The decoded content of a hit. It is cached, so that rows, details and exports decode it once. */
export interface HitParts {
  readonly key: Decoded;
  readonly value: Decoded;
  readonly headers: readonly (readonly [name: string, value: Decoded])[];
}

const parts = new WeakMap<SearchedItem, HitParts>();

/** Undefined until `readParts` has resolved for the hit. */
export const getParts = ({ item }: SearchHit): HitParts | undefined => parts.get(item);

export async function readParts(item: SearchedItem): Promise<HitParts> {
  const known = parts.get(item);
  if (known) return known;
  const headers = item.headers.map(async ({ key }, at) => [shown(key), await item.decodedHeader(at)] as const);
  const read = {
    key: await item.decoded("key"),
    value: await item.decoded("value"),
    headers: await Promise.all(headers),
  };
  parts.set(item, read);
  return read;
}
