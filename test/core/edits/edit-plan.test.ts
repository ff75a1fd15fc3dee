import assert from "node:assert/strict";
import { knownLoss, layOutPlan, NO_LOSS, planLines } from "../../../src/core/edits/edit-plan";
import { inEnglish, verbatim } from "../../../src/core/text";
import { inlineBriefDetails } from "../../../src/core/wording/message-layout";
import { reviewNames } from "../../../src/systems/kit/edits";

const EMPTY = { destroys: NO_LOSS, sideEffects: [], writes: [], detail: [] };

describe("the layout of a confirmation", () => {
  it("shows the action, losses, side effects, values and warnings, and hides only the detail", () => {
    const plan = {
      summary: verbatim("action"),
      destroys: knownLoss(verbatim("loss")),
      sideEffects: [verbatim("effect")],
      writes: [{ label: verbatim("Value"), text: "", changes: [{ path: "position", before: "31", after: "45" }] }],
      warnings: [verbatim("risk")],
      detail: [verbatim("background ".repeat(10))],
    };
    const { lines, details } = inlineBriefDetails(layOutPlan(plan));
    assert.deepEqual(lines.map(inEnglish), ["action", "loss", "effect", "position: 31 → 45", "risk"]);
    assert.deepEqual([details, planLines(plan)], [plan.detail, [...lines, ...plan.detail]]);
  });

  it("needs no button for one short sentence", () => {
    const note = verbatim("Other tasks keep running.");
    const { lines, details } = inlineBriefDetails(layOutPlan({ ...EMPTY, detail: [note] }));
    assert.deepEqual([lines.at(-1), details], [note, []]);
  });

  it("names the first items on one line, and counts the others", () => {
    const { lines } = layOutPlan({ ...EMPTY, review: reviewNames(verbatim("Keys"), [..."a\ncdefg"]) });
    assert.equal(lines.map(inEnglish).at(-1), "Keys: a, \\n, c, d, e and 2 more");
  });
});
