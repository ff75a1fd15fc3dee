import assert from "node:assert/strict";
import { gap } from "../../../../../src/core/coverage";
import { english, verbatim } from "../../../../../src/core/text";
import { LOCK_STATES, type LockStatus, type ScanCoverage } from "../../../../../src/features/locks/snapshot";
import { TableWriter } from "../../../../../src/vscode/panels/frame/table-writer";
import { explainLock, type LockOffer } from "../../../../../src/vscode/panels/pages/locks/lock-cause";
import { lockHeading } from "../../../../../src/vscode/panels/pages/locks/lock-heading";
import { lockTable } from "../../../../../src/vscode/panels/pages/locks/lock-rows";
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

  it("offers a recording for a lock that is stuck or held long", () => {
    const offer = { actions: ["release", "watch", "record"] };
    assert.equal(choose(lock("a", "stuck"), offer), "record");
    assert.equal(explainLock(held("a", "x", 9e6, { warning }), offer).alternative?.id, "record");
    assert.equal(choose(held("a", "x", 9e6), offer), undefined);
  });

  it("asks to allow editing only where a release would then be possible", () => {
    const leaked = held("a", "x", null);
    assert.equal(choose(leaked, { actions: [], needsEditAccess: true }), "allowRelease");
    assert.equal(choose(leaked, { actions: [] }), "reveal");
  });
});

describe("the heading of Lock Status", () => {
  it("counts no plain key, and says that the first scan is not complete", () => {
    const write = new TableWriter(english());
    const scanning = snapshot(held("a", "x", null), lock("b", "free"), lock("c", "plain"));
    assert.deepEqual(sayFacts(lockHeading(write, { now: scanning })), [
      "1 leaked",
      "2 locks",
      "Not fully checked",
      "≥ 1 held",
    ]);
    assert.deepEqual(sayFacts(lockHeading(write, { now: { ...scanning, coverage: undefined } })), [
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
