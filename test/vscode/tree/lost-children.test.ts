import assert from "node:assert/strict";
import { LostChildren, MAX_TRANSIT_MS } from "../../../src/vscode/tree/lost-children";
import { ManualClock } from "../../support/manual-clock";

async function countRepaints(...events: readonly ("requested" | "returned" | "painted" | "dispose" | number)[]) {
  const [clock, row] = [new ManualClock(), {}];
  let repaints = 0;
  const lost = new LostChildren(clock, () => {
    repaints++;
    lost.painted(row);
  });
  for (const event of events) {
    if (typeof event === "number") await clock.pass(event);
    else lost[event](row);
  }
  await clock.pass(10 * MAX_TRANSIT_MS);
  return repaints;
}

describe("a row that is repainted just after its children were returned", () => {
  it("is repainted once more if VS Code does not request them again", async () => {
    assert.equal(await countRepaints("requested", "returned", "painted", 1, "painted"), 1);
  });

  it("is left alone otherwise, since a repaint can lose a click", async () => {
    assert.equal(await countRepaints("returned", "painted", 10, "requested", "returned"), 0);
    assert.equal(await countRepaints("returned", MAX_TRANSIT_MS, "painted"), 0);
    assert.equal(await countRepaints("painted", "requested", "painted", "returned"), 0);
    assert.equal(await countRepaints("returned", "painted", "dispose"), 0);
  });
});
