// How the search box reads its text.

import { classifyInput } from "../../../core/expression/classify-input";
import type { SearchChoices, SearchControls } from "../protocol/search";

export type Meaning = "text" | "condition" | "statement" | "pattern";

/** A query shows in its beginning. The rest may have megabytes, and is not read again for each typed key. */
const MAX_START_LENGTH = 10_000;

export const hasNameWildcard = (typed: string): boolean => /[*?]/.test(typed);

export function guessMeaning(typed: string, language: SearchControls["language"], takesPatterns = false): Meaning {
  // Chinese input methods write full-width signs.
  if (language && new RegExp(language.start, "i").test(typed.slice(0, MAX_START_LENGTH).normalize("NFKC")))
    return "statement";
  if (classifyInput(typed).isCondition) return "condition";
  return takesPatterns && hasNameWildcard(typed) ? "pattern" : "text";
}

export const getMeaning = (search: SearchChoices): Meaning =>
  search.isStatement ? "statement" : search.isCondition ? "condition" : search.isPattern ? "pattern" : "text";

export const withMeaning = (
  { isCondition: _, isStatement: __, isPattern: ___, ...search }: SearchChoices,
  meaning: Meaning,
): SearchChoices => ({
  ...search,
  ...(meaning === "condition" && { isCondition: true }),
  ...(meaning === "statement" && { isStatement: true }),
  ...(meaning === "pattern" && { isPattern: true }),
});

/** A string, an escaped character, a block comment, or else a line break with the comment before it. */
const LINE_END =
  /("(?:[^"\\\n]|\\.)*"|'(?:[^'\\\n]|\\.)*'|`[^`\n]*`|\\.|\/\*[\s\S]*?\*\/)|(?:(?:\/\/|(?<!\S)--).*|[\r\n])\s*/g;

/** A pasted query in one line. Its comments are dropped, since each would otherwise swallow the following lines. */
export const joinLines = (pasted: string): string =>
  pasted.replace(LINE_END, (_, kept: string | undefined) => kept ?? " ").trim();
