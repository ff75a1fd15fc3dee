import type { SearchFilter } from "../../core/contract/search";
import type { TimeZone } from "../../core/input/time";
import { parseExpression } from "./expression";

/**
 * Wraps a filter so that it hides the items that meet one of the rules, and counts them. Throws a `Failure` if a rule
 * cannot be parsed.
 */
export function hiding(
  filter: SearchFilter,
  rules: readonly string[],
  zone?: TimeZone,
): { readonly filter: SearchFilter; hidden(): number } {
  const conditions = rules.map((rule) => parseExpression(rule, zone));
  let hidden = 0;
  if (!conditions.length) return { filter, hidden: () => 0 };
  return {
    hidden: () => hidden,
    filter: {
      ...filter,
      async matches(item) {
        const found = await filter.matches(item);
        if (found === undefined) return undefined;
        for (const condition of conditions) {
          if (item.isUnread && condition.fields.some(({ part }) => part !== "key")) continue;
          if ((await condition.holds(item)) !== true) continue;
          if (typeof found === "string") hidden++;
          return undefined;
        }
        return found;
      },
    },
  };
}
