import assert from "node:assert/strict";
import { columnsThatFit, fitAroundName, gridTemplate, widenColumns } from "../../../src/webview/panel/column-widths";
import { moment, sparkPath, spell, tick } from "../../../src/webview/panel/format";
import { buildLines, cellText } from "../../../src/webview/panel/lines";
import type { Cell } from "../../../src/webview/panel/protocol/table";
import { withoutEmptyColumns } from "../../../src/webview/panel/shown-columns";
import { words } from "./example";

describe("columns", () => {
  const columns = [
    { id: "a", label: "a", minWidth: 100, grow: 3 },
    { id: "b", label: "b", minWidth: 80, align: "end" as const },
    { id: "c", label: "c" },
  ];

  it("leave from the last where there is no room, and the first never", () => {
    const roomFor = (width: number) =>
      columnsThatFit(columns, width)
        .map(({ id }) => id)
        .join("");
    assert.deepEqual(
      [roomFor(300), roomFor(244), roomFor(243), roomFor(179), roomFor(10)],
      ["abc", "abc", "ab", "a", "a"],
    );
    assert.equal(gridTemplate(columns), "minmax(100px, 3fr) minmax(80px, 1fr) minmax(64px, 1fr)");
  });

  it("give way to the name, except the most important one", () => {
    const table = [
      { id: "name", label: "", minWidth: 100, essential: true, isName: true },
      { id: "state", label: "", minWidth: 150, priority: 2 },
      { id: "age", label: "", minWidth: 100, priority: 1 },
      { id: "type", label: "", minWidth: 100 },
    ];
    const layOut = (width: number, wanted: number) =>
      fitAroundName(table, width, wanted)
        .map(({ id, minWidth }) => `${id} ${minWidth}`)
        .join(", ");
    assert.equal(layOut(460, 50), "name 100, state 150, age 100, type 100");
    assert.equal(layOut(460, 200), "name 200, state 150, age 100");
    assert.equal(layOut(460, 5_000), "name 310, state 150");
    assert.equal(layOut(260, 5_000), "name 110, state 150");
  });

  it("that must tell rows apart are hidden while all rows agree", () => {
    const count = (...types: string[]) =>
      withoutEmptyColumns(
        [{ id: "type", label: "", onlyIfVaried: true }],
        types.map((type, id) => ({ id: `${id}`, cells: { type } })),
      ).length;
    assert.deepEqual([count(), count("classic", "classic"), count("classic", "share")], [0, 0, 1]);
  });

  it("of figures are as wide as the longest that was ever there", () => {
    const lines = (b: string) =>
      buildLines([{ id: "1", cells: { a: "x".repeat(99), b } }], { locale: "en", isOpen: () => true });
    const known = new Map<string, number>();
    const measure = (cell: Cell | undefined) => cellText(cell).length * 9;
    const wide = widenColumns(columns, lines("18,446,744,073,709,551,615"), known, measure).map(
      ({ minWidth }) => minWidth,
    );
    assert.deepEqual([wide[0], wide[2]], [100, undefined]);
    assert.ok((wide[1] ?? 0) > 26 * 9);
    assert.deepEqual(
      widenColumns(columns, lines("1"), known, measure).map(({ minWidth }) => minWidth),
      wide,
    );
  });
});

describe("a line of numbers", () => {
  it("begins at 0, and is interrupted where a number is not known", () => {
    assert.equal(sparkPath([0, 5, 10], 100, 10), "M0.0 10.0L50.0 5.0L100.0 0.0");
    assert.equal(sparkPath([100, null, 100], 100, 10), "M0.0 0.0h0M100.0 0.0h0");
    assert.equal(sparkPath([], 100, 10), "");
    assert.equal(sparkPath([0, 0], 100, 10), "M0.0 10.0L100.0 10.0");
    assert.equal(sparkPath([-10, 10], 100, 10), "M0.0 10.0L100.0 0.0");
  });
});

describe("times", () => {
  const at = Date.UTC(2026, 0, 2, 3, 4, 5);
  const clock = { locale: "en", utc: true };

  it("are durations in the two largest units", () => {
    const spelled = [0, 999, 59_999, 60_000, 3_599_000, 90_061_000, -5].map((ms) => spell(ms, words));
    assert.deepEqual(spelled, ["0 s", "0 s", "59 s", "1 min", "59 min 59 s", "1 d 1 h", "0 s"]);
  });

  it("have the date where that is not today's", () => {
    assert.equal(moment(at, clock, at + 1000), "03:04:05");
    assert.equal(moment(at, clock, at + 86_400_000), "Jan 2, 2026 03:04:05");
    assert.deepEqual(
      [tick(at, clock, 1000), tick(at, clock, 60_000), tick(at, clock, 86_400_000)],
      ["03:04:05", "03:04", "Jan 2"],
    );
  });
});
