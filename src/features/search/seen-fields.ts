import { ENTRY_FACTS, KEY_DELIMITER, KEY_FACTS, type SearchedItem } from "../../core/contract/search";
import { isTextRow } from "../../core/values/number-format";
import { openContent, type ValueVisitor, walkValue } from "../fields/walk";
import { looseText } from "./words";

/** Limits of the suggestions: names that are offered, and levels and list items that are inspected. */
const MAX_NAMES = 300;
const MAX_NAMES_IN_PATH = 4;
const MAX_DEPTH = 9;
const MAX_ITEMS = 3;

interface Position {
  readonly path: string;
  /** The number of members that it has passed. */
  readonly names: number;
}

/** The paths of the fields in records, as conditions write them: `value.items.sku`, `headers.trace-id`. */
export async function seenFields(items: readonly SearchedItem[]): Promise<readonly string[]> {
  const names = new Set<string>(["key"]);
  let isPadded = false;
  const visitor: ValueVisitor<Position> = {
    open: openContent,
    visit: ({ names: own }, _type, _value, depth) => own < MAX_NAMES_IN_PATH && depth < MAX_DEPTH,
    enterItem: (position, index) => (index < MAX_ITEMS ? position : undefined),
    enterMember(parent, name) {
      if (typeof name !== "string" || names.size >= MAX_NAMES) return undefined;
      const path = `${parent.path}.${isPadded ? name.trim() : name}`;
      names.add(path);
      return { path, names: parent.names + 1 };
    },
  };
  for (const item of items) {
    isPadded = isTextRow(item.shape);
    for (const fact of ENTRY_FACTS) if (item.isEntry && item.facts.has(fact)) names.add(fact);
    for (const fact of KEY_FACTS) if (item.facts.has(fact === "key.prefix" ? KEY_DELIMITER : fact)) names.add(fact);
    for (const role of ["key", "value"] as const)
      if (item[role]) walkValue(await item.decoded(role), { path: role, names: 0 }, visitor);
    for (const { key } of item.headers.slice(0, MAX_NAMES)) names.add(`headers.${looseText(key)}`);
  }
  return [...names];
}
