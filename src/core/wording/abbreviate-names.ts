/** How many names a list shows. */
export const MAX_NAMES = 5;

/** The first names, and the number of the others. */
export function abbreviateNames(names: readonly string[], total = names.length): string {
  const more = total - MAX_NAMES;
  return [...names.slice(0, MAX_NAMES), ...(more > 0 ? [`+${more}`] : [])].join(", ");
}
