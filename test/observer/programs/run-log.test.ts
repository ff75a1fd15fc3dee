import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as fc from "fast-check";
import { inEnglish } from "../../../src/core/text";
import { listProgramEvents } from "../../../src/features/programs/words";
import { RunLog } from "../../../src/observer/programs/run-log";
import { process } from "../../features/programs/programs";
import { ManualClock } from "../../support/manual-clock";

describe("the runs of a window", () => {
  let clock: ManualClock;
  let stored: unknown;
  let log: RunLog;

  const store = {
    load: () => stored,
    store: async (items: unknown) => {
      stored = JSON.parse(JSON.stringify(items));
    },
  };
  const open = () => new RunLog({ clock, store, changed() {} });
  const listEvents = (from = log) =>
    listProgramEvents(from.list(), { from: 0, to: Infinity }).map(({ text }) => inEnglish(text));
  const send = (id: string, message: object) => {
    clock.jump(2_000);
    log.sessions.take(id, message);
  };
  const event = (id: string, name: string, body = {}) => send(id, { type: "event", event: name, body });
  const request = (id: string, command: string, input = {}) => send(id, { type: "request", command, arguments: input });

  beforeEach(() => {
    clock = new ManualClock(0);
    stored = undefined;
    log = open();
  });

  /** debugpy 1.8.23 stops at line 4, steps after 3 s, continues after 2 s more, and is then terminated. */
  it("follow a recorded exchange with Python's debugger", () => {
    log.sessions.start("py", { name: "worker" });
    for (const line of readFileSync(join(__dirname, "fixtures/debugpy.jsonl"), "utf8").trim().split("\n")) {
      const [at, message] = JSON.parse(line);
      clock.jump(at - clock.now());
      log.sessions.take("py", message);
    }
    assert.deepEqual(listEvents(), [
      "worker started in the debugger",
      "worker paused at worker.py:5",
      "worker continued after 5 s",
      "You stopped worker",
    ]);
    assert.equal(log.list()[0]?.pid, 14296);
  });

  it("are the processes of js-debug, of which the only one has the name of its launch", () => {
    log.sessions.start("launch", { name: "labels" });
    log.sessions.start("first", { name: "main.js [41]", parent: "launch" });
    log.sessions.start("child", { name: "worker.js [42]", parent: "first" });
    request("launch", "restart");
    log.sessions.start("second", { name: "main.js [43]", parent: "launch" });
    assert.deepEqual(
      log.list().map(({ name, pid, wasStopped }) => `${name} ${pid} ${wasStopped}`),
      ["labels 41 true", "worker.js 42 true", "labels 43 undefined"],
    );
  });

  it("stay paused until each paused thread continues", () => {
    log.sessions.start("java", { name: "Billing" });
    for (const threadId of [1, 2]) event("java", "stopped", { threadId });
    request("java", "continue", { threadId: 1 });
    assert.equal(log.listPaused().length, 1);
    request("java", "continue", { threadId: 2 });
    assert.equal(log.listPaused().length, 0);
  });

  it("have one pause for each held thread, with the times of its steps", () => {
    log.sessions.start("java", { name: "Billing" });
    for (const threadId of [1, 2]) event("java", "stopped", { threadId, reason: "breakpoint" });
    request("java", "next", { threadId: 1 });
    clock.jump(50);
    log.sessions.take("java", { type: "event", event: "stopped", body: { threadId: 1, reason: "step" } });
    const held = { reason: "breakpoint", holds: "thread" };
    assert.deepEqual(JSON.parse(JSON.stringify(log.list()[0]?.pauses)), [
      { ...held, from: 2_000, steps: [{ from: 6_000, to: 6_050 }] },
      { ...held, from: 4_000 },
    ]);
  });

  it("keep a breakpoint apart from the exception that follows it at once, and steps with that exception", () => {
    log.sessions.start("py", { name: "labels" });
    for (const reason of ["breakpoint", "exception", "step", "breakpoint"]) {
      request("py", "continue");
      log.sessions.take("py", { type: "event", event: "stopped", body: { reason, allThreadsStopped: true } });
    }
    assert.deepEqual(
      log.list()[0]?.pauses.map(({ reason }) => reason),
      ["breakpoint", "exception", "breakpoint"],
    );
  });

  it("have the name and target of js-debug's attach configuration, and hold its whole event loop", () => {
    for (const [id, target] of Object.entries({ port: {}, pid: { processId: "41" }, far: { address: "10.0.0.7" } })) {
      const configuration = { type: "pwa-node", request: "attach" };
      log.sessions.start(id, { name: id, isAttached: true, configuration: { ...configuration, ...target } });
      log.sessions.start(`${id}.1`, { name: "Remote Process [0]", parent: id, isAttached: true, configuration });
      event(`${id}.1`, "stopped", { threadId: 0, allThreadsStopped: false });
    }
    assert.deepEqual(
      log.list().map(({ name, pid, debugPort, pauses }) => [name, pid, debugPort, pauses[0]?.holds]),
      [
        ["port", undefined, 9229, "interpreter"],
        ["pid", 41, undefined, "interpreter"],
        ["far", undefined, undefined, "interpreter"],
      ],
    );
  });

  it("keep the reason and scope of a pause across a reload, which only detaches an attached debugger", () => {
    log.sessions.start("a", { name: "labels", isAttached: true });
    event("a", "stopped", { threadId: 1, reason: "exception" });
    log.dispose();
    assert.deepEqual(listEvents(open()), [
      "The debugger attached to labels",
      "A thread of labels stopped at an exception",
      "The debug session of labels ended",
    ]);
  });

  it("were not stopped by the user if they crashed, or the debugger was only detached", () => {
    log.sessions.start("crash", { name: "a" });
    event("crash", "exited");
    request("crash", "disconnect");
    log.sessions.start("attach", { name: "b", isAttached: true });
    request("attach", "disconnect");
    assert.deepEqual(log.listStopped(), []);
  });

  it("outlast a reload during a pause, without the commands of processes", async () => {
    log.addStop(0);
    log.sessions.start("a", { name: "labels" });
    event("a", "stopped");
    log.addClients(log.list()[0] ?? assert.fail(), "local/kafka", [process(7, 0)]);
    await clock.pass(45_000);
    log.dispose();
    const next = open();
    assert.deepEqual(next.list()[0]?.pauses, [{ from: 2_000, to: 42_000, reason: "other", holds: "interpreter" }]);
    assert.equal(next.listStopped().length, 2);
    assert.equal(next.getClients(next.list()[0] ?? assert.fail(), "local/kafka")?.[0]?.pid, 7);
    assert.doesNotMatch(JSON.stringify(stored), /worker/);
    clock.jump(25 * 3_600_000);
    assert.deepEqual(open().listStopped(), []);
  });

  it("survive any stored value and any message", async () => {
    const kinds = fc.constantFrom("stopped", "continued", "process", "stackTrace", "restart", "next");
    const message = fc.record({
      type: fc.constantFrom("event", "request", "response"),
      event: kinds,
      command: kinds,
      body: fc.oneof(fc.jsonValue(), fc.record({ stackFrames: fc.jsonValue(), threadId: fc.jsonValue() })),
    });
    const run = fc.record({ kind: fc.constant("debugger"), from: fc.nat(), to: fc.nat(), pauses: fc.jsonValue() });
    await fc.assert(
      fc.property(fc.oneof(fc.jsonValue(), fc.array(run)), fc.array(message), (value, messages) => {
        stored = value;
        log = open();
        log.sessions.start("a", { name: "labels" });
        for (const one of messages) send("a", one);
        assert.ok(listEvents().every((line) => !/undefined|NaN/.test(line)));
        log.dispose();
      }),
    );
  });
});
