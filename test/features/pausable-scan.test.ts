import assert from "node:assert/strict";
import { root } from "../../src/core/address";
import type { DiskUsageSource } from "../../src/core/contract/disk-usage";
import type { UsageStep } from "../../src/core/contract/usage";
import { coverageOf, gap, IN_PROGRESS } from "../../src/core/coverage";
import { Failure } from "../../src/core/failure";
import { text } from "../../src/core/text";
import { createDiskTask, type DiskSnapshot } from "../../src/features/disk-usage/disk-task";
import { Measurement } from "../../src/features/disk-usage/measurement";
import { PausableScan, type ScanTask } from "../../src/features/pausable-scan";
import { type UsageSnapshot, UsageTask } from "../../src/features/usage/usage-task";
import { ManualClock } from "../support/manual-clock";
import { NEVER } from "../support/session";

const TOP = root("p", "redis");
const INTERVAL_MS = 1_000;

const stepWith = (keys: number, cursor?: string): UsageStep => ({
  top: TOP,
  delimiter: ":",
  entries: Array.from({ length: keys }, (_, index) => ({ name: Buffer.from(`${cursor}:${index}`), bytes: 1 })),
  cursor,
  coverage: coverageOf(keys),
});

/** A scan of keys whose requests the test responds to. `updates` has the status and the number of keys of each update. */
function scanKeys() {
  const clock = new ManualClock();
  const updates: string[] = [];
  const requests: { cursor?: string; signal: AbortSignal; settle(response: UsageStep | Failure): void }[] = [];
  const measure = (_address: unknown, cursor: string | undefined, signal: AbortSignal) =>
    new Promise<UsageStep>((resolve, reject) => {
      requests.push({ cursor, signal, settle: (step) => (step instanceof Failure ? reject(step) : resolve(step)) });
    });
  const scan = new PausableScan<UsageSnapshot>({
    createTask: () => new UsageTask(measure, TOP),
    listener: ({ status, snapshot }) => updates.push(`${status} ${snapshot?.coverage.read ?? "-"}`),
    updateIntervalMs: INTERVAL_MS,
    clock,
  });
  const respond = async (response: UsageStep | Failure) => {
    requests.at(-1)?.settle(response);
    await clock.pass(0);
  };
  return { scan, clock, updates, requests, respond, cursors: () => requests.map(({ cursor }) => cursor) };
}

