import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import { Follower } from "../../../src/observer/live/follower";
import { ManualClock } from "../../support/manual-clock";

describe("a round of polls", () => {
  for (const [limit, rows, ms] of [
    ["rows", 2_500, 0],
    ["time", 1, 1_000],
  ] as const)
    it(`ends at its limit of ${limit}, and the next one begins with the remaining levels`, async () => {
      const clock = new ManualClock();
      let listed = "";
      const levels = [..."abcde"].map((name) => ({
        parent: root("p", name),
        limit: rows,
        nodes: Array(rows).fill({}),
        freshness: { confirmedAt: 0 },
        list: async () => {
          listed += name;
          clock.jump(ms);
        },
      }));
      const follower = new Follower({
        clock,
        probe: async () => levels.map(() => "list"),
        listLevels: () => levels,
        endRound: () => 0,
      });
      for (let round = 0; round < 3; round++) {
        await follower.runRound();
        await clock.pass(1);
        listed += " ";
      }
      assert.equal(listed, "ab cd ea ");
    });
});
