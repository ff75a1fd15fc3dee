import type { Address } from "../../core/address";
import type { Scope } from "../../core/contract/search";
import { Failure, isFailure } from "../../core/failure";
import { hasWildcard } from "../../core/names/matcher";
import type { PathSelection } from "../../core/names/path-pattern";
import { advise, joinSentences, type Text, text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import type { Observer } from "../observer";
import { findKey, findLevels, resolveScope, resolveTopics } from "../search/scope";
import type { Call } from "./call";
import { addHints } from "./completeness";

/** What each operation takes in place of an exact address: any pattern, one of paths, a prefix, or only other spellings of a name. */
const TAKES: Readonly<Record<string, "pattern" | "paths" | "prefix" | "name">> = {
  search: "pattern",
  count: "pattern",
  locks: "pattern",
  list: "prefix",
  mark: "prefix",
  lag: "prefix",
  read: "name",
  decode: "paths",
  describe: "name",
  compare: "pattern",
};

const ROWS_OF_MATCHES = advise(text("For the rows of all matches, use decode."), {
  outside: "For the rows of all matches, leave out --raw.",
  agent: "For the rows of all matches, call read.",
});
export const VALUES_OF_MATCHES = text(
  "For the values of all matches, use search with {0}.",
  nameOption("values", true),
);

/**
 * Runs an operation on what its address stands for. If a pattern is taken literally, the result or failure says so.
 * @param isContinued True if the call has a cursor.
 */
export async function runInScope<Result extends object>(
  name: string,
  { observer, address, signal, frontEnd, render }: Call,
  isContinued: boolean,
  run: (scope: Scope) => Promise<Result>,
): Promise<Result> {
  const takes = TAKES[name];
  if (!takes) return run({ address });
  const typed = takes === "pattern" && findLevels(observer, address) ? withQuestionMark(address) : address;
  const scope =
    (takes === "pattern" && resolveTopics(observer, withQuestionMark(address))) ||
    (await resolveScope(observer, typed, frontEnd.isAgent === true, signal));
  const { pattern, keys, paths } = scope;
  if (pattern === undefined) return run(scope).catch(replaceFix(adviseOnName(observer, address, takes === "pattern")));
  if (takes === "name" || (takes === "paths" && !paths) || (takes === "prefix" && (keys || paths))) {
    const literally = text("“{0}” was taken literally. Only search and count take every pattern.", pattern);
    const advice =
      name === "read" || name === "decode"
        ? joinSentences(literally, paths ? ROWS_OF_MATCHES : VALUES_OF_MATCHES)
        : literally;
    return addHints(render, await run({ address }).catch(replaceFix(advice, ["notFound", "invalid"])), advice);
  }
  // A lock that is free need not have a path.
  const result = await (paths && !isContinued && name !== "locks" ? requireMatch(scope, paths, run) : run(scope));
  return pattern.includes("*") ? result : addHints(render, result, explainPattern(pattern));
}

export const explainPattern = (pattern: string): Text =>
  text("Nothing has the exact name “{0}”, so it was taken as a pattern.", pattern);

/**
 * Moves an address's `?` into its path if it is a wildcard. Otherwise it begins the part of a document, such as `1000`
 * or `after-5-0`.
 */
export function withQuestionMark(address: Address): Address {
  const { path, part } = address;
  if (part === undefined || !/^:|^\.|[*?/]/.test(part)) return address;
  return { ...address, path: `${path.join("/")}?${part}`.split("/"), part: undefined };
}

/** Suggests how to write an address at which nothing was found. */
function adviseOnName(observer: Observer, address: Address, takesPattern: boolean): Text | undefined {
  const levels = findLevels(observer, address);
  if (!levels && address.path.some(hasWildcard))
    return text("Only keys, paths and topics can be patterns. To find the exact names, use list with a filter.");
  if (levels && address.part !== undefined && takesPattern) return text("Write ? in a name or pattern as %3F.");
  return takesPattern && findKey(observer, address)
    ? text("For all keys that begin with this name, end it with *.")
    : undefined;
}

const replaceFix =
  (fix: Text | undefined, codes: readonly Failure["code"][] = ["notFound"]) =>
  (error: unknown): never => {
    if (!fix || !isFailure(error) || !codes.includes(error.code)) throw error;
    throw new Failure({ code: error.code, what: error.what, why: error.why, fix });
  };

/** Rejects a pattern without any match, as `hdfs dfs` does: its result would pass for that of empty files. */
async function requireMatch<Result extends object>(
  scope: Scope,
  paths: PathSelection,
  run: (scope: Scope) => Promise<Result>,
): Promise<Result> {
  let hasMatch: boolean | undefined;
  const watched: PathSelection = (names, mayLeadToMatch) => {
    hasMatch ||= paths(names, false);
    return paths(names, mayLeadToMatch);
  };
  const noMatch = new Failure({
    code: "notFound",
    what: text("Nothing matches the pattern “{0}”.", scope.pattern ?? ""),
    fix: text("Case matters, and * does not match a slash."),
  });
  const result = await run({ ...scope, paths: watched }).catch((error: unknown) => {
    throw hasMatch === false && isFailure(error) && error.code === "invalid" ? noMatch : error;
  });
  if (!hasMatch && "complete" in result && result.complete) throw noMatch;
  return result;
}
