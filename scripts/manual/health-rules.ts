// The sections of the health rules, from the comments in features/rules/health-rules.ts.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { listDocComments } from "./doc-comments";

const SOURCE = "src/features/rules/health-rules.ts";

export function readHealthRule(rule: string): { readonly meaning: string; readonly severity: string } {
  const comment = listDocComments(readFileSync(join(__dirname, "../..", SOURCE), "utf8")).find(
    ({ declaration }) => /^"?([a-z-]+)"?[:,]/.exec(declaration)?.[1] === rule,
  );
  const [meaning, severity] = comment?.content.split(" @severity ") ?? [];
  if (!meaning || !severity) throw new Error(`${rule} needs a comment with its meaning and @severity in ${SOURCE}.`);
  return { meaning, severity };
}

/** Each rule gets a heading, because a finding in the editor links to its anchor. */
export function formatHealthRules(rules: readonly string[]): string {
  return rules
    .map((rule) => {
      const { meaning, severity } = readHealthRule(rule);
      return `### ${rule}\n\n${meaning} Severity: ${severity}.`;
    })
    .join("\n\n");
}
