import type { Decoded } from "../core/values/decoded";
import { type ItemVector, type LeafVector, NULL_SLOT, readCell } from "./column-scan";
import { findMember } from "./struct-paths";

/** Later slots are hardly those of a dictionary, so they are not remembered. */
const MAX_DICTIONARY_KEYS = 1_000;

/** The keys and the scalar values of a column of maps, in the rows of one batch. */
export interface MapEntries {
  readonly keys: ItemVector;
  readonly items: ItemVector;
}

/** A key of a batch, by which its rows find duplicates. */
interface MapKey {
  readonly isWanted: boolean;
  lastRow: number;
}

/** The paths that name a key, as leaves. A path is left out where only the whole maps tell what it means. */
export function findMapLeaves(entries: MapEntries, paths: readonly string[]): ReadonlyMap<string, LeafVector> {
  return new Map(
    paths.flatMap((path) => {
      const leaf = path === "" ? undefined : lookUp(entries, path);
      return leaf ? [[path, leaf] as const] : [];
    }),
  );
}

function lookUp({ keys, items }: MapEntries, path: string): LeafVector | undefined {
  const { offsets } = keys;
  // Only a damaged file has more keys than values.
  if (!offsets?.every((offset, row) => offset === items.offsets?.[row])) return undefined;
  const findKey = compileKeys(keys, path);
  const slots = new Int32Array(offsets.length - 1).fill(NULL_SLOT);
  const isPresent = new Uint8Array(slots.length);
  for (let row = 0; row < slots.length; row++)
    for (let entry = offsets[row] as number; entry < (offsets[row + 1] as number); entry++) {
      const key = findKey(entry);
      // A map with a repeated key is shown as a list of its entries.
      if (!key || key.lastRow === row) return undefined;
      key.lastRow = row;
      if (!key.isWanted) continue;
      slots[row] = items.slots?.[entry] ?? entry;
      isPresent[row] = 1;
    }
  return { values: items.values, slots, isAbsent: (at) => isPresent[at] === 0 };
}

/** Gives the same object for equal keys, and undefined for a key that changes the meaning of the path. */
function compileKeys(keys: ItemVector, path: string): (entry: number) => MapKey | undefined {
  // In Parquet, an empty map has one entry without a key.
  const byName = new Map<Decoded | undefined, MapKey | undefined>([[null, { isWanted: false, lastRow: -1 }]]);
  const bySlot: (MapKey | undefined)[] = [];
  const identify = (name: Decoded | undefined): MapKey | undefined => {
    if (typeof name !== "string" || byName.has(name)) return byName.get(name);
    const found = findMember([{ name }], path);
    if (found === "absent" || found?.rest === "") byName.set(name, { isWanted: found !== "absent", lastRow: -1 });
    return byName.get(name);
  };
  return (entry) => {
    const index = (keys.slots?.[entry] ?? entry) - NULL_SLOT;
    if (index > MAX_DICTIONARY_KEYS) return identify(readCell(keys, entry));
    bySlot[index] ??= identify(readCell(keys, entry));
    return bySlot[index];
  };
}
