import assert from "node:assert/strict";
import { verbatim } from "../../../src/core/text";
import { say } from "../../support/session";
import { EMPTY, group, partition, Scenario, STABLE } from "./scenario";

describe("the group of a failed sink", () => {
  for (const [when, sample, state] of [
    ["before its first commit", group([], EMPTY), "STOPPED"],
    ["without lag", group([partition([5, 5])], EMPTY), "STOPPED"],
    ["if other tasks keep up", group([partition([5, 5])], STABLE), "OK"],
    ["if records are lost", group([partition({ committed: 1n, logStart: 3n, end: 5n })], EMPTY), "DATA_LOSS"],
  ] as const)
    it(`is ${state} ${when}, with the failure first`, async () => {
      const { groups } = await new Scenario().take(0, [{ ...sample, failure: verbatim("Task 0 failed.") }]);
      assert.equal(groups[0]?.verdict.state, state);
      assert.match(say(groups[0]?.verdict.text), /^Task 0 failed\./);
    });
});
