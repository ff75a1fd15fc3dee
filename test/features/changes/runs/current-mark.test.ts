import assert from "node:assert/strict";
import { coverageOf } from "../../../../src/core/coverage";
import { Failure } from "../../../../src/core/failure";
import { text } from "../../../../src/core/text";
import type { JudgedReport } from "../../../../src/features/changes/judge";
import type { CompareOptions } from "../../../../src/features/changes/mark";
import { CurrentMark } from "../../../../src/features/changes/runs/current-mark";
import { createReport } from "../sample-report";

/** A mark whose comparisons end when the test says so. */
class ManualMark {
  readonly coverage = coverageOf(0);
  readonly calls: { options: CompareOptions; signal: AbortSignal; finish(report: JudgedReport): void }[] = [];

  compare(options: CompareOptions, signal: AbortSignal): Promise<JudgedReport> {
    return new Promise((finish) => this.calls.push({ options, signal, finish }));
  }
}

async function createMarked() {
  const [current, mark] = [new CurrentMark<ManualMark>(), new ManualMark()];
  await current.take(async () => mark);
  return { current, mark };
}

/** Starts a mark that ends when the returned function is called. */
function startMark(current: CurrentMark<ManualMark>) {
  let resolve: (mark: ManualMark) => void = () => {};
  const taken = current.take(() => new Promise((done) => (resolve = done)));
  return (mark = new ManualMark()) => {
    resolve(mark);
    return taken;
  };
}

describe("the current mark", () => {
  it("goes through its phases, and has the partial report in between", async () => {
    const [current, mark, phases] = [new CurrentMark<ManualMark>(), new ManualMark(), [] as string[]];
    current.onDidChange(() => phases.push(`${current.state.phase} ${current.state.progress ?? "-"}`));
    await current.take(async (onProgress) => {
      onProgress(7);
      return mark;
    });
    const [compared, partial, whole] = [current.compare({ isPaused: true }), createReport(), createReport()];
    assert.equal(mark.calls[0]?.options.isPaused, true);
    mark.calls[0]?.options.onPartial?.(partial);
    assert.ok(current.state.report === partial && current.state.isPartial);
    mark.calls[0]?.finish(whole);
    assert.ok((await compared) === whole && current.state.report === whole && !current.state.isPartial);
    assert.deepEqual(phases, ["marking 0", "marking 7", "marked -", "comparing 0", "checking -", "marked -"]);
  });

  it("keeps the old mark if a new one fails or is stopped", async () => {
    const { current, mark } = await createMarked();
    const failure = new Failure({ code: "refused", what: text("Refused.") });
    await assert.rejects(
      current.take(() => Promise.reject(failure)),
      failure,
    );
    assert.ok(current.state.mark === mark && current.state.failure === failure);
    const finish = startMark(current);
    current.stop();
    assert.equal(await finish(), undefined);
    assert.ok(current.state.mark === mark && current.state.phase === "marked" && !current.state.failure);
  });

  it("cancels an older comparison, and ignores its late result", async () => {
    const { current, mark } = await createMarked();
    const [older, newer, report] = [current.compare(), current.compare(), createReport()];
    assert.equal(mark.calls[0]?.signal.aborted, true);
    mark.calls[1]?.finish(report);
    await newer;
    mark.calls[0]?.options.onPartial?.(createReport());
    mark.calls[0]?.finish(createReport());
    assert.equal(await older, undefined);
    assert.equal(current.state.report, report);
  });

  it("compares with the mark that is being taken, not with the old one", async () => {
    const { current } = await createMarked();
    const [finish, report] = [startMark(current), createReport()];
    const compared = current.compare();
    await finish(Object.assign(new ManualMark(), { compare: async () => report }));
    assert.equal(await compared, report);
  });

  it("stays cleared when a running mark ends", async () => {
    const { current } = await createMarked();
    const finish = startMark(current);
    current.clear();
    await finish();
    assert.deepEqual(current.state, { phase: "none" });
    assert.equal(await current.compare(), undefined);
  });
});
