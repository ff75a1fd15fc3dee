// Presents a leaf in lists as the items of each row.

import { type ItemVector, type LeafVector, NULL_SLOT } from "../../column-scan";
import { buildListLeaf, collectItems, hasFewItems, type ListRoute, type TypeTree } from "../../list-paths";
import type { ListRows } from "./list-pages";
import type { Field } from "./schema";

/** A field that repeats is a list, and a copy of it that does not is its item. */
export const FIELD_TREE: TypeTree<Field> = {
  findItem(field) {
    const repeated = field.repeated ? field : field.shape === "list" ? field.fields[0] : undefined;
    return repeated && (repeated.bare ? repeated.fields[0] : { ...repeated, repeated: false });
  },
  listMembers: ({ shape, repeated, fields }) =>
    shape === "struct" && !repeated ? fields.map((type) => ({ name: type.name, type })) : undefined,
  isScalar: ({ shape, repeated }) => shape === "value" && !repeated,
};

/** Undefined if a row continues in another page, or has too many items. */
export function buildListVector(
  { types, endsAtList }: ListRoute<Field>,
  { rows, from }: { readonly rows: ListRows; readonly from: number },
  count: number,
): LeafVector | undefined {
  const [entries, continued] = rows.listItems(from, from + count);
  if (!entries || continued || !hasFewItems(entries.offsets)) return undefined;
  const { values, offsets, levels } = entries;
  const [list, leaf] = types.slice(-2) as [Field, Field];
  const itemLevel = leaf.definition - (/^(?:REQUIRED|REPEATED)$/.test(leaf.element.repetition_type ?? "") ? 0 : 1);
  const items = { values, ...(levels ? dropPlaceholders(entries, levels, itemLevel) : entries), endsAtList };
  if (!endsAtList) return buildListLeaf(items);
  if (!levels) return { values: collectItems(items), items };
  const parent = list.definition - (list.element.repetition_type === "REQUIRED" ? 0 : 1);
  const slots = new Int32Array(count);
  for (let at = 0; at < count; at++)
    slots[at] = (levels[offsets[at] as number] as number) < itemLevel - 1 ? NULL_SLOT : at;
  const isAbsent = (at: number) => (levels[offsets[at] as number] as number) < parent;
  return { values: collectItems(items), slots, items, isAbsent: parent > 0 ? isAbsent : undefined };
}

/** An empty list, and a null above the leaf, have an entry that is no item. */
function dropPlaceholders(entries: Required<Pick<ItemVector, "slots" | "offsets">>, levels: Int32Array, min: number) {
  const slots = new Int32Array(levels.length);
  const offsets = new Int32Array(entries.offsets.length);
  let count = 0;
  for (let row = 1, entry = 0; row < offsets.length; row++) {
    for (const end = entries.offsets[row] as number; entry < end; entry++) {
      slots[count] = entries.slots[entry] as number;
      count += +((levels[entry] as number) >= min);
    }
    offsets[row] = count;
  }
  return { slots: slots.subarray(0, count), offsets };
}