describe("a pausable scan", () => {
  it("shows the first response and the end at once, and the others once per interval", async () => {
    const { scan, clock, updates, respond } = scanKeys();
    scan.set({ paused: false });
    const skipped = gap(text("Denied."));
    await respond({ ...stepWith(1, "a"), coverage: coverageOf(1, skipped) });
    await respond(stepWith(1, "b"));
    await respond(stepWith(1, "c"));
    assert.deepEqual(updates, ["searching -", "searching 1"]);
    assert.deepEqual(scan.state.snapshot?.coverage.gaps, [skipped, IN_PROGRESS]);
    await clock.pass(INTERVAL_MS);
    await respond(stepWith(1));
    assert.deepEqual(updates.slice(2), ["searching 3", "done 4"]);
    assert.deepEqual(scan.state.snapshot?.coverage.gaps, [skipped]);
    assert.deepEqual(clock.pending, []);
  });

  it("aborts its request when paused, ignores a late response, and continues at the same cursor", async () => {
    const { scan, updates, requests, respond, cursors } = scanKeys();
    scan.set({ paused: false });
    await respond(stepWith(1, "a"));
    await respond(stepWith(1, "b"));
    scan.set({ paused: true });
    assert.equal(requests.at(-1)?.signal.aborted, true);
    await respond(stepWith(5, "c"));
    assert.equal(updates.at(-1), "paused 2");
    scan.set({ paused: false });
    await respond(stepWith(1));
    assert.deepEqual([cursors(), updates.at(-1)], [[undefined, "a", "b", "b"], "done 3"]);
  });

  it("makes one request for a read or a refresh while it is paused", async () => {
    const { scan, updates, respond, cursors } = scanKeys();
    scan.read();
    await respond(stepWith(1, "a"));
    scan.read();
    scan.refresh();
    await respond(stepWith(2, "a"));
    assert.deepEqual(updates, ["paused -", "paused 1", "paused 1", "paused 2"]);
    assert.deepEqual(cursors(), [undefined, undefined]);
  });

  it("does not start a second run for a read while it runs", () => {
    const { scan, requests } = scanKeys();
    scan.set({ paused: false });
    scan.read();
    assert.equal(requests.length, 1);
  });

  it("keeps its snapshot and its failure while paused, and retries when resumed", async () => {
    const { scan, updates, respond, cursors } = scanKeys();
    const failure = new Failure({ code: "timeout", what: text("No response.") });
    scan.set({ paused: false });
    await respond(stepWith(1, "a"));
    await respond(failure);
    scan.set({ paused: true });
    assert.deepEqual([updates.at(-1), scan.state.failure], ["failed 1", failure]);
    scan.set({ paused: false });
    await respond(stepWith(1));
    assert.deepEqual([cursors(), updates.at(-1), scan.state.failure], [[undefined, "a", "a"], "done 2", undefined]);
  });

  it("reads again after its end only for a refresh", async () => {
    const { scan, updates, respond } = scanKeys();
    scan.set({ paused: false });
    await respond(stepWith(3));
    updates.length = 0;
    scan.set({ paused: true });
    scan.set({ paused: false });
    scan.refresh();
    await respond(stepWith(1));
    assert.deepEqual([...new Set(updates)], ["searching 3", "done 1"]);
  });

  it("leaves no request and no timer when it is disposed", async () => {
    const { scan, clock, requests, respond } = scanKeys();
    scan.set({ paused: false });
    await respond(stepWith(1, "a"));
    await respond(stepWith(1, "b"));
    assert.deepEqual(clock.pending, [INTERVAL_MS]);
    scan.dispose();
    assert.deepEqual([clock.pending, requests.at(-1)?.signal.aborted], [[], true]);
  });
});

describe("the scan of keys", () => {
  it("counts each key once if it is aborted while it adds a large response", async () => {
    const step = stepWith(1_000);
    const stop = new AbortController();
    // The 100th key aborts the run, and takes longer than a time slice.
    const slow = {
      get name() {
        stop.abort();
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
        return Buffer.from("slow");
      },
    };
    const task = new UsageTask(async () => ({ ...step, entries: step.entries.with(100, slow) }), TOP);
    await assert.rejects(
      task.run(stop.signal, () => {}),
      { code: "cancelled" },
    );
    assert.deepEqual([task.isDone, task.takeSnapshot()?.coverage.gaps], [false, [IN_PROGRESS]]);
    await task.run(NEVER, () => {});
    assert.deepEqual([task.isDone, task.takeSnapshot()?.table.size], [true, 1_000]);
  });
});

describe("the scan of a directory", () => {
  it("shows an earlier measurement with its time and its parent, without a request, until it is refreshed", async () => {
    let requests = 0;
    const source: DiskUsageSource = {
      list: async () => {
        requests++;
        return { entries: [] };
      },
      measure: () => assert.fail("An empty directory has nothing to measure."),
    };
    const createTask = (): ScanTask<DiskSnapshot> => createDiskTask({ measurement: new Measurement(source, TOP) });
    const measurement = new Measurement(source, TOP);
    await measurement.run(NEVER);
    const earlier = { measurement, takenAt: 1, parent: { measurement, takenAt: 0 } };
    const clock = new ManualClock();
    const task = createDiskTask(earlier);
    const scan = new PausableScan({ createTask, task, listener: () => {}, updateIntervalMs: INTERVAL_MS, clock });
    scan.read();
    scan.set({ paused: false });
    await clock.pass(0);
    assert.deepEqual([scan.state, requests], [{ status: "done", snapshot: earlier }, 1]);
    scan.refresh();
    await clock.pass(0);
    assert.deepEqual([scan.state.status, scan.state.snapshot?.parent, requests], ["done", undefined, 2]);
  });
});
