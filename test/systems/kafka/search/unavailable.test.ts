import assert from "node:assert/strict";
import { markUnavailable, searchCoverage } from "../../../../src/systems/kafka/search/coverage";
import type { SearchRange, SearchState } from "../../../../src/systems/kafka/search/ranges";
import { say } from "../../../support/session";

describe("followed partitions that fail together", () => {
  it("have one gap for each topic", () => {
    const toRange = (topic: string, partition: number) =>
      ({ topic, partition, start: 0n, low: 5n, high: 5n, end: 5n }) as SearchRange;
    const ranges = [toRange("rides", 0), toRange("rides", 1), toRange("rides", 2), toRange("fares", 4)];
    markUnavailable(ranges);
    assert.deepEqual(
      searchCoverage({ ranges, skipped: [] } as unknown as SearchState).gaps.map(({ why }) => say(why)),
      [
        "Partitions 0, 1, 2 of the topic rides are not available at the moment.",
        "Partition 4 of the topic fares is not available at the moment.",
      ],
    );
  });
});
