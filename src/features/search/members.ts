import { type Decoded, Tagged } from "../../core/values/decoded";
import { openWrappers, readPairs } from "./wrappers";

/**
 * The content of each item of a collection's document: the member of a sorted set without its score, and the fields
 * of a stream entry without its ID.
 */
export const listItems = (document: Decoded): readonly Decoded[] =>
  (Array.isArray(document) ? document : []).map((item) =>
    item instanceof Map ? (item.get("member") ?? item.get("fields") ?? item) : item,
  );

/** Like `listItems`, but only the items that have a score or an ID beside their content. */
export const listWrappedItems = (document: Decoded): readonly Decoded[] =>
  (Array.isArray(document) ? document : []).flatMap((item) =>
    item instanceof Map ? [item.get("member") ?? item.get("fields") ?? null] : [],
  );

/** The names that the document of a collection adds to what is stored. */
const LAYOUT_NAMES = ["member", "score", "id", "fields", "value", "json"];

/** Whether a text occurs in the document of a collection even if no entry has it. */
export const isInLayout = (wanted: string): boolean =>
  wanted !== "" && LAYOUT_NAMES.some((name) => name.includes(wanted.toLowerCase()));

/** The document of a collection without the names that it adds. */
export function withoutLayout(document: Decoded): Decoded {
  if (document instanceof Map) return new Map([...document].map(([name, value]) => [name, withoutTag(value)]));
  if (!Array.isArray(document)) return document;
  return document.map((item) =>
    item instanceof Map
      ? [...item].map(([name, part]) => (name === "fields" ? withoutLayout(part) : withoutTag(part)))
      : withoutTag(item),
  );
}

export const withoutTag = (value: Decoded): Decoded => (value instanceof Tagged ? value.value : value);

/** What `value` stands for in a collection: its members, or the values of its fields. */
export function listMembers(document: Decoded): readonly Decoded[] {
  if (document instanceof Map) return [...document.values()];
  return (Array.isArray(document) ? document : []).flatMap((item): readonly Decoded[] => {
    if (!(item instanceof Map)) return [item];
    const fields = item.get("fields");
    // Fields with binary or repeated names are a list of `{ field, value }`.
    return fields === undefined ? [item.get("member") ?? item.get("value") ?? item] : listMembers(fields);
  });
}

/** The items of a list of any format; undefined for other values. */
export function readList(value: Decoded): readonly Decoded[] | undefined {
  if (typeof value !== "object") return undefined;
  const inner = openWrappers(value);
  return readPhpList(inner) ?? (Array.isArray(inner) ? inner : undefined);
}

/**
 * The values of a map whose keys are integers, which is how PHP stores a list. `array_filter` and `array_unique` leave
 * holes among them.
 */
export function readPhpList(value: Decoded): readonly Decoded[] | undefined {
  const map = readIndexed(value);
  return map && [...map.values()];
}

/** A map whose keys are all integers. A generated document has it as pairs. */
export function readIndexed(value: Decoded): ReadonlyMap<Decoded, Decoded> | undefined {
  const map = Array.isArray(value) ? readPairs(value) : value;
  if (!(map instanceof Map) || map.size === 0) return undefined;
  for (const key of map.keys()) if (!Number.isInteger(key)) return undefined;
  return map;
}
