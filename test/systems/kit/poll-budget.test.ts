import assert from "node:assert/strict";
import { child, root } from "../../../src/core/address";
import { PollBudget } from "../../../src/systems/kit/poll-budget";

const price = (costs: readonly number[]) =>
  costs.map((cost, index) => ({ cost, level: { parent: child(root("p", "c"), `${index}`), nodes: [], limit: 500 } }));
const HUNDRED = price(Array(100).fill(1));

describe("the budget of polls", () => {
  it("confirms all levels of a quiet server, also right after a change", () => {
    const budget = new PollBudget(25);
    for (const revision of "aaaabbbbcccc")
      assert.deepEqual(budget.assignSignals(HUNDRED, revision), Array(100).fill({ revision }));
  });

  for (const hasRevision of [true, false])
    it(`lets the levels take turns on a server ${hasRevision ? "that is busy" : "without a revision"}`, () => {
      const budget = new PollBudget(25);
      const turns = Array.from({ length: 20 }, (_, probe) =>
        budget
          .assignSignals(HUNDRED, hasRevision ? `${probe}` : undefined)
          .flatMap((signal, index) => (signal === "never" ? [] : [index])),
      ).slice(-4);
      assert.deepEqual(
        turns.map(({ length }) => length),
        [25, 25, 25, 25],
      );
      assert.equal(new Set(turns.flat()).size, 100);
    });

  it("does not follow a level that would keep the others waiting", () => {
    const levels = price([51, 50, Number.POSITIVE_INFINITY, 1]);
    assert.deepEqual(new PollBudget(25).assignSignals(levels), ["never", "list", "never", "list"]);
  });
});
