import { toWildcard } from "../core/names/name-patterns";
import { verbatim } from "../core/text";
import { checkRules, type DecodeRules } from "../decoders/rule";
import type { Problem, Source } from "./profile";

/** The checked setting `clusterObserver.decode`, which applies to all profiles. */
export interface SharedRules {
  readonly problems: readonly Problem[];
  /**
   * Merges a profile's rules with the shared ones. The workspace's rules come first, since “Remember…” writes there and
   * a project knows its data. The profile's own follow, and then the user's.
   */
  with(own: DecodeRules): DecodeRules;
}

export function checkSharedRules(sources: readonly Source[]): SharedRules {
  const problems: Problem[] = [];
  const profile = verbatim("clusterObserver.decode");
  const checked = sources.map(({ origin, value }) => ({
    origin,
    rules: checkRules(value, (field, why) => problems.push({ profile, origin, field, why })),
  }));
  const rulesIn = (isWorkspace: boolean) =>
    checked.filter(({ origin }) => (origin === "workspace") === isWorkspace).map(({ rules }) => rules);
  return { problems, with: (own) => mergeRules([...rulesIn(true), own, ...rulesIn(false)]) };
}

/** Merges sets of rules in their order. If a pattern occurs twice, its first rule wins. */
function mergeRules(all: readonly DecodeRules[]): DecodeRules {
  const rules = new Map<string, string>();
  for (const [pattern, chain] of all.flatMap(Object.entries<string>))
    if (!rules.has(pattern)) rules.set(pattern, chain);
  return Object.fromEntries(rules);
}

/**
 * Suggests patterns for a value's name, the likeliest first: `cart:*` for `cart:7`, or `/logs/*.zst` for `/logs/a.zst`.
 */
export function patternsFor(name: string): readonly string[] {
  const exact = name.replace(/[\\*?[\]]/g, "\\$&");
  // A directory, and everything below it.
  if (name.startsWith("/") && name.endsWith("/")) return [`${exact}**`];
  const withoutIds = exact.replace(/[\w-]+/g, toWildcard);
  const beside = name.startsWith("/")
    ? exact.replace(/[^/]+?(\.\w+(?:\.\w+)?)?$/, (_, ending = "") => `*${ending}`)
    : exact.replace(/^(.*[:./_-])?[^:./_-]+$/s, (_, above) => (above ? `${above}*` : exact));
  return [...new Set([withoutIds, beside, exact])].filter((pattern) => !/^[*]*$/.test(pattern));
}
