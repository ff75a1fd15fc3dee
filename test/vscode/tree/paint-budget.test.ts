import assert from "node:assert/strict";
import { PaintBudget } from "../../../src/vscode/tree/paint-budget";
import { ManualClock } from "../../support/manual-clock";

describe("the budget of repaints", () => {
  it("lets a busy page follow at full speed for half an hour, and bounds the rows of a day", () => {
    const clock = new ManualClock(0);
    const budget = new PaintBudget(clock);
    let rows = 0;
    for (; clock.now() < 24 * 3_600_000; rows += 500) {
      for (let row = 0; row < 500; row++) budget.countRow();
      const pause = Math.max(4_000, budget.takePause());
      if (clock.now() < 1_800_000) assert.equal(pause, 4_000);
      clock.jump(pause);
    }
    assert.ok(rows < 1_300_000, `${rows}`);
  });
});
