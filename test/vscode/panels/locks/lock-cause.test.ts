import assert from "node:assert/strict";
import { gap } from "../../../../src/core/coverage";
import { english, verbatim } from "../../../../src/core/text";
import { LOCK_STATES, type LockStatus, type ScanCoverage } from "../../../../src/features/locks/snapshot";
import { LockTrends, MAX_POINTS, MAX_TRENDS } from "../../../../src/features/locks/trends";
import { explainLock, type LockOffer } from "../../../../src/vscode/panels/locks/lock-cause";
import { lockDetails } from "../../../../src/vscode/panels/locks/lock-details";
import { lockFrame } from "../../../../src/vscode/panels/locks/lock-frame";
import { lockTable } from "../../../../src/vscode/panels/locks/lock-rows";
import { sayFacts } from "../monitors/say-facts";
import { at, held, holder, lock, snapshot, split, TAKEN_AT } from "./snapshot";

describe("the button of a lock's cause", () => {
  const choose = (status: LockStatus, offer: LockOffer = { actions: ["release", "watch"] }) =>
    explainLock(status, offer).button?.id;
  const warning = verbatim("held long");

  it("releases only what is forgotten, or left without a quorum for long", () => {
    const releasing = LOCK_STATES.filter(
      (state) => choose(lock("a", state, { masters: [at("m", "x", null)] })) === "release",
    );
    assert.deepEqual(releasing, ["split", "leaked", "residue"]);
    assert.deepEqual([choose(held("a", "x", 9e6, { warning })), choose(split("a"))], ["release", "watch"]);
  });

  it("does not release a lock whose holder is alive", () => {
    const connected = held("a", "x", null, { holders: [holder("x", { client: { id: "7", address: "h:1" } })] });
    for (const status of [lock("a", "stuck"), connected, lock("a", "held", { warning, endsWithSession: true })])
      assert.equal(choose(status), "watch");
  });

  it("asks to allow editing only where a release would then be possible", () => {
    const leaked = held("a", "x", null);
    assert.equal(choose(leaked, { actions: [], needsEditAccess: true }), "allowRelease");
    assert.equal(choose(leaked, { actions: [] }), "reveal");
  });
});

describe("the chart of a lock", () => {
  function draw(...samples: LockStatus[]) {
    const trends = new LockTrends();
    const all = samples.map((one, time) =>
      lockDetails(snapshot(one), one, english(), { actions: [], trend: trends.record(one, time, 1) }),
    );
    const chart = all.at(-1)?.sections[1];
    if (chart?.kind !== "chart") return undefined;
    return [chart.title, chart.unit, chart.series[0]?.values];
  }

  it("has the time to live, with a gap where that was unknown", () => {
    assert.deepEqual(draw(held("a", "x", 9_000), lock("a", "unknown"), held("a", "x", 30_000)), [
      "Time to Live",
      "seconds",
      [9, null, 30],
    ]);
  });

  it("has the waiters or the hold time of a lock that never expires", () => {
    const waiters = { count: 3, exact: true };
    assert.deepEqual(draw(held("a", "x", null), held("a", "x", null, { waiters })), [
      "Waiters over Time",
      "clients",
      [null, 3],
    ]);
    assert.deepEqual(draw(held("a", "x", null, { heldForMs: 600_000 }), lock("a", "free")), [
      "Hold Time",
      "minutes",
      [10, 0],
    ]);
  });

  it("is left out for one hold that nobody waits for", () => {
    assert.equal(draw(...[600_000, 605_000].map((heldForMs) => held("a", "x", null, { heldForMs }))), undefined);
  });

  it("keeps each sample once, starts again after a pause, and is bounded", () => {
    const trends = new LockTrends();
    const record = (name: string, time: number) => trends.record(held(name, "x", 1), time, 1_000).length;
    assert.deepEqual([record("a", 0), record("a", 0), record("a", 1), record("a", 600_000)], [1, 1, 2, 1]);
    assert.equal(Array.from({ length: 1_000 }, (_, time) => record("b", time)).at(-1), MAX_POINTS);
    for (let other = 0; other < MAX_TRENDS; other++) record(`${other}`, 0);
    assert.equal(record("b", 1_000), 1);
  });
});

describe("the heading of Lock Status", () => {
  it("counts no plain key, and says that the first scan is not complete", () => {
    const scanning = snapshot(held("a", "x", null), lock("b", "free"), lock("c", "plain"));
    assert.deepEqual(sayFacts(lockFrame(english(), scanning)), [
      "1 leaked",
      "2 locks",
      "Not fully checked",
      "≥ 1 held",
    ]);
    assert.deepEqual(sayFacts(lockFrame(english(), { ...scanning, coverage: undefined })), [
      "1 leaked",
      "2 locks",
      "1 held",
    ]);
  });
});

describe("the line about the scan for locks", () => {
  it("is left out only if a complete scan is recent and has found locks", async () => {
    const hasLine = async (age: number, gaps: ScanCoverage["gaps"], ...locks: LockStatus[]) => {
      const coverage = { read: 9, gaps, text: verbatim("Scanned."), completeAt: TAKEN_AT - age };
      return "scan" in (await lockTable({ ...snapshot(...locks), coverage }, english()));
    };
    const one = held("a", "x", 1);
    assert.equal(await hasLine(0, [], one), false);
    assert.equal(await hasLine(60_000, [], one), true);
    assert.equal(await hasLine(0, [gap(verbatim("denied"))], one), true);
    assert.equal(await hasLine(0, []), true);
  });
});
