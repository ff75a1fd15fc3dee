/** The letters with which the values of a kind can be shown, in their order. */
const LETTERS = {
  integer: [""],
  decimal: ["e"],
  float: ["e", "nan", "infinity"],
  time: ["tz", "dayssince", "ssincemidnight"],
} as const;

/** The kinds of values that are shown with few different characters. */
export type ScalarKind = keyof typeof LETTERS | "boolean" | "uuid";

/** False if no value of a kind can contain a text in lower case. @param kind undefined for any other value */
export function mayShow(kind: ScalarKind | undefined, text: string): boolean {
  if (!kind) return true;
  if (kind === "boolean") return "true".includes(text) || "false".includes(text);
  if (kind === "uuid") return /^[\da-f-]*$/.test(text);
  const letters = text.replace(/[\d\-+.:" ×^]/g, "");
  return LETTERS[kind].some((word) => word.includes(letters));
}
