import type { StateRule } from "../../../features/rules/catalog";
import type { Sentence } from "../../../webview/panel/protocol/sections";

/** The links to the manual after the verdict of a group or a lock. A healthy one has none. */
export const linkRules = (rules: readonly StateRule[]): Pick<Sentence, "rules"> =>
  rules.length ? { rules: rules.map(({ rule }) => rule) } : {};
