import { MAX_COMPILED_LENGTH } from "../../../core/names/matcher";
import type { SearchChoices } from "../protocol/search";

/** Finds the searched text, with any spaces around JSON's punctuation, as the search does; undefined if there is none. */
export function compileHighlight(
  wanted: Pick<SearchChoices, "text" | "matchCase" | "isCondition" | "isStatement" | "isPattern"> | undefined,
): RegExp | undefined {
  if (
    !wanted ||
    wanted.isCondition ||
    wanted.isStatement ||
    wanted.isPattern ||
    wanted.text.length > MAX_COMPILED_LENGTH
  )
    return undefined;
  const parts = wanted.text.split(/([{}[\]:,])/).flatMap((part) => part.trim() || []);
  const source = parts.map((part) => part.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")).join("\\s*");
  return source ? new RegExp(source, wanted.matchCase ? "" : "i") : undefined;
}
