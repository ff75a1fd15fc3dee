import { Failure } from "../failure";
import { count, text } from "../text";
import { hasWildcard, textGlobber } from "./matcher";

/**
 * Whether a path is a match or lies inside one. Its names begin below the folder that is read.
 * @param mayLeadToMatch true: a folder on the way to a match counts too
 */
export type PathSelection = (names: readonly string[], mayLeadToMatch: boolean) => boolean;

const MAX_ALTERNATIVES = 1_000;
const INNERMOST_BRACES = /(?<!\\)\{((?:[^{}\\]|\\.)*)\}/s;

export const isPathPattern = (name: string): boolean => hasWildcard(name) || /[{\\]/.test(name);

/** Compiles a glob of `hdfs dfs`: `*`, `?`, `[a-c]`, `[^a]` or `[!a]`, `{a,b/c}`, and `\` before a plain character. */
export function compilePathPattern(pattern: string): PathSelection {
  const alternatives = expandBraces(pattern).map((path) => path.split("/").filter(Boolean).map(compileName));
  return (names, mayLeadToMatch) =>
    alternatives.some((levels) =>
      levels.every((matches, at) => (names[at] === undefined ? mayLeadToMatch : matches(names[at]))),
    );
}

function compileName(pattern: string): (name: string) => boolean {
  const matches = textGlobber(pattern.replace(/(?<!\\)\[!/g, "[^"));
  return (name) => name === pattern || matches(name);
}

function expandBraces(pattern: string): readonly string[] {
  const patterns = new Set([pattern]);
  for (const one of patterns) {
    const choices = INNERMOST_BRACES.exec(one)?.[1]?.split(/(?<!\\),/);
    if (!choices) continue;
    patterns.delete(one);
    for (const choice of choices) patterns.add(one.replace(INNERMOST_BRACES, () => choice));
    if (patterns.size > MAX_ALTERNATIVES)
      throw new Failure({
        code: "invalid",
        what: text("The pattern has more than {0} alternatives.", count(MAX_ALTERNATIVES)),
        fix: text("Use * or a range such as [0-9] in place of braces."),
      });
  }
  return [...patterns];
}
