// Finds the items of a path with lists, one level of lists after the other.

import type { ListItems } from "../../column-scan";
import { hasFewItems, type ListRoute, type TypeTree } from "../../list-paths";
import { getPlainLayout, listPlainFields } from "../../schemas/avro-layout";
import { buildVector, type Records } from "./vectors";
import { NOWHERE, type Step, Walker } from "./walker";

/** The other branch of a union with null, and otherwise the step itself. */
export function skipNull(step: Step): Step {
  if (getPlainLayout(step.read)?.kind !== "union") return step;
  const [only, other] = step.inner.filter(({ read }) => getPlainLayout(read)?.meaning?.kind !== "null");
  return only && !other ? only : step;
}

export const isList = ({ read }: Step): boolean => getPlainLayout(read)?.kind === "array";

export const STEP_TREE: TypeTree<Step> = {
  findItem: (step) => (isList(step) ? skipNull(step.inner[0] as Step) : undefined),
  listMembers: ({ read, inner }) =>
    listPlainFields(read)?.map(({ name }, index) => ({ name, type: skipNull(inner[index] as Step) })),
  isScalar: ({ read, inner }) => inner.length === 0 && getPlainLayout(read)?.kind !== "record",
};

/** The first list of the route must have `starts`. Undefined if there are too many items. */
export function findItems({ types, endsAtList }: ListRoute<Step>, records: Records): ListItems | undefined {
  const { bytes, count, arrays, items: weight } = records;
  const walker = new Walker(bytes, false);
  const lists = types.filter(isList);
  const [parent, leaf] = types.slice(-2) as [Step, Step];
  let starts = ((lists[0] as Step).starts as Int32Array).subarray(0, count);
  let parents: Int32Array | undefined;
  let offsets: Int32Array | undefined;
  for (const [level, list] of lists.entries()) {
    const next = lists[level + 1];
    const wanted = next ? [next] : endsAtList ? [leaf] : [leaf, parent];
    for (const step of wanted) step.starts = arrays.int32(Math.floor(weight / list.weight)).fill(NOWHERE);
    const inner = walker.walkLists(list, starts, arrays.int32(starts.length + 1));
    [starts, parents] = wanted.map((step) => step.starts?.subarray(0, inner.at(-1))) as [Int32Array, Int32Array?];
    // The next batch must not note them by row.
    for (const step of wanted) step.starts = undefined;
    offsets = offsets?.map((offset) => inner[offset] as number) ?? inner;
    if (!hasFewItems(offsets)) return undefined;
  }
  if (!offsets) return undefined;
  if (parents?.includes(NOWHERE)) starts = dropOrphans(starts, parents, offsets);
  return { ...buildVector({ ...leaf, starts }, { ...records, count: starts.length }), offsets, endsAtList };
}

/** Removes the items whose record is null, in place. */
function dropOrphans(starts: Int32Array, parents: Int32Array, offsets: Int32Array): Int32Array {
  let count = 0;
  for (let row = 1, item = 0; row < offsets.length; row++) {
    for (; item < (offsets[row] as number); item++)
      if (parents[item] !== NOWHERE) starts[count++] = starts[item] as number;
    offsets[row] = count;
  }
  return starts.subarray(0, count);
}
