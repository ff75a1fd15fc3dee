import type { SearchQuery } from "../../core/contract/search";
import { type Text, text } from "../../core/text";

/** Says that wildcards in a condition were taken literally, and what to type instead. It is for a result without matches. */
export function explainWildcards({ text: wanted, key, where = [] }: SearchQuery): Text | undefined {
  const conditions = [
    { field: undefined, typed: wanted },
    { field: "key", typed: key },
    ...where.map((one) => ({ field: one.field, typed: "equals" in one ? one.equals : one.contains })),
  ];
  for (const { field, typed } of conditions) {
    if (typeof typed !== "string" || !/[*?]/.test(typed)) continue;
    const part = typed.split(/\.\*|[*?]/).reduce((longest, one) => (one.length > longest.length ? one : longest));
    if (!part) return text("“{0}” was taken literally. To match everything, leave it out.", typed);
    return field === undefined
      ? text("“{0}” was taken literally. Text is found anywhere without wildcards: search for “{1}”.", typed, part)
      : text(
          "“{0}” was taken literally. For a part, use the expression {1}.",
          typed,
          `${field} contains ${JSON.stringify(part)}`,
        );
  }
  return undefined;
}
