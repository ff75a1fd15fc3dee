import assert from "node:assert/strict";
import { EngineClock } from "../../../src/connections/containers/engine-clock";

const NOW = Date.UTC(2026, 10, 24, 12);

/** The clock after a response that took 20 ms, from an engine that is ahead by some time. */
const ask = (clock: EngineClock, aheadMs: number, sentAt = NOW): EngineClock =>
  clock.adjust(new Date(sentAt + 10 + aheadMs).toUTCString(), sentAt, sentAt + 20);

describe("an engine's clock", () => {
  it("is found within a second, and then stays the same at any moment", () => {
    for (const aheadMs of [0, -3_000, -30_400, 60_250, -86_400_000]) {
      let clock = new EngineClock();
      const seen = new Set<EngineClock>();
      for (let round = 0; round < 200; round++) {
        clock = ask(clock, aheadMs, NOW + round * 137);
        seen.add(clock);
        assert.ok(Math.abs(clock.offsetMs - aheadMs) <= 1_020, `${clock.offsetMs} for ${aheadMs}`);
      }
      assert.equal(seen.size, 1);
    }
  });

  it("is ours again once it has been set, and without a header", () => {
    assert.equal(ask(ask(new EngineClock(), -30_000), 0).offsetMs, 0);
    assert.equal(new EngineClock().adjust(undefined, NOW, NOW).offsetMs, 0);
  });

  it("converts in both directions, but not a time that has not come", () => {
    const clock = new EngineClock(-30_000);
    assert.equal(clock.parse("2026-11-24T11:59:30Z"), NOW);
    assert.deepEqual([clock.formatSince(NOW + 500), clock.formatUntil(NOW + 500)].map(Number), [
      NOW / 1e3 - 30,
      NOW / 1e3 - 29.5,
    ]);
    assert.deepEqual([clock.parse("0001-01-01T00:00:00Z"), clock.parse("")], [0, 0]);
  });
});
