import { type Decoded, Pairs } from "../../core/values/decoded";

const toPair = (key: Decoded, value: Decoded): ReadonlyMap<Decoded, Decoded> =>
  new Map([
    ["key", key],
    ["value", value],
  ]);

/** The entries with one more. Once a key comes twice they are a list: a map would keep only one of its values. */
export function withEntry(entries: Map<Decoded, Decoded> | Pairs, key: Decoded, value: Decoded) {
  if (entries instanceof Pairs) entries.push(toPair(key, value));
  else if (!entries.has(key)) entries.set(key, value);
  else {
    const pairs = new Pairs();
    for (const [earlier, its] of entries) pairs.push(toPair(earlier, its));
    pairs.push(toPair(key, value));
    return pairs;
  }
  return entries;
}

export type Entries = ReturnType<typeof withEntry>;
