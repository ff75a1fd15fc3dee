import type { SearchedItem, SearchFilter } from "../../core/contract/search";
import { text } from "../../core/text";
import type { Field } from "./fields";
import { isDatabaseItem } from "./readable-fields";
import { joinHints } from "./remarks";

/** The number of items whose fields are looked at. */
const SAMPLES = 20;

const listWholeParts = (fields: readonly Field[]): readonly string[] =>
  fields.flatMap(({ isWhole, part }) => (isWhole && part) || []);

/**
 * Wraps a filter so that it notices a column named `key` or `value`. In a query, these names mean something else.
 * @param counted the fields of a count, which has matches even if it groups by the wrong thing
 */
export function trackShadowedFields(
  filter: SearchFilter,
  tested: readonly Field[],
  counted: readonly Field[] = [],
): SearchFilter {
  const names = listWholeParts([...counted, ...tested]);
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
        shadowed && (!hasHits || listWholeParts(counted).includes(shadowed))
          ? text("For the field named “{0}”, write “{1}”.", shadowed, `value.${shadowed}`)
          : undefined,
        filter.explainAbsentFields?.(hasHits),
      ]),
  };
}
