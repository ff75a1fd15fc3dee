import assert from "node:assert/strict";
import { root } from "../../../../src/core/address";
import { coverageOf, gap } from "../../../../src/core/coverage";
import { english, renderAll, text } from "../../../../src/core/text";
import type { ChangeKind } from "../../../../src/features/changes/change";
import { summarizeMark } from "../../../../src/features/changes/runs/mark-summary";
import { createReport } from "../sample-report";

describe("the mark in the status bar", () => {
  const mark = { takenAt: 0, coverage: coverageOf(1) };
  const describeAt = (now: number, state: Parameters<typeof summarizeMark>[0]) =>
    renderAll(summarizeMark(state, now)?.parts, { ...english(), now });
  const buildReport = (...kinds: ChangeKind[]) =>
    createReport({
      comparedAt: 0,
      changes: kinds.map((kind) => ({ kind, address: root("local", "redis"), name: { path: "key" } })),
      found: [{ rule: "no-expiry" as const, subject: "cart:*", text: text("No time to live."), items: [] }],
      coverage: coverageOf(1),
    });

  it("is hidden without a mark, and then shows its age", () => {
    assert.equal(summarizeMark({ phase: "none" }, 0), undefined);
    const ages = [0, 12_000, 180_000].map((now) => describeAt(now, { phase: "marked", mark }));
    assert.deepEqual(ages, ["Marked just now", "Marked 12 s ago", "Marked 3m ago"]);
  });

  it("shows the counts and findings of a comparison", () => {
    const state = { phase: "marked" as const, mark, report: buildReport("deleted", "added", "added") };
    assert.equal(describeAt(0, state), "2 added · 1 deleted");
    assert.equal(summarizeMark(state, 0)?.findings, 1);
  });

  it("counts an earlier finding that is still there, and a repeated one once", () => {
    const { found } = buildReport();
    const rechecked = found.flatMap((one) => [
      { ...one, status: "stillThere" as const, isRepeated: true },
      { ...one, subject: "login:*", status: "stillThere" as const, isRepeated: false },
      { ...one, subject: "user:*", status: "gone" as const, isRepeated: false },
    ]);
    const state = { phase: "marked" as const, mark, report: createReport({ found, rechecked }) };
    assert.deepEqual(
      [describeAt(0, state), summarizeMark(state, 0)?.findings],
      ["No changes · 2 findings still there · 1 finding gone", 2],
    );
  });

  it("does not count a key that expired on schedule as deleted", () => {
    const report = buildReport("deleted", "deleted");
    const changes = report.changes.map((change, at) => (at ? { ...change, isExpired: true as const } : change));
    assert.equal(describeAt(0, { phase: "marked", mark, report: { ...report, changes } }), "1 deleted");
  });

  it("does not claim that nothing changed where it could not look", () => {
    const report = { ...buildReport(), coverage: coverageOf(0, gap(text("refresh failed"))) };
    assert.equal(describeAt(0, { phase: "marked", mark, report }), "No changes · partial result");
  });
});
