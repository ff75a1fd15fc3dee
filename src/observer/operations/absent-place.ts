import { isRecord } from "../../core/collections/is-record";
import { Failure, isFailure, nothingAt, orUnknown } from "../../core/failure";
import { joinSentences, type Text, text } from "../../core/text";
import { findSystem } from "../../systems/index";
import { suggestGroup, suggestName } from "../names/suggest-name";
import { findKey, findLevels } from "../search/scope";
import type { Call } from "./call";
import { addHints } from "./completeness";
import type { OperationName, Results } from "./operations";
import { isFound } from "./read-locks";

/** The options of an operation as the caller gave them, before validation. */
type Options = Readonly<Record<string, unknown>>;

interface AbsenceRule<Result> {
  /** Returns false if the result proves that the place exists. */
  mayBeAbsent(result: Result, at: Located): boolean;
  /**
   * The hint that replaces the error if the result is true even for an absent place, as for a mark of what a program
   * will create.
   */
  readonly hint?: Text;
}

const hasReadNothing = ({ coverage }: Pick<Results<unknown>["mark"], "coverage">): boolean => coverage.read === 0;

const NOT_YET = text("Nothing exists at this address yet.");

const RULES: { readonly [Name in OperationName]?: AbsenceRule<Results<unknown>[Name]> } = {
  // A place of the first level may have fixed folders, as a virtual host does. One of keys or paths has none.
  list: {
    mayBeAbsent: ({ nodes }, { observer, address }) =>
      nodes.length === 0 || (address.path.length === 1 && !findLevels(observer, address)),
  },
  describe: { mayBeAbsent: () => true },
  search: { mayBeAbsent: hasReadNothing },
  count: { mayBeAbsent: hasReadNothing },
  fields: { mayBeAbsent: hasReadNothing },
  // A job queue has no key while it is empty.
  lag: { mayBeAbsent: ({ jobQueues }) => jobQueues.length === 0 },
  locks: {
    mayBeAbsent: ({ locks }) => !locks.some(isFound),
    hint: text("Nothing exists at this address."),
  },
  mark: { mayBeAbsent: hasReadNothing, hint: NOT_YET },
};

/** Runs an operation. If its address names nothing, the failure or the result says so, with the nearest name. */
export async function runAtExistingPlace<Name extends OperationName, Link>(
  name: Name,
  call: Call<Link>,
  options: Options,
  run: () => Promise<Results<Link>[Name]>,
): Promise<Results<Link>[Name]> {
  const { observer, address, render, signal } = call;
  const result = await run().catch(withSuggestion(call, options));
  const rule: AbsenceRule<Results<unknown>[Name]> | undefined = RULES[name];
  if (!rule || !address.path.length || !result.complete || !rule.mayBeAbsent(result, call) || isData(call))
    return result;
  const mayHaveLeftOutKeys = Boolean(options.cursor || options.filter || options.key || options.from || options.to);
  // The command line ends after its call, except that a program follows a mark.
  const isLastCall = call.frontEnd.audience !== undefined && !call.frontEnd.isAgent && name !== "mark";
  if (isKeyPrefix(call))
    return mayHaveLeftOutKeys || !["list", "search", "count", "fields", "mark"].includes(name)
      ? result
      : addHints(render, result, await explainNoKeys(call, isLastCall));
  const isAbsent = await observer.find(address, signal).then(
    (node) => !node,
    (error: unknown) => orUnknown(error) ?? isMisnamed(error),
  );
  if (!isAbsent) return result;
  const system = findSystem(observer.connection(address)?.system ?? "");
  const hint = rule.hint ?? (system?.isCreatedOnWrite?.(address) && NOT_YET);
  if (hint) return addHints(render, result, hint, await suggestName(observer, address, signal));
  return withSuggestion(call)(nothingAt(address));
}

type Located = Pick<Call, "observer" | "address" | "signal" | "pattern">;

const isMisnamed = (error: unknown): boolean => isFailure(error) && ["notFound", "invalid"].includes(error.code);

export const isKeyPrefix = ({ observer, address, pattern }: Located): boolean =>
  findLevels(observer, address) === "keys" &&
  (pattern !== undefined || (address.path.at(-1) === "" && findKey(observer, address) !== undefined));

/**
 * Builds the hint for a prefix or pattern without keys. That is not an error, since keys come and go, and programs
 * check that there are none.
 */
export async function explainNoKeys({ observer, address, pattern, signal }: Located, mayScan: boolean): Promise<Text> {
  const none =
    pattern === undefined
      ? text("No key begins with this prefix.")
      : text("No key matches the pattern “{0}”.", pattern);
  const suggestion = await suggestName(observer, address, signal, mayScan);
  return suggestion ? joinSentences(none, suggestion) : none;
}

/** Whether an agent's call addresses a row or an entry, whose existence would confirm a guess of a masked value. */
function isData({ observer, address, mask }: Call): boolean {
  const disclosure = mask && observer.disclosure(address);
  return (
    !!disclosure && (disclosure.isEntry?.(address) === true || address.path.length > (disclosure.keyDepth ?? Infinity))
  );
}

/** Creates a handler for `catch` that replaces the advice of a "notFound" failure with the nearest name. */
export const withSuggestion =
  ({ observer, address, signal }: Located, { from, to }: Options = {}) =>
  async (error: unknown): Promise<never> => {
    if (!isFailure(error) || error.code !== "notFound") throw error;
    let suggestion = await suggestName(observer, address, signal);
    for (const position of [from, to])
      if (isRecord(position) && typeof position.group === "string")
        suggestion ??= await suggestGroup(observer, address, position.group, signal);
    throw suggestion ? new Failure({ ...error, fix: suggestion }) : error;
  };
