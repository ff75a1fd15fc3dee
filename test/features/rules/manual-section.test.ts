import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY } from "../../../dev/servers/folders";
import { RULE_IDS } from "../../../src/features/rules/catalog";
import { UNREAD_HEALTH_RULES } from "../../../src/features/rules/health-rules";
import { findRuleSection } from "../../../src/features/rules/manual-section";

const sections = readdirSync(join(REPOSITORY, "docs/rules")).flatMap((name) => {
  const page = `docs/rules/${name}`;
  const [, ...bodies] = readFileSync(join(REPOSITORY, page), "utf8").split(/^#+ /m);
  return bodies.map((body) => {
    const [heading = ""] = body.split(/\r?\n/, 1);
    return { link: `${page}#${heading.toLowerCase().replaceAll(" ", "-")}`, isRule: !/^[A-Z]/.test(heading), body };
  });
});
const ruleSections = sections.filter(({ isRule }) => isRule);

describe("the rules in the manual", () => {
  it("are those of the catalog, each where the editor links to", () => {
    const links = [...RULE_IDS, ...UNREAD_HEALTH_RULES].map((rule) => {
      const { page, anchor } = findRuleSection(rule) ?? assert.fail(`${rule} has no page.`);
      return `${page}#${anchor}`;
    });
    // Any other heading with the anchor of a rule could take its link.
    const targets = sections.filter(({ link, isRule }) => isRule || links.includes(link));
    assert.deepEqual(targets.map(({ link }) => link).sort(), links.sort());
  });

  it("have a meaning, an example and a fix, apart from the generated health rules", () => {
    const written = ruleSections.filter(({ link }) => !link.startsWith("docs/rules/health"));
    const incomplete = written.filter(({ body }) => !/\n.*\w.*\bExample:\s+\S.*\bFix:\s+\S/s.test(body));
    assert.deepEqual(
      incomplete.map(({ link }) => link),
      [],
    );
  });

  it("give no link for an unknown ID", () => {
    for (const id of ["", "lag-ok", "constructor", "../README"]) assert.equal(findRuleSection(id), undefined);
  });
});
