import assert from "node:assert/strict";
import { root } from "../../../src/core/address";
import { gap, IN_PROGRESS } from "../../../src/core/coverage";
import { english, renderAll, verbatim } from "../../../src/core/text";
import type { GroupLag, VerdictState } from "../../../src/features/lag/snapshot";
import type { ScanCoverage } from "../../../src/features/locks/snapshot";
import { findInGroups, findInJobs, findInLocks } from "../../../src/features/trouble/findings";
import { type ConnectionFindings, summarizeTrouble } from "../../../src/features/trouble/summary";
import { group, jobQueue, snapshot, verdict } from "../../vscode/panels/pages/lag/snapshot";

type Result = ConnectionFindings["result"];

const summarize = (...results: Result[]) =>
  summarizeTrouble(
    "lag",
    results.map((result, at) => ({ connection: root("dev", `c${at}`), result })),
  );

function say(...results: Result[]): string | undefined {
  const summary = summarize(...results);
  return summary && `${summary.level}: ${renderAll(summary.words, english())}`;
}

const judged = (state: VerdictState, more: Partial<GroupLag> = {}) =>
  group(state.toLowerCase(), [], { verdict: verdict(state), ...more });
const groups = (...rows: GroupLag[]) => findInGroups(snapshot(rows), true);
const jobs = (...rows: GroupLag[]) => findInJobs(snapshot(rows));
const why = verbatim("why");

describe("the line about a profile's trouble", () => {
  it("counts the states of all connections, and leads to the worst row of each", () => {
    const results = [groups(judged("FALLING_BEHIND"), judged("OK")), groups(judged("STALLED"))];
    assert.equal(say(...results), "error: 1 stalled · 1 falling behind");
    assert.deepEqual(summarize(...results)?.target, {
      connection: root("dev", "c1"),
      id: "stalled",
      state: "STALLED",
      others: [{ connection: root("dev", "c0"), id: "falling_behind", state: "FALLING_BEHIND" }],
    });
  });

  it("says how long groups have been stalled, unless that is only a lower bound", () => {
    const stalled = (minutes: number, isLowerBound = false) =>
      judged("STALLED", { verdict: verdict("STALLED", { stalledFor: minutes * 60_000, isLowerBound }) });
    assert.equal(say(groups(stalled(17.5))), "error: 1 stalled for 17 min");
    assert.equal(say(groups(stalled(6), stalled(17))), "error: 2 stalled for up to 17 min");
    assert.equal(say(groups(stalled(6, true), stalled(17))), "error: 2 stalled");
  });

  it("is calm about idle groups, and follows the user's levels", () => {
    assert.equal(say(groups(judged("OK"), judged("IDLE"), judged("STOPPED", { level: "off" }))), "ok: OK");
    assert.equal(say(groups(judged("STOPPED", { level: "warning" }))), "warning: 1 stopped");
    assert.equal(say(groups()), "ok: none found");
  });

  it("does not say OK while a group is silent, is being measured, or is unknown", () => {
    const measuring = judged("UNKNOWN", { verdict: verdict("UNKNOWN", { inputs: { spanMs: 0 } }) });
    assert.equal(
      say(groups(judged("SILENT"), measuring, judged("UNKNOWN"))),
      "info: 1 silent · 1 being measured · 1 unknown",
    );
  });

  it("does not say OK while the past or another connection is still being read", () => {
    const reading = findInGroups({ ...snapshot([judged("OK")]), past: { state: "reading", since: 0 } }, false);
    assert.equal(say(reading), "unknown: checking…");
    assert.equal(say(groups(judged("OK")), { cause: "checking", why }), "unknown: checking…");
    assert.equal(say(groups(judged("STALLED")), reading), "error: 1 stalled · checking…");
  });

  it("adds up failed jobs apart from the groups, and says if some cannot be counted", () => {
    const rows = [jobQueue("mail", 2), jobQueue("receipts", 3), judged("STALLED")];
    assert.deepEqual([say(jobs(...rows)), say(groups(...rows))], ["warning: 5 jobs failed", "error: 1 stalled"]);
    assert.equal(say(jobs(jobQueue("celery", undefined))), "unknown: not fully checked");
  });

  it("names a connection that was not read, and absent if none is in use", () => {
    assert.equal(say(groups(judged("OK")), { cause: "trace", why }), "unknown: OK · c1 not checked");
    assert.equal(say(groups(), { cause: "failed", why }), "unknown: c1 not checked");
    assert.equal(say(groups(judged("STALLED")), { cause: "closed", why }), "error: 1 stalled · c1 not checked");
    assert.equal(say({ cause: "closed", why }, { cause: "failed", why }), "unknown: unknown");
    assert.equal(say({ cause: "closed", why }), undefined);
  });

  it("is partial until the scan for locks has been complete once", () => {
    const scanned = (more: Partial<ScanCoverage>) =>
      say(
        findInLocks({
          takenAt: 0,
          masters: [],
          locks: [],
          missing: [],
          coverage: { read: 1, gaps: [IN_PROGRESS], text: why, ...more },
        }),
      );
    assert.equal(scanned({}), "unknown: not fully checked");
    assert.equal(scanned({ completeAt: 1 }), "ok: none found");
    assert.equal(scanned({ completeAt: 1, gaps: [gap(why)] }), "unknown: not fully checked");
  });
});
