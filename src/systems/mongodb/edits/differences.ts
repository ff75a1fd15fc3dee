import type { Loss, ValuePreview } from "../../../core/contract/edit";
import { knownLoss } from "../../../core/edits/edit-plan";
import { count, plural, text } from "../../../core/text";
import { quantity } from "../../../core/wording/quantity";
import { type BsonValue, countElements, readElements, TYPE } from "../bson/elements";
import { jsonOfValue } from "../bson/json";
import { childPath, nameList, unmatched, valueKey } from "./fields";

interface Leaf extends BsonValue {
  readonly path: string;
}

/** The fields of a document and its nested documents. Keys tell apart repeated names and names with dots. */
function leaves(document: Buffer, parentKey = "", parentPath = "", found = new Map<string, Leaf>()): Map<string, Leaf> {
  const repeats = new Map<string, number>();
  for (const { name, type, bytes } of readElements(document)) {
    const path = childPath(parentPath, name);
    repeats.set(path, (repeats.get(path) ?? 0) + 1);
    const key = `${parentKey}${name}\0${repeats.get(path)}\0`;
    if (type === TYPE.document && countElements(bytes)) leaves(bytes, key, path, found);
    else found.set(key, { path, type, bytes });
  }
  return found;
}

/** What a save destroys and writes. Only changed values are previewed, since a dialog truncates a whole document. */
export function differences(before: Buffer, after: Buffer): { destroys: Loss; writes: readonly ValuePreview[] } {
  const [stored, edited] = [leaves(before), leaves(after)];
  const removed = [...stored].filter(([key]) => !edited.has(key)).map(([, { path }]) => path);
  const overwritten: string[] = [];
  const arrays = { paths: [] as string[], lost: 0, total: 0 };
  const written: string[] = [];
  for (const [key, value] of edited) {
    const old = stored.get(key);
    if (old && valueKey(old) === valueKey(value)) continue;
    written.push(`${value.path}: ${jsonOfValue(value)}`);
    if (old?.type === TYPE.array && value.type === TYPE.array) {
      const items = readElements(old.bytes);
      const lost = unmatched(items, readElements(value.bytes)).length;
      if (!lost) continue;
      arrays.paths.push(old.path);
      arrays.lost += lost;
      arrays.total += items.length;
    } else if (old) overwritten.push(old.path);
  }
  const total = quantity(stored.size, "fields");
  return {
    destroys: knownLoss(
      ...(removed.length ? [text("Deletes {0} of {1}: {2}", count(removed.length), total, nameList(removed))] : []),
      ...(overwritten.length
        ? [text("Overwrites {0} of {1}: {2}", count(overwritten.length), total, nameList(overwritten))]
        : []),
      ...(arrays.lost
        ? [
            plural(
              arrays.total,
              "Deletes or overwrites {1} of 1 array item in: {2}",
              "Deletes or overwrites {1} of {0} array items in: {2}",
              count(arrays.lost),
              nameList(arrays.paths),
            ),
          ]
        : []),
    ),
    writes: written.length ? [{ label: text("New values"), text: written.join(", ") }] : [],
  };
}
