// Paths of a scan that lead through lists, such as `.sku` in a list of structs, or that end at a list of scalars.

import type { Decoded } from "../core/values/decoded";
import { type LeafVector, type ListItems, NULL_SLOT, readCell, type Values } from "./column-scan";
import { ENTRY_NAMES, findMember } from "./struct-paths";

/** A condition gives up on a row after 100,000 values. Within these limits, it never does. */
const [MAX_ROW_ITEMS, MAX_ROUTE_LENGTH] = [5_000, 18];
/** The items of a batch are tested and summed without a pause. */
const MAX_BATCH_ITEMS = 1_000_000;

/** A path that starts with one of these names means the list itself, and not a member of its items. */
export const startsAtList = (path: string): boolean => /^\.(?:\d+|length)(?:\.|$)/.test(path);

/** How the types of a format are nested. */
export interface TypeTree<Type> {
  /** undefined if it is no list */
  findItem(type: Type): Type | undefined;
  /** undefined if it is no struct */
  listMembers(type: Type): readonly { readonly name: string; readonly type: Type }[] | undefined;
  isScalar(type: Type): boolean;
}

export interface ListRoute<Type> {
  /** from the column to the scalar */
  readonly types: readonly Type[];
  /** as in `ListItems` */
  readonly endsAtList: boolean;
}

/** Undefined if the path meets no list, or if only the whole cell tells what it means. */
export function findListRoute<Type>(tree: TypeTree<Type>, column: Type, path: string): ListRoute<Type> | undefined {
  const types = [column];
  for (let type = column, rest = path, isInList = false; types.length < MAX_ROUTE_LENGTH; types.push(type)) {
    const item = tree.findItem(type);
    if (rest === "" && isInList) return tree.isScalar(type) ? { types, endsAtList: false } : undefined;
    if (rest === "") return item && tree.isScalar(item) ? { types: [...types, item], endsAtList: true } : undefined;
    if (item) {
      const names = tree.listMembers(item)?.map(({ name }) => name) ?? [];
      // A list of keys and values may stand for a map.
      if (startsAtList(rest) || ENTRY_NAMES.every((name) => names.includes(name))) return undefined;
      [type, isInList] = [item, true];
      continue;
    }
    const members = tree.listMembers(type);
    const found = members && findMember(members, rest);
    if (typeof found !== "object") return undefined;
    [type, rest] = [found.member.type, found.rest];
  }
  return undefined;
}

/** Whether the rows have few enough items for `Vector.items`. It must hold at each level of nested lists. */
export function hasFewItems(offsets: Int32Array): boolean {
  const total = (offsets.at(-1) as number) - (offsets[0] as number);
  for (let at = 1; total > MAX_ROW_ITEMS && at < offsets.length; at++)
    if ((offsets[at] as number) - (offsets[at - 1] as number) > MAX_ROW_ITEMS) return false;
  return total <= MAX_BATCH_ITEMS;
}

/** The list of each row's items. */
export const collectItems = (items: ListItems): Values => ({
  count: items.offsets.length - 1,
  value(row) {
    const list: Decoded[] = [];
    for (let at = items.offsets[row] as number; at < (items.offsets[row + 1] as number); at++)
      list.push(readCell(items, at) ?? null);
    return list;
  },
});

/** The leaf of a path through lists. A row without items lacks it. */
export function buildListLeaf(items: ListItems): LeafVector {
  const { offsets } = items;
  const slots = new Int32Array(offsets.length - 1);
  for (let at = 0; at < slots.length; at++) slots[at] = offsets[at] === offsets[at + 1] ? NULL_SLOT : at;
  return { values: collectItems(items), slots, items, isAbsent: (at) => slots[at] === NULL_SLOT };
}
