import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { REPOSITORY } from "../../../dev/servers/folders";
import { readHealthRule } from "../../../scripts/manual/health-rules";
import { inEnglish } from "../../../src/core/text";
import { RULE_IDS, RULE_SUMMARIES } from "../../../src/features/rules/catalog";
import { HEALTH_RULES } from "../../../src/features/rules/health-rules";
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
      [...named, ...CONDITIONS].filter((rule) => !(rule in HEALTH_RULES)),
      [],
    );
  });

  it("documents the severity that a health source states beside a rule", () => {
    const stated = [...readAll("src", /health.*\.ts$/).matchAll(/\brule: "([a-z-]+)",\s+severity: ([^\n,]+)/g)];
    assert.ok(stated.length > 50);
    for (const [, rule = "", expression = ""] of stated) {
      for (const severity of expression.match(/(?<=")(error|warning|info)(?=")/g) ?? [])
        assert.ok(readHealthRule(rule).severity.includes(`\`${severity}\``), `${rule} can be ${severity}`);
    }
  });

  it("gives each rule an ID and a summary of its own", () => {
    assert.equal(new Set(RULE_IDS).size, RULE_IDS.length);
    assert.equal(new Set(RULE_SUMMARIES.map(([, summary]) => inEnglish(summary))).size, RULE_IDS.length);
  });
});
