import { count, type Text, text, verbatim } from "../text";

/** How many names a list shows. */
export const MAX_NAMES = 5;

/** The first names, and the number of the others. */
export function abbreviateNames(names: readonly string[], total = names.length): string {
  const more = total - MAX_NAMES;
  return [...names.slice(0, MAX_NAMES), ...(more > 0 ? [`+${more}`] : [])].join(", ");
}

/** "a, b and 3 more", for a sentence. @param first the names that are shown, of `total` in all */
export function listFirstNames(first: readonly string[], total: number): Text {
  const more = total - first.length;
  return more ? text("{0} and {1} more", first.join(", "), count(more)) : verbatim(first.join(", "));
}
