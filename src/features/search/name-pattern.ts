// The patterns of the editor's key search, which are those of the tree's filter.
import { shown } from "../../core/bytes";
import type { SearchFilter } from "../../core/contract/search";
import { textGlobber } from "../../core/names/matcher";
import { decodeName, nameMatcher } from "../../core/names/stored-forms";
import { excerpt } from "./words";

export type NameTest = (name: Uint8Array) => boolean;

/** Compiles a pattern of names. `*` and `?` are the only wildcards, and the whole name has to match. */
export function compileNamePattern(pattern: string, matchCase: boolean): NameTest {
  const matches = nameMatcher(pattern);
  if (!matchCase) return matches;
  const hasCase = textGlobber(pattern.trim().replace(/[[\\]/g, "\\$&"));
  return (name) => matches(name) && [shown(name), decodeName(name)?.text].some((one) => one && hasCase(one));
}

/**
 * Narrows a filter to the items whose names pass a test.
 * @param isAlone True if the filter lets everything through, so a name decides, and no value has to be read.
 */
export const narrowToNames = (filter: SearchFilter, test: NameTest, isAlone: boolean): SearchFilter => ({
  ...filter,
  matchesName: isAlone ? (name) => (test(name) ? excerpt(shown(name)) : undefined) : undefined,
  matches: async (item) => (item.key && test(item.key) ? filter.matches(item) : undefined),
});
