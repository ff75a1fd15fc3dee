import { CHANGE_RULES, HOLD_RULE_IDS, LAG_RULE_IDS, LOCK_RULE_IDS } from "./catalog";
import { SHARED_HEALTH_RULES, SYSTEM_HEALTH_RULES, UNREAD_HEALTH_RULES } from "./health-rules";

export interface ManualSection {
  /** The path from the root of the extension. */
  readonly page: string;
  readonly anchor: string;
}

type Page = readonly [name: string, rules: readonly string[]];

export const HEALTH_PAGES: readonly Page[] = [
  ["health", [...Object.keys(SHARED_HEALTH_RULES), ...UNREAD_HEALTH_RULES]],
  ...Object.entries(SYSTEM_HEALTH_RULES).map(([system, rules]) => [`health-${system}`, Object.keys(rules)] as const),
];

const PAGES: readonly Page[] = [
  ["changes", Object.keys(CHANGE_RULES)],
  ["lag", LAG_RULE_IDS],
  ["locks", LOCK_RULE_IDS],
  ["lock-recording", HOLD_RULE_IDS],
  ...HEALTH_PAGES,
];

/** The section of the manual that explains a rule; undefined for an unknown ID. */
export function findRuleSection(rule: string): ManualSection | undefined {
  const [name] = PAGES.find(([, rules]) => rules.includes(rule)) ?? [];
  return name ? { page: `docs/rules/${name}.md`, anchor: rule } : undefined;
}
