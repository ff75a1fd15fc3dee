import assert from "node:assert/strict";
import { pollSync } from "../../dev/servers/polling";

describe("polling that blocks the thread", () => {
  it("ends with the first check that succeeds", () => {
    let checks = 0;
    assert.equal(
      pollSync(() => ++checks === 3, 600_000, 1),
      true,
    );
    assert.equal(checks, 3);
  });

  it("returns false when the time is over", () => {
    let checks = 0;
    assert.equal(
      pollSync(() => ++checks === 2, 0, 1),
      false,
    );
    assert.equal(checks, 1);
  });
});
