import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  computeScrollTop,
  ROW_HEIGHT,
  rowsToDraw,
  tableHeight,
  topAfter,
  visibleRows,
} from "../../../src/webview/shared/scroll-geometry";

describe("the rows that are drawn", () => {
  it("are those in sight, and not many more, of as many as there are", async () => {
    const pixels = fc.integer({ min: -3_000_000, max: 3_000_000 });
    await fc.assert(
      fc.property(
        pixels,
        fc.integer({ min: 0, max: 2000 }),
        fc.integer({ min: 0, max: 100_000 }),
        (top, height, count) => {
          const seen = visibleRows({ top, height }, 22, count);
          const drawn = rowsToDraw(seen, count);
          assert.ok(0 <= drawn.from && drawn.from <= seen.from && seen.from <= seen.to && seen.to <= drawn.to);
          assert.ok(drawn.to <= count && drawn.to - drawn.from <= height / 22 + 34);
        },
      ),
    );
  });

  it("include those of which only a part can be seen", () => {
    assert.deepEqual(visibleRows({ top: -33, height: 66 }, 22, 100), { from: 1, to: 5 });
    assert.deepEqual(visibleRows({ top: 44, height: 66 }, 22, 100), { from: 0, to: 1 });
    assert.deepEqual(visibleRows({ top: 90, height: 66 }, 22, 100), { from: 0, to: 0 });
  });
});

describe("the scroll bar", () => {
  it("scrolls a small table by pixels", () => {
    const view = { height: 20 * ROW_HEIGHT, count: 1_000 };
    assert.equal(topAfter(0, 1.5 * ROW_HEIGHT, view), 1.5);
    assert.equal(computeScrollTop(1.5, view), 1.5 * ROW_HEIGHT);
    assert.equal(topAfter(0, tableHeight(1_000) - 20 * ROW_HEIGHT, view), 980);
  });

  it("reaches every row of a table that no browser could draw", () => {
    const view = { height: 20 * ROW_HEIGHT, count: 3_000_000_000 };
    const end = tableHeight(view.count) - view.height;
    assert.ok(end < 16_000_000);
    assert.equal(topAfter(0, end, view), view.count - 20);
    assert.ok(Math.abs(topAfter(0, end / 2, view) - view.count / 2) < 20);
    // A short way there goes from row to row, too.
    const half = view.count / 2;
    assert.ok(Math.abs(topAfter(half, computeScrollTop(half, view) + 3 * ROW_HEIGHT, view) - half - 3) < 0.01);
    assert.equal(topAfter(5_000, 0, view), 0);
  });
});
