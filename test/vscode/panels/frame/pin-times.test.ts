import assert from "node:assert/strict";
import { pinTimes } from "../../../../src/vscode/panels/frame/pin-times";

describe("the typed range of a search", () => {
  const now = Date.parse("2026-03-04T10:00Z");

  it("gets the instants of relative times, in the page's zone", () => {
    const { from, to } = pinTimes({ from: { at: "17:25" }, to: { at: "10m" }, timeZone: "Asia/Shanghai" }, now);
    assert.deepEqual([from, to], [{ time: Date.parse("2026-03-04T09:25Z") }, { time: now - 600_000 }]);
  });

  it("keeps a date, and a mistake for the search to report", () => {
    const query = { from: { at: "2026-03-01" }, to: { at: "soon" } };
    assert.deepEqual(pinTimes(query, now), query);
  });
});
