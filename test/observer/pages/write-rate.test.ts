import assert from "node:assert/strict";
import { WriteRate } from "../../../src/observer/pages/write-rate";

describe("the rate of a page", () => {
  it("is unknown at first, after a long pause, and after its topic was created again", () => {
    const rate = new WriteRate();
    const big = 2n ** 60n;
    assert.deepEqual(
      [
        rate.add(0, big),
        rate.add(100, big + 9n),
        rate.add(5_000, big + 10n),
        rate.add(90_000, big + 20n),
        rate.add(95_000, 0n),
        rate.add(100_000, 5n),
      ],
      [undefined, undefined, 2, undefined, undefined, 1],
    );
  });
});
