// The parts of the manual that `npm run manifest` writes from the code. test/docs.test.ts checks that they are current.
import { HEALTH_PAGES } from "../../src/features/rules/manual-section";
import { formatAllowedRequests } from "./allowed-table";
import { formatHealthRules } from "./health-rules";
import { formatLimits } from "./limits-tables";
import { formatSettings } from "./settings-table";

interface GeneratedPart {
  /** The path from the root of the repository. */
  readonly page: string;
  format(): string;
}

export const GENERATED_PARTS: readonly GeneratedPart[] = [
  { page: "docs/reference/allowed-requests.md", format: formatAllowedRequests },
  { page: "docs/reference/settings.md", format: formatSettings },
  { page: "docs/reference/limits.md", format: formatLimits },
  ...HEALTH_PAGES.map(([name, rules]) => ({ page: `docs/rules/${name}.md`, format: () => formatHealthRules(rules) })),
];

const BEGIN = "<!-- written by npm run manifest -->";
const END = "<!-- end of what is written -->";

/** Returns the content of a page with its generated part as it should be. Throws if the page has no place for it. */
export function withGeneratedPart(content: string, { page, format }: GeneratedPart): string {
  const begin = content.indexOf(BEGIN);
  const end = content.indexOf(END);
  if (begin < 0 || end < begin) throw new Error(`${page} has no place between ${BEGIN} and ${END}.`);
  return `${content.slice(0, begin)}${BEGIN}\n\n${format()}\n\n${content.slice(end)}`;
}
