import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import { verbatim } from "../../../src/core/text";
import { MetricsHistory } from "../../../src/features/overview/metrics-history";
import { buildCounter, buildGauge } from "../../../src/systems/kit/metrics";

describe("the history of a server's metrics", () => {
  let history: MetricsHistory;
  beforeEach(() => {
    history = new MetricsHistory();
  });

  function add(second: number, totals: Record<string, bigint | undefined>, uptimeMs?: number) {
    const written = new Map(Object.entries(totals));
    const gauge = buildGauge("keys", verbatim("Keys"), 7, "");
    const metrics = [buildCounter("all", verbatim("All"), written, ""), gauge, gauge, gauge, gauge] as const;
    const topics = { parent: root("dev", "kafka"), written };
    const snapshot = history.add(second * 1_000, { about: [], missing: [], metrics, topics, uptimeMs });
    return { ...snapshot, rate: snapshot.metrics[0] ?? assert.fail() };
  }

  it("adds the growth of all counters, exactly beyond 2⁵³", () => {
    assert.equal(add(0, { a: 2n ** 60n, b: 0n }).rate.isMeasuring, true);
    const { rate, getTopicRates } = add(5, { a: 2n ** 60n + 5n, b: 45n });
    assert.deepEqual([rate.value, getTopicRates("a"), getTopicRates("b")], [10, [null, 1], [null, 9]]);
  });

  for (const [name, totals, uptimeMs] of [
    ["a counter has fallen, although the sum has grown", { a: 1n, b: 900n }],
    ["a process was replaced", { a: 100n, c: 900n }],
    ["a process is gone", { a: 900n }],
    ["the server has restarted and passed its old counter", { a: 500n, b: 500n }, 3_000],
  ] as const)
    it(`has a break if ${name}`, () => {
      add(0, { a: 90n, b: 90n });
      add(5, { a: 100n, b: 100n });
      add(10, totals, uptimeMs);
      assert.deepEqual(add(15, totals).rate.values, [null, 4, null, 0]);
    });

  it("calls the sum unknown if one part is, and keeps the rates of the others", () => {
    add(0, { a: 0n, b: 0n });
    const { rate, getTopicRates } = add(5, { a: 5n, b: undefined });
    assert.deepEqual([rate.value, rate.isMeasuring], [undefined, false]);
    assert.deepEqual([getTopicRates("a").at(-1), getTopicRates("b").at(-1)], [1, null]);
  });

  it("draws no line across an interruption", () => {
    add(0, { a: 0n });
    history.interrupt();
    const { rate, metrics } = add(5, { a: 5n });
    assert.deepEqual([rate.value, metrics[1]?.values], [undefined, [7, null, 7]]);
  });

  it("takes no rate from two refreshes in a moment, and starts anew if the clock is set back", () => {
    add(10, { a: 0n });
    add(15, { a: 5n });
    assert.equal(add(15.01, { a: 6n }).rate.value, 1);
    assert.deepEqual(add(2, { a: 7n }).times, [2_000]);
  });
});
