import type { SearchedItem, SearchFilter } from "../../core/contract/search";
import { text } from "../../core/text";
import type { Field } from "./fields";
import { joinHints } from "./remarks";

/** The number of items whose fields are looked at. */
const SAMPLES = 20;

/** Whether an item is a document or a row of a database, whose value was generated from its fields. */
export const isDatabaseItem = (item: SearchedItem): boolean =>
  item.address !== undefined && !item.shape && !item.isEntry && !item.classify?.("value");

/** Wraps a filter so that it notices a column named `key` or `value`. In a condition, these names mean something else. */
export function trackShadowedFields(filter: SearchFilter, fields: readonly Field[]): SearchFilter {
  const names = fields.flatMap(({ isWhole, part }) => (isWhole && part) || []);
  if (!names.length) return filter;
  let samples = 0;
  let shadowed: string | undefined;
  async function inspect(item: SearchedItem) {
    const value = await item.decoded("value");
    shadowed ??= names.find((name) => value instanceof Map && value.has(name));
    return filter.matches(item);
  }
  return {
    ...filter,
    matches: (item) => (samples++ < SAMPLES && isDatabaseItem(item) ? inspect(item) : filter.matches(item)),
    explainAbsentFields: (hasHits) =>
      joinHints([
        shadowed && !hasHits
          ? text("For the field named “{0}”, write “{1}”.", shadowed, `value.${shadowed}`)
          : undefined,
        filter.explainAbsentFields?.(hasHits),
      ]),
  };
}
