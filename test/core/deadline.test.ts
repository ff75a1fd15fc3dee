import assert from "node:assert/strict";
import { getEventListeners, setMaxListeners } from "node:events";
import { stat } from "node:fs/promises";
import { setImmediate } from "node:timers/promises";
import { pause, TimeSlice, timedOut, withDeadline } from "../../src/core/deadline";
import { hasCode } from "../../src/core/failure";
import { verbatim } from "../../src/core/text";

const what = verbatim("Redis at localhost:1");
const never = new AbortController().signal;

describe("withDeadline", () => {
  it("passes the result on", async () => {
    assert.equal(await withDeadline(what, 1_000, never, async () => 42), 42);
  });

  it("lets many calls share a signal without a warning of a leak", async () => {
    const { signal } = new AbortController();
    const warnings: string[] = [];
    const record = ({ name }: Error) => warnings.push(name);
    process.on("warning", record);
    // The default depends on the version of Node.
    setMaxListeners(10, signal);
    await Promise.all(Array.from({ length: 20 }, () => withDeadline(what, 60_000, signal, () => setImmediate())));
    process.off("warning", record);
    assert.deepEqual([warnings, getEventListeners(signal, "abort")], [[], []]);
  });

  it("ends a call that never answers, tells the callee, and names what was waited for", async () => {
    let told: AbortSignal | undefined;
    const call = withDeadline(what, 20, never, (signal) => {
      told = signal;
      return new Promise<never>(() => {});
    });
    await assert.rejects(
      call,
      (error: Error) => hasCode(error, "timeout") && /Redis at localhost:1/.test(error.message),
    );
    assert.equal(told?.aborted, true);
  });

  it("does not count our own work as the server's silence", async () => {
    const work = async (signal: AbortSignal) => {
      const slice = new TimeSlice();
      // Several times the timeout, in slices between which timers run.
      for (const end = performance.now() + 1_000; performance.now() < end;) {
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
        await slice.next(signal);
      }
      return "done";
    };
    assert.equal(await withDeadline(what, 300, never, work), "done");
  });

  it("ends at once when the caller leaves", async () => {
    const controller = new AbortController();
    const call = withDeadline(what, 60_000, controller.signal, () => new Promise<never>(() => {}));
    controller.abort();
    await assert.rejects(call, (error) => hasCode(error, "cancelled"));
    await assert.rejects(
      withDeadline(what, 60_000, controller.signal, async () => assert.fail("called all the same")),
      (error) => hasCode(error, "cancelled"),
    );
  });

  it("keeps the failure of the call, and a late one harms nobody", async () => {
    await assert.rejects(
      withDeadline(what, 1_000, never, async () => Promise.reject(new Error("own"))),
      /own/,
    );
    let fail: (error: Error) => void = () => {};
    const late = new Promise<never>((_, reject) => {
      fail = reject;
    });
    await assert.rejects(
      withDeadline(what, 10, never, () => late),
      (error) => hasCode(error, "timeout"),
    );
    fail(new Error("late"));
    await setImmediate();
  });
});

describe("TimeSlice", () => {
  it("lets a due timer run, also if the slice began with a read", async () => {
    await stat(__filename);
    let hasRun = false;
    setTimeout(() => {
      hasRun = true;
    }, 1);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 5);
    await new TimeSlice().next(never);
    assert.ok(hasRun);
  });
});

describe("pause", () => {
  const HOUR = 3_600_000;

  it("rejects with a cancellation when its signal is aborted", async () => {
    const controller = new AbortController();
    const waiting = pause(HOUR, controller.signal);
    controller.abort();
    await assert.rejects(waiting, (error) => hasCode(error, "cancelled"));
  });

  it("rejects with the failure of an outer deadline", async () => {
    const failure = timedOut(what, 1_000);
    await assert.rejects(pause(HOUR, AbortSignal.abort(failure)), (error) => error === failure);
  });
});
