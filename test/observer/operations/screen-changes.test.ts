import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import { text } from "../../../src/core/text";
import type { RuleId } from "../../../src/features/changes/finding";
import { WITHHELD } from "../../../src/features/masking/mask";
import { screenFinding } from "../../../src/observer/operations/screen-changes";
import { say } from "../../support/session";

describe("a finding for an agent", () => {
  function screen(rule: RuleId, isHidden: boolean) {
    const finding = {
      rule,
      subject: "users",
      text: text("{0}: {1}", "users", "ada"),
      items: [{ address: root("p", "c") }],
    };
    const screened = screenFinding({ isHidden: () => isHidden }, finding);
    return [screened.subject, say(screened.text)];
  }

  it("has names, but no quoted data", () => {
    assert.deepEqual(screen("no-expiry", false), ["users", "users: ada"]);
    assert.deepEqual(screen("duplicate-record", false), ["users", `users: ${WITHHELD}`]);
  });

  it("has no names if a row's key is masked", () =>
    assert.deepEqual(screen("no-expiry", true), [WITHHELD, `${WITHHELD}: ${WITHHELD}`]));
});
