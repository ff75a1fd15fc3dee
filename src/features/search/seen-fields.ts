import { ENTRY_FACTS, KEY_DELIMITER, KEY_FACTS, type SearchedItem } from "../../core/contract/search";
import { type Decoded, Tagged } from "../../core/values/decoded";
import { isTextRow } from "../../core/values/number-format";
import { readList } from "./members";
import { looseText } from "./words";

/** Limits of the suggestions: names that are offered, and levels and list items that are inspected. */
const MAX_NAMES = 300;
const MAX_DEPTH = 4;
const MAX_ITEMS = 3;

/** The paths of the fields in records, as conditions write them: `value.items.sku`, `headers.trace-id`. */
export async function seenFields(items: readonly SearchedItem[]): Promise<readonly string[]> {
  const names = new Set<string>(["key"]);
  let isPadded = false;
  const add = (value: Decoded, path: string, depth: number): void => {
    if (names.size >= MAX_NAMES || depth > MAX_DEPTH) return;
    const list = readList(value);
    if (value instanceof Tagged) add(value.value, path, depth);
    else if (list) for (const item of list.slice(0, MAX_ITEMS)) add(item, path, list === value ? depth : depth + 1);
    else if (value instanceof Map) {
      for (const [name, inner] of value) {
        if (typeof name !== "string" || names.size >= MAX_NAMES) continue;
        const below = `${path}.${isPadded ? name.trim() : name}`;
        names.add(below);
        add(inner, below, depth + 1);
      }
    }
  };
  for (const item of items) {
    isPadded = isTextRow(item.shape);
    for (const fact of ENTRY_FACTS) if (item.isEntry && item.facts.has(fact)) names.add(fact);
    for (const fact of KEY_FACTS) if (item.facts.has(fact === "key.prefix" ? KEY_DELIMITER : fact)) names.add(fact);
    for (const role of ["key", "value"] as const) if (item[role]) add(await item.decoded(role), role, 1);
    for (const { key } of item.headers.slice(0, MAX_NAMES)) names.add(`headers.${looseText(key)}`);
  }
  return [...names];
}
