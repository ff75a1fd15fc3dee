import assert from "node:assert/strict";
import { child, root } from "../../../src/core/address";
import { age, count, english, expiry, render, shortAge, type Text } from "../../../src/core/text";
import { AGE_TICK_MS, MovingAges, TOOLTIP_MS } from "../../../src/vscode/tree/moving-ages";
import type { ConnectionRow, NodeRow, ParentRow } from "../../../src/vscode/tree/rows";
import { ManualClock } from "../../support/manual-clock";

const top: ConnectionRow = {
  type: "connection",
  connection: { profile: { id: "p", name: "P", access: "observe" }, name: "hdfs", system: "hdfs", values: {} },
};

describe("the ages in a tree", () => {
  let clock: ManualClock;
  let ages: MovingAges;
  let shown: NodeRow[];
  let repainted: string[];

  beforeEach(() => {
    [clock, shown, repainted] = [new ManualClock(), [], []];
    ages = new MovingAges({
      clock,
      shownRows: () => shown,
      repaint: (rows) => repainted.push(...rows.map((row) => (row.type === "node" ? row.node.label : row.type))),
    });
  });

  function paint(label: string, detail: Text, parent: ParentRow = top): NodeRow {
    const address = child(root("p", "hdfs"), label);
    const node = { address, kind: "hdfs.file", label, detail: [detail], icon: "", expandable: false, readable: true };
    const row: NodeRow = { type: "node", node, parent };
    shown.push(row);
    ages.painted(row);
    return row;
  }

  async function repaintedWithin(ms: number): Promise<string[]> {
    await clock.pass(ms);
    return repainted.splice(0);
  }

  it("repaint only the rows whose text has changed", async () => {
    paint("record", shortAge(clock.now()));
    paint("file", age(clock.now() - 45_000));
    paint("old", age(clock.now() - 7_200_000));
    assert.deepEqual(await repaintedWithin(AGE_TICK_MS), ["record"]);
    assert.deepEqual(await repaintedWithin(AGE_TICK_MS), ["record", "file"]);
    assert.deepEqual(await repaintedWithin(AGE_TICK_MS), ["record"]);
  });

  it("count a TTL down in minutes, and in steps of ten seconds at its end", async () => {
    const ttl = expiry(clock.now() + 180_000);
    paint("key", ttl);
    const texts: string[] = [];
    for (let tick = 0; tick < 30; tick++)
      if ((await repaintedWithin(AGE_TICK_MS)).length) texts.push(render(ttl, { ...english(), now: clock.now() }));
    const seconds = [90, 80, 70, 60, 50, 40, 30, 20, 10].map((left) => `TTL ≤ ${left} s`);
    assert.deepEqual(texts, ["TTL 2 min", "TTL 1 min", ...seconds, "may have expired"]);
  });

  it("write a TTL as a page does, without its seconds", () => {
    const say = (seconds: number) => render(expiry(clock.now() + seconds * 1_000), { ...english(), now: clock.now() });
    assert.deepEqual([6_270, 3_599, 200_000].map(say), ["TTL 1 h 44 min", "TTL 59 min", "TTL 2 d 7 h"]);
  });

  it("need no timer without an age, or while the view is hidden, and catch up when it is shown", async () => {
    paint("topic", count(3));
    assert.deepEqual(clock.pending, []);
    paint("record", shortAge(clock.now()));
    ages.setVisible(false);
    assert.deepEqual([clock.pending, await repaintedWithin(300_000)], [[], []]);
    ages.setVisible(true);
    assert.deepEqual(repainted, ["record"]);
    shown = [];
    await clock.pass(AGE_TICK_MS);
    assert.deepEqual(clock.pending, []);
  });

  it("leave the row with a tooltip and those above it alone, but not for ever", async () => {
    const directory = paint("directory", shortAge(clock.now()));
    ages.setTooltip(paint("hovered", shortAge(clock.now()), directory));
    paint("other", shortAge(clock.now()), directory);
    assert.deepEqual(new Set(await repaintedWithin(TOOLTIP_MS - 1)), new Set(["other"]));
    assert.deepEqual(await repaintedWithin(1), ["directory", "hovered", "other"]);
  });

  it("repaint many rows in several steps", async () => {
    for (let index = 0; index < 700; index++) paint(`${index}`, age(clock.now() - 55_000));
    assert.equal((await repaintedWithin(AGE_TICK_MS)).length, 500);
    assert.equal((await repaintedWithin(AGE_TICK_MS)).length, 200);
  });
});
