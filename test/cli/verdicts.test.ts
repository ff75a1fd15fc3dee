import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { LAG_RULES, LOCK_RULES } from "../../src/features/rules/catalog";
import { isTrouble, type StateWord } from "../../src/vscode/panels/frame/table-writer";
import { LOCK_STATE } from "../../src/vscode/panels/pages/locks/lock-rows";
import { VERDICT } from "../../src/vscode/panels/pages/monitors/lag-figures";

describe("the states that fail --check", () => {
  it("are those that the panels show as an error or a warning", () => {
    const listBad = (words: Readonly<Record<string, StateWord>>) =>
      new Set(Object.entries(words).flatMap(([state, { tone }]) => (isTrouble(tone) ? state : [])));
    assert.deepEqual(listBad(VERDICT), new Set(Object.keys(LAG_RULES)));
    assert.deepEqual(listBad(LOCK_STATE), new Set(Object.keys(LOCK_RULES)));
  });

  it("are those of the manual", () => {
    const page = readFileSync(join(__dirname, "../../docs/reference/cli.md"), "utf8");
    const listed = (command: string) =>
      new RegExp(`^\\| \`${command}\` \\| (\`.*)`, "m").exec(page)?.[1]?.match(/\w+(?=`)/g);
    // For programs, a lock that is held long has a `warning` instead of a state of its own.
    const { heldLong: _, ...states } = LOCK_RULES;
    assert.deepEqual([listed("lag"), listed("locks")], [Object.keys(LAG_RULES), Object.keys(states)]);
  });
});
