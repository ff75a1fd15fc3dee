import assert from "node:assert/strict";
import { Failure } from "../../src/core/failure";
import { MAX_PAUSE_MS } from "../../src/core/polling";
import { text } from "../../src/core/text";
import { Monitor } from "../../src/features/monitor";
import type { MonitorState } from "../../src/features/subscription";
import { ManualClock } from "../support/manual-clock";

const DOWN = new Failure({ code: "unreachable", what: text("It does not answer.") });

interface Reading {
  readonly signal: AbortSignal;
  readonly at: number;
  answer(value: number): void;
  fail(error: unknown): void;
}

/** A monitor whose reads a test answers by hand, or as `auto` says. */
function build(auto?: (n: number) => number | Error) {
  const clock = new ManualClock();
  const readings: Reading[] = [];
  const reported: unknown[] = [];
  const begin = clock.now();
  const monitor = new Monitor<number>({
    clock,
    report: (error) => reported.push(error),
    read: (signal) =>
      new Promise((resolve, reject) => {
        readings.push({ signal, at: clock.now() - begin, answer: resolve, fail: reject });
        const outcome = auto?.(readings.length);
        if (typeof outcome === "number") resolve(outcome);
        else if (outcome) reject(outcome);
      }),
  });
  const states: MonitorState<number>[] = [];
  const listener = (state: MonitorState<number>) => states.push(state);
  const at = () => readings.map((reading) => reading.at);
  return { clock, readings, monitor, states, listener, reported, at };
}

