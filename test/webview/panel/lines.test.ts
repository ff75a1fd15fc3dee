import assert from "node:assert/strict";
import * as fc from "fast-check";
import {
  buildLines,
  compareKeys,
  filterRows,
  foldEffect,
  type LineOptions,
  nextSort,
  sortKey,
  sortRows,
} from "../../../src/webview/panel/lines";
import type { Cell, Row } from "../../../src/webview/panel/protocol/table";
import { keyTarget } from "../../../src/webview/shared/scroll-geometry";

const row = (id: string, lag: string, parent?: string): Row => ({ id, parent, cells: { name: id, lag } });
const ROWS = [
  row("orders", "5"),
  row("orders/0", "4", "orders"),
  row("orders/1", "1", "orders"),
  row("pay", "9"),
  row("pay/0", "9", "pay"),
];
const show = (rows: readonly Row[], options: Partial<LineOptions> = {}) =>
  buildLines(rows, { locale: "en", isOpen: () => true, ...options }).map(
    ({ row: { id }, level, position, size, open }) =>
      `${level} ${position}/${size} ${id}${open === undefined ? "" : open ? " -" : " +"}`,
  );

describe("the lines of a table", () => {
  it("stand below what they belong to, and are sorted among themselves", () => {
    assert.deepEqual(show(ROWS, { sort: { column: "lag", descending: true } }), [
      "1 1/2 pay -",
      "2 1/1 pay/0",
      "1 2/2 orders -",
      "2 1/2 orders/0",
      "2 2/2 orders/1",
    ]);
  });

  it("are folded away", () => {
    assert.deepEqual(show(ROWS, { isOpen: (id) => id === "pay" }), ["1 1/2 orders +", "1 2/2 pay -", "2 1/1 pay/0"]);
  });

  it("are kept by a filter with what they belong to, and with what belongs to them", () => {
    assert.deepEqual(show(ROWS, { filter: "orders/1", isOpen: () => false }), ["1 1/1 orders -", "2 1/1 orders/1"]);
    assert.deepEqual(show(ROWS, { filter: "pay*" }), ["1 1/1 pay -", "2 1/1 pay/0"]);
    assert.deepEqual(show(ROWS, { filter: "orders" }), ["1 1/1 orders -", "2 1/2 orders/0", "2 2/2 orders/1"]);
  });

  it("are not lost where what they belong to is unknown, or is themselves", () => {
    assert.deepEqual(show([row("a", "1", "gone"), row("b", "1", "b")]), ["1 1/2 a", "1 2/2 b"]);
  });
});

describe("the keys of a table", () => {
  const lines = buildLines(ROWS, { locale: "en", isOpen: (id) => id === "orders" });

  it("go from line to line and stop at the ends", () => {
    const to = (key: string, active: number) => keyTarget(key, { count: 50, active, page: 10 });
    assert.deepEqual([to("ArrowDown", -1), to("ArrowDown", 49), to("ArrowUp", 0), to("ArrowUp", -1)], [0, 49, 0, 49]);
    assert.deepEqual(
      [to("PageDown", 45), to("PageUp", 3), to("Home", 9), to("End", 9), to("x", 9)],
      [49, 0, 0, 49, undefined],
    );
    assert.equal(keyTarget("End", { count: 0, active: -1, page: 10 }), undefined);
  });

  it("fold and unfold, and go up and down between them", () => {
    assert.equal(foldEffect("ArrowRight", lines, 0), undefined);
    assert.deepEqual(foldEffect("ArrowLeft", lines, 0), { open: false });
    assert.deepEqual(foldEffect("ArrowLeft", lines, 2), { to: 0 });
    assert.deepEqual(foldEffect("ArrowRight", lines, 3), { open: true });
    assert.equal(foldEffect("ArrowLeft", lines, 3), undefined);
    assert.equal(foldEffect("ArrowRight", lines, 1), undefined);
  });
});

const group = (id: string, text: string, search: string, state: readonly string[]): Row => ({
  id,
  cells: { name: { text }, lag: "12", trend: { kind: "spark", values: [], title: "hidden words" } },
  search,
  facets: { state, topic: ["a", id] },
});
const GROUPS = [group("1", "Orders", "invoices\nrefunds", ["OK"]), group("2", "payments", "", ["Stalled", "OK"])];
const ids = (filter: string, facets: Record<string, readonly string[]> = {}) =>
  filterRows(GROUPS, { filter, facets }).map(({ id }) => id);

