import assert from "node:assert/strict";
import { inSlices } from "../../../src/core/deadline";
import { LIMITS } from "../../../src/features/lag/facts";
import { GroupHistory } from "../../../src/features/lag/history";
import { buildGroupFacts, judgeGroup } from "../../../src/features/lag/judge";
import { observe } from "../../../src/features/lag/observe";
import { group, partition, SECOND, START } from "./scenario";

describe("judging a group", () => {
  for (const [state, perSecond] of [
    ["STALLED", 0],
    ["FALLING_BEHIND", 2],
  ] as const) {
    it(`leaves the history as it is if the verdict is ${state}`, async () => {
      const { signal } = new AbortController();
      const sampleAt = (second: number) => group([partition([perSecond * second, 10 * second + 5])]);
      const history = new GroupHistory(sampleAt(0).partitions, 360);
      for (let second = 0; second <= 400; second += 5)
        await inSlices(observe(history, sampleAt(second), START + second * SECOND, LIMITS), signal);
      const before = structuredClone(history);
      const facts = buildGroupFacts(sampleAt(400), history.takenAt, history, LIMITS);
      const { result } = await inSlices(judgeGroup(facts, history, new Map()), signal);
      assert.deepEqual(structuredClone(history), before);
      assert.equal(result.verdict.state, state);
    });
  }
});
