import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY } from "../../../dev/servers/folders";
import { HEALTH_RULES, RULE_IDS } from "../../../src/features/rules/catalog";
import { CONDITIONS } from "../../../src/systems/kafka/health/topic-problems";

const readAll = (folder: string, path: RegExp): string =>
  readdirSync(join(REPOSITORY, folder), { recursive: true, encoding: "utf8" })
    .filter((file) => path.test(file))
    .map((file) => readFileSync(join(REPOSITORY, folder, file), "utf8"))
    .join("");

describe("the catalog of rules", () => {
  it("has the rules that health sources name", () => {
    const named =
      readAll("src", /health.*\.ts$/).match(/(?<=\brule(?::| =) ")[a-z-]+/g) ?? assert.fail("There is no rule.");
    assert.deepEqual(
      [...named, ...CONDITIONS].filter((rule) => !HEALTH_RULES.includes(rule)),
      [],
    );
  });

  it("has only rules that the manual names", () => {
    const manual = readAll("docs", /(health|findings).*\.md$/);
    assert.deepEqual(
      RULE_IDS.filter((rule) => !manual.includes(`\`${rule.replace(/^unbalanced-.*/, "unbalanced-<what>")}\``)),
      [],
    );
  });
});
