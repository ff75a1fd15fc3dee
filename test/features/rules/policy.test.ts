import assert from "node:assert/strict";
import { FindingPolicy } from "../../../src/features/rules/policy";
import { say } from "../../support/session";

const rule = "no-expiry";
const reason = "Intended.";

describe("the setting for findings", () => {
  it("ignores the whole subjects that match, in one rule", () => {
    const policy = new FindingPolicy([
      { ignore: ["cart:*", "user", "a[b]", "订?"].map((subject) => ({ rule, subject, reason })) },
    ]);
    const [ignored, kept] = [
      ["cart:*", "cart:*:items", "user", "a[b]", "订单"],
      ["Cart:*", "my:cart:*", "users", "*", ""],
    ];
    assert.deepEqual(
      [...ignored, ...kept].filter((subject) => policy.findLevel({ severity: "warning", rule, subject }) === "off"),
      ignored,
    );
    assert.notEqual(policy.findLevel({ severity: "warning", rule: "lock-left", subject: "user" }), "off");
  });

  it("takes the level of the last scope, and the ignores of all", () => {
    const policy = new FindingPolicy([
      { rules: { [rule]: "off" }, ignore: [{ rule, subject: "a", reason }] },
      undefined,
      { rules: { [rule]: "error" }, ignore: [] },
    ]);
    assert.deepEqual(
      ["a", "b"].map((subject) => policy.findLevel({ severity: "warning", rule, subject })),
      ["off", "error"],
    );
    assert.deepEqual(policy.problems, []);
  });

  it("names each mistake, which hides nothing", () => {
    const cases: [unknown, RegExp][] = [
      [null, /findings is invalid. It must be an object/],
      [{ ignores: [] }, /Did you mean ignore\?/],
      [{ ignore: rule }, /ignore is .* a list/],
      [{ rules: [] }, /rules is .* an object/],
      [{ rules: { noExpiry: "off" } }, /Did you mean no-expiry\?/],
      [{ rules: { constructor: "off" } }, /rules\.constructor is/],
      [{ rules: { [rule]: false } }, /error, warning, info, off/],
      [{ ignore: [{ rule }] }, /ignore\[0\]\.reason/],
      [{ ignore: [{ rule, reason, subject: null }] }, /ignore\[0\]\.subject/],
      [{ ignore: [{ rule, reason, subjects: "b" }] }, /Did you mean subject\?/],
    ];
    for (const [value, message] of cases) {
      const policy = new FindingPolicy([value]);
      assert.match(policy.problems.map((problem) => say(problem)).join(), message);
      assert.notEqual(policy.findLevel({ severity: "warning", rule, subject: "a" }), "off");
    }
  });
});