describe("Monitor", () => {
  it("reads nothing while nobody looks", async () => {
    const { clock, readings, monitor, listener } = build((n) => n);
    await clock.pass(60_000);
    assert.equal(readings.length, 0);
    const subscription = monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(2_500);
    assert.equal(readings.length, 3);
    subscription.dispose();
    await clock.pass(60_000);
    assert.equal(readings.length, 3);
    assert.deepEqual(clock.pending, []);
  });

  it("tells that it waits, then each snapshot and when the next comes", async () => {
    const { clock, monitor, states, listener } = build((n) => n);
    monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(1_000);
    assert.equal(states[0]?.status, "waiting");
    assert.deepEqual(
      states.slice(1).map(({ status, snapshot }) => [status, snapshot]),
      [
        ["live", 1],
        ["live", 2],
      ],
    );
    assert.equal(states.at(-1)?.nextAt, clock.now() + 1_000);
    assert.equal(monitor.last, 2);
  });

  it("reads at the shortest interval that anybody wants, for all of them", async () => {
    const { clock, monitor, at, listener } = build((n) => n);
    monitor.subscribe({ intervalMs: 10_000, listener });
    await clock.pass(1);
    const fast = monitor.subscribe({ intervalMs: 2_000, listener });
    await clock.pass(4_999);
    assert.deepEqual(at(), [0, 2_000, 4_000]);
    fast.set({ intervalMs: 20_000 });
    await clock.pass(10_000);
    assert.deepEqual(at(), [0, 2_000, 4_000, 14_000]);
  });

  it("has one read at a time", async () => {
    const { clock, monitor, readings, listener } = build();
    const subscription = monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(10_000);
    subscription.read();
    subscription.read();
    assert.equal(readings.length, 1);
    readings[0]?.answer(1);
    await clock.pass(0);
    assert.equal(readings.length, 2, "what was asked for meanwhile is read once");
  });

  it("cancels the read that nobody waits for any more, and takes nothing from it", async () => {
    const { clock, monitor, readings, states, listener } = build();
    const subscription = monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(0);
    subscription.set({ paused: true });
    assert.equal(readings[0]?.signal.aborted, true);
    readings[0]?.fail(DOWN);
    await clock.pass(10_000);
    assert.deepEqual(
      states.map(({ status }) => status),
      ["waiting", "paused"],
    );
    subscription.set({ paused: false });
    assert.equal(readings.length, 2, "it reads at once when somebody looks again");
    readings[1]?.answer(7);
    await clock.pass(0);
    assert.deepEqual([states.at(-1)?.status, states.at(-1)?.snapshot], ["live", 7]);
  });

  it("tells a paused subscription only what it asks for", async () => {
    const { clock, monitor, states, listener } = build((n) => n);
    const paused = monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(0);
    monitor.subscribe({ intervalMs: 1_000, listener: () => {} });
    paused.set({ paused: true });
    const told = states.length;
    await clock.pass(5_000);
    assert.equal(states.length, told);
    paused.read();
    await clock.pass(0);
    assert.deepEqual(
      states.slice(told).map(({ status, snapshot }) => [status, snapshot]),
      [["paused", 7]],
    );
  });

  it("waits twice as long after each failure, and keeps what it knew", async () => {
    const { clock, monitor, states, at, listener } = build((n) => (n === 1 || n > 5 ? n : DOWN));
    monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(40_000);
    assert.deepEqual(at().slice(0, 7), [0, 1_000, 3_000, 7_000, 15_000, 31_000, 32_000]);
    const failed = states.filter(({ status }) => status === "failed");
    assert.equal(failed.length, 4);
    assert.ok(failed.every(({ snapshot, failure, nextAt }) => snapshot === 1 && failure === DOWN && nextAt));
    assert.equal(states.at(-1)?.failure, undefined);
  });

  it("never waits longer than five minutes, and asks at once where a person does", async () => {
    const { clock, monitor, at, listener } = build(() => DOWN);
    const subscription = monitor.subscribe({ intervalMs: 60_000, listener });
    await clock.pass(60 * 60_000);
    const [before = 0, last = 0] = at().slice(-2);
    assert.equal(last - before, MAX_PAUSE_MS);
    const count = at().length;
    subscription.read();
    assert.equal(at().length, count + 1);
  });

  it("is quiet for half of the time where reads are slow", async () => {
    const { clock, monitor, readings, states, at, listener } = build();
    monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(0);
    clock.jump(3_000);
    readings[0]?.answer(1);
    await clock.pass(0);
    assert.equal(states.at(-1)?.status, "backingOff");
    await clock.pass(3_000);
    assert.deepEqual(at(), [0, 6_000]);
    readings[1]?.answer(2);
    await clock.pass(1_000);
    assert.deepEqual(at(), [0, 6_000, 7_000]);
    assert.equal(states.at(-1)?.status, "live");
  });

  it("goes on when the clock is set back", async () => {
    const { clock, monitor, readings, listener } = build((n) => n);
    monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(0);
    clock.jump(-3_600_000);
    const subscription = monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(1_000);
    assert.equal(readings.length, 2);
    subscription.dispose();
  });

  it("makes a failure of whatever is thrown", async () => {
    const { clock, monitor, states, listener } = build(() => new TypeError("x is not a function"));
    monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(0);
    assert.equal(states.at(-1)?.failure?.code, "unknown");
    const thrower = new Monitor<number>({
      clock,
      read: () => {
        throw DOWN;
      },
    });
    await assert.rejects(thrower.once(new AbortController().signal), DOWN);
  });

  it("tells the other listeners where one throws", async () => {
    const { clock, monitor, states, listener, reported } = build((n) => n);
    const fault = new Error("mine");
    monitor.subscribe({
      intervalMs: 1_000,
      listener: () => {
        throw fault;
      },
    });
    monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(0);
    assert.equal(states.at(-1)?.snapshot, 1);
    assert.ok(reported.length > 0 && reported.every((error) => error === fault));
  });

  it("may be disposed of by its listener", async () => {
    const { clock, monitor, readings } = build((n) => n);
    const subscription = monitor.subscribe({
      intervalMs: 1_000,
      listener: ({ snapshot }) => snapshot && subscription.dispose(),
    });
    await clock.pass(10_000);
    assert.equal(readings.length, 1);
  });

  describe("once", () => {
    const signal = () => new AbortController().signal;

    it("reads without a subscription, and goes on with nothing", async () => {
      const { clock, monitor, readings } = build((n) => n);
      assert.equal(await monitor.once(signal()), 1);
      await clock.pass(60_000);
      assert.equal(readings.length, 1);
    });

    it("begins after the call, and shares the read with those who came meanwhile", async () => {
      const { clock, monitor, readings, listener } = build();
      monitor.subscribe({ intervalMs: 60_000, listener });
      await clock.pass(0);
      const both = Promise.all([monitor.once(signal()), monitor.once(signal())]);
      readings[0]?.answer(1);
      await clock.pass(0);
      readings[1]?.answer(2);
      assert.deepEqual(await both, [2, 2]);
      assert.equal(readings.length, 2);
    });

    it("rejects with the failure, or when it is cancelled, which ends the read", async () => {
      const { clock, monitor, readings } = build();
      const failed = monitor.once(signal());
      readings[0]?.fail(DOWN);
      await assert.rejects(failed, DOWN);
      const controller = new AbortController();
      const cancelled = monitor.once(controller.signal);
      controller.abort();
      await assert.rejects(cancelled, { code: "cancelled" });
      assert.equal(readings[1]?.signal.aborted, true);
      await assert.rejects(monitor.once(AbortSignal.abort()), { code: "cancelled" });
      await clock.pass(0);
    });

    it("keeps its read where a subscription is paused meanwhile", async () => {
      const { clock, monitor, readings, listener } = build();
      const subscription = monitor.subscribe({ intervalMs: 1_000, listener });
      subscription.set({ paused: true });
      const snapshot = monitor.once(signal());
      subscription.dispose();
      await clock.pass(0);
      assert.deepEqual(
        readings.map((reading) => reading.signal.aborted),
        [true, false],
      );
      readings[1]?.answer(5);
      assert.equal(await snapshot, 5);
    });
  });

  it("has a present state only while somebody looks, and none after a failure", async () => {
    const { clock, monitor, listener } = build((n) => (n === 3 ? DOWN : n));
    assert.equal(await monitor.once(new AbortController().signal), 1);
    assert.equal(monitor.current, undefined);
    const subscription = monitor.subscribe({ intervalMs: 1_000, listener });
    assert.equal(monitor.current, 1, "it was read a moment ago");
    await clock.pass(1_000);
    assert.equal(monitor.current, 2);
    await clock.pass(1_000);
    assert.deepEqual([monitor.current, monitor.last], [undefined, 2]);
    await clock.pass(2_000);
    assert.equal(monitor.current, 4);
    subscription.set({ paused: true });
    assert.equal(monitor.current, undefined);
    clock.jump(60_000);
    subscription.set({ paused: false });
    assert.equal(monitor.current, undefined, "it is too old to be the present");
    await clock.pass(0);
    assert.equal(monitor.current, 5);
  });

  it("keeps the picture of a paused subscriber while others go on", async () => {
    const { clock, monitor, listener } = build((n) => n);
    const [paused, other] = [1, 2].map(() => monitor.subscribe({ intervalMs: 1_000, listener }));
    await clock.pass(0);
    paused?.set({ paused: true });
    await clock.pass(3_000);
    assert.deepEqual([paused?.state.snapshot, other?.state.snapshot], [1, 4]);
  });

  it("reads nothing after the user has disconnected, until somebody refreshes", async () => {
    const { clock, monitor, readings, states, listener } = build((n) => n);
    const subscription = monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(0);
    monitor.setDisconnected(DOWN);
    assert.deepEqual(states.at(-1), { status: "paused", snapshot: 1, failure: DOWN });
    assert.equal(monitor.current, undefined);
    subscription.read();
    subscription.set({ paused: true });
    subscription.set({ paused: false });
    await clock.pass(60_000);
    assert.equal(readings.length, 1);
    subscription.refresh();
    await clock.pass(1_000);
    assert.deepEqual([states.at(-1)?.status, states.at(-1)?.snapshot], ["live", 3]);
  });

  it("begins anew for the same subscribers when the settings are other ones", async () => {
    const { clock, monitor, readings, states, listener } = build();
    monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(0);
    monitor.reset();
    assert.equal(readings[0]?.signal.aborted, true);
    readings[0]?.answer(1);
    await clock.pass(0);
    assert.deepEqual(states.at(-1), { status: "waiting", nextAt: undefined });
    readings[1]?.answer(2);
    await clock.pass(0);
    assert.equal(states.at(-1)?.snapshot, 2);
  });

  it("ends everything when it is disposed of", async () => {
    const { clock, monitor, readings, states, listener } = build();
    const subscription = monitor.subscribe({ intervalMs: 1_000, listener });
    const snapshot = monitor.once(new AbortController().signal);
    monitor.dispose();
    await assert.rejects(snapshot, { code: "cancelled" });
    assert.equal(readings[0]?.signal.aborted, true);
    subscription.read();
    subscription.set({ paused: false });
    monitor.subscribe({ intervalMs: 1_000, listener });
    await clock.pass(60_000);
    assert.equal(readings.length, 1);
    assert.deepEqual(states, []);
    await assert.rejects(monitor.once(new AbortController().signal), { code: "cancelled" });
  });
});