describe("narrowing a table", () => {
  it("finds a part of a cell or of the search text, in any case", () => {
    assert.deepEqual(ids("ORD"), ["1"]);
    assert.deepEqual(ids("refund"), ["1"]);
    assert.deepEqual(ids("12"), ["1", "2"]);
    assert.deepEqual(ids("hidden"), [], "a title is not a text of the row");
  });

  it("reads * and ? as a pattern of a whole text", () => {
    assert.deepEqual(ids("pay*s"), ["2"]);
    assert.deepEqual(ids("pay?"), []);
    assert.deepEqual(ids("re*ds"), ["1"], "each line of the search text is a text");
    assert.deepEqual(ids("inv*ds"), []);
    assert.deepEqual(ids("(*"), [], "what means something in a regular expression is only a character");
  });

  it("wants one value of each facet in which something is chosen", () => {
    assert.deepEqual(ids("", { state: ["OK"] }), ["1", "2"]);
    assert.deepEqual(ids("", { state: ["Stalled", "Stopped"] }), ["2"]);
    assert.deepEqual(ids("", { state: ["OK"], topic: ["1"] }), ["1"]);
    assert.deepEqual(ids("", { state: [], unknown: ["x"] }), []);
  });

  it("hands back the very rows where nothing is chosen", () => {
    assert.equal(filterRows(GROUPS, { filter: "  ", facets: { state: [] } }), GROUPS);
  });
});

const only = (cell: Cell | undefined): Row["cells"] => (cell === undefined ? {} : { value: cell });
const rows = (cells: readonly (Cell | undefined)[]): Row[] =>
  cells.map((cell, index) => ({ id: `${index}`, cells: only(cell) }));
const sorted = (cells: readonly (Cell | undefined)[], descending = false): string[] =>
  sortRows(rows(cells), { column: "value", descending }, "en").map(({ id }) => id);

describe("sorting a table", () => {
  it("compares decimal digits as numbers of any size", async () => {
    assert.deepEqual(sorted(["9007199254740993", "9007199254740992", "18446744073709551615", "-5", "7"]), [
      "3",
      "4",
      "1",
      "0",
      "2",
    ]);
    const words = new Intl.Collator("en");
    await fc.assert(
      fc.property(fc.bigInt(), fc.bigInt(), (one, other) => {
        const expected = one < other ? -1 : one > other ? 1 : 0;
        assert.equal(compareKeys(sortKey(`${one}`), sortKey(`${other}`), words), expected);
      }),
    );
  });

  it("puts what is not there last, whichever way", () => {
    const spark: Cell = { kind: "spark", values: [1, null], title: "" };
    assert.deepEqual(sorted([undefined, "b", "", "a", { text: "", sort: Number.NaN }]), ["3", "1", "0", "2", "4"]);
    assert.deepEqual(sorted([undefined, "b", "", "a"], true), ["1", "3", "0", "2"]);
    assert.deepEqual(sorted([{ kind: "bar", marks: [], title: "" }, spark], true), ["1", "0"]);
  });

  it("keeps the host's order where cells are the same, both ways", () => {
    const same = [{ text: "x" }, { text: "X" }, { text: "x" }];
    assert.deepEqual(sorted(same), ["0", "1", "2"]);
    assert.deepEqual(sorted(same, true), ["0", "1", "2"]);
  });

  it("prefers what a cell says that it is compared by", () => {
    assert.deepEqual(sorted([{ text: "1,000", sort: "1000" }, { text: "9", sort: 9 }, "topic-10", "topic-9"]), [
      "1",
      "0",
      "3",
      "2",
    ]);
    const down = (to: number): Cell => ({ kind: "countdown", to });
    const up = (from: number): Cell => ({ kind: "countup", from });
    assert.deepEqual(sorted([down(30), down(10), down(20)]), ["1", "2", "0"]);
    assert.deepEqual(
      sorted([up(30), up(10), up(20)]),
      ["0", "2", "1"],
      "the shortest time that has passed comes first",
    );
  });

  it("goes one way, the other way, and back to the host's order", () => {
    const first = nextSort(undefined, "lag", true);
    assert.deepEqual(first, { column: "lag", descending: true });
    const second = nextSort(first, "lag", true);
    assert.deepEqual(second, { column: "lag", descending: false });
    assert.equal(nextSort(second, "lag", true), undefined);
    assert.deepEqual(nextSort(second, "group", false), { column: "group", descending: false });
  });
});
