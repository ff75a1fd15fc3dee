import { toWildcard } from "../core/names/name-patterns";
import { verbatim } from "../core/text";
import { checkRules, type DecodeRules } from "../decoders/rule";
import type { Problem, Source } from "./profile";

/** The setting `clusterObserver.decode`, which is for all profiles. */
export interface SharedRules {
  readonly problems: readonly Problem[];
  /**
   * All rules of a profile, in their order. Those of the workspace come first: “Remember…” writes there, and a project knows
   * its data. Those of the user are for whatever the profile itself says nothing of.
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

/** One list of rules, in which those of the first count before those of the others. */
function mergeRules(all: readonly DecodeRules[]): DecodeRules {
  const rules = new Map<string, string>();
  for (const [pattern, chain] of all.flatMap(Object.entries<string>))
    if (!rules.has(pattern)) rules.set(pattern, chain);
  return Object.fromEntries(rules);
}

/** Patterns that a value's name suggests, the likeliest first: `cart:7` belongs to `cart:*`, `/logs/a.zst` to `/logs/*.zst`. */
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
