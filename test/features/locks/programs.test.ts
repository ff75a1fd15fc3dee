import assert from "node:assert/strict";
import type { Pause, Program } from "../../../src/core/contract/programs";
import { inEnglish } from "../../../src/core/text";
import { listHoldProblems } from "../../../src/features/locks/attach-findings";
import { excuseFindings } from "../../../src/features/locks/programs/excuse-findings";
import { markHolders } from "../../../src/features/locks/programs/mark-holders";
import { RecordedClients, renameClients } from "../../../src/features/locks/programs/recorded-clients";
import type { LockStatus } from "../../../src/features/locks/snapshot";
import { findInLocks } from "../../../src/features/trouble/findings";
import { held, snapshot, TAKEN_AT } from "../../vscode/panels/pages/locks/snapshot";
import { debugged, process } from "../programs/programs";
import { enter, refused, release, set, unlock } from "./recording/lines";
import { play } from "./recording/play";

/** `play` gives the client 1 the address 10.0.0.1:1. */
const connect = <P extends Program>(program: P, port: number): P => ({
  ...program,
  process: { ...program.process, sockets: [{ host: "10.0.0.1", port, from: 0, to: 0 }] },
});

function record(lines: readonly string[], ...programs: Program[]) {
  const [replay, clients] = [play(lines), new RecordedClients()];
  const recording = replay.snapshot();
  clients.update(replay.listClients(), { programs });
  const label = clients.createLabeler(inEnglish);
  const findings = excuseFindings(recording.findings, clients, programs, recording.until);
  return { replay, recording, clients, label, findings: findings.map((finding) => renameClients(finding, label)) };
}

/** A client holds a lock of one second for 45. */
const overrun = (client: number, from: number) => [
  `${from} ${client} ${set(`$t${from}`)}`,
  `${from + 45_000} ${client} ${refused(`$t${from}`)}`,
];

function pausedProgram(from: number, to?: number, more: Partial<Pause> = {}) {
  const labels = connect(debugged(2, 0), 1);
  labels.pause(from, more);
  if (to) labels.resume(to);
  return labels;
}

const billing = connect({ process: process(7, 0, { command: "node billing.js" }) }, 2);

describe("a lock that a paused holder has not released", () => {
  const usual = [0, 100, 200].flatMap((at) => [`${at} 1 ${set(`$u${at}`)}`, `${at + 10} 1 ${release(`$u${at}`)}`]);
  const waits = [2000, 4000, 6000, 8000].map((at) => `${at} 2 ${set("$b")}`);

  function listLevels(...more: string[]) {
    const lines = [...usual, `1000 1 ${set("$a", "lock", 60_000)}`, ...more, ...waits, "9000"];
    return record(lines, pausedProgram(1_020)).findings.map(({ rule, pause }) => [rule, pause?.kind]);
  }

  it("is excused, unless its release had the wrong token", () => {
    assert.deepEqual(listLevels(), [["lock-not-released", "own"]]);
    assert.deepEqual(listLevels(`1010 1 ${refused("$x")}`), [["lock-not-released", undefined]]);
  });
});

describe("a lock that expires in a recording", () => {
  it("is no problem if its holder was paused, and stays one for programs", () => {
    const { findings, recording } = record(overrun(1, 0), pausedProgram(0, 45_000));
    assert.deepEqual(listHoldProblems({ findings }), []);
    assert.equal(
      inEnglish(findings[0]?.pause?.text ?? assert.fail()),
      "labels was paused at handler.js:31 for 45 s. Its lock expired during the pause.",
    );
    assert.equal(listHoldProblems(recording).length, 1);
  });

  it("is a problem if it had expired before the pause", () => {
    const { findings } = record(overrun(1, 0), pausedProgram(5_000, 44_990));
    assert.deepEqual(
      listHoldProblems({ findings }).map(({ pause }) => pause?.kind),
      ["doubtful"],
    );
  });

  it("is another program's problem, also after the same lock has expired in a pause", () => {
    const { findings } = record([...overrun(1, 0), ...overrun(2, 50_000)], pausedProgram(0, 45_000), billing);
    const [problem] = listHoldProblems({ findings });
    assert.deepEqual([problem?.count, problem?.clients, problem?.pause], [1, ["node billing.js · PID 7"], undefined]);
    assert.match(inEnglish(problem?.what ?? assert.fail()), /^node billing\.js · PID 7 still used it/);
  });

  it("stays another program's problem if the paused holder first asks for its lock, and then releases it", () => {
    const lines = [
      `0 2 ${enter("%2")}`,
      `2000 2 ${unlock("%2")} > HEXISTS k %2`,
      `10000 1 ${enter("%1")}`,
      `12000 3 ${enter("%3", "k", 60_000)}`,
      "55000 1 HEXISTS k %1",
      `55010 1 ${unlock("%1")} > HEXISTS k %1`,
    ];
    const { findings, recording } = record(lines, pausedProgram(10_000, 55_000), billing);
    const count = (all: Pick<typeof recording, "findings">) => listHoldProblems(all).map((one) => one.count);
    assert.deepEqual([count(recording), count({ findings })], [[2], [1]]);
  });

  it("is a problem with the pause beside it if the holder's process is unknown", () => {
    const { findings } = record(overrun(3, 0), { run: pausedProgram(0, 45_000).run });
    assert.equal(listHoldProblems({ findings })[0]?.pause?.kind, "doubtful");
  });

  /** The kind of note about a hold from 10 s to 55 s. */
  const judge = (...programs: Program[]) => record(overrun(1, 10_000), ...programs).findings[0]?.pause?.kind;

  it("has the pause of a debugger beside it, if that debugger's process is unknown", () => {
    const { run, process: holder } = pausedProgram(10_000, 55_000);
    assert.equal(judge({ run: { ...run, isAttached: true }, isUnconnected: true }, { process: holder }), "doubtful");
    assert.equal(judge({ run: { ...run, pid: undefined, runtime: "java" } }, { process: holder }), "doubtful");
    assert.equal(judge({ run, isUnconnected: true }, { process: holder }), undefined);
  });

  it("is not excused by a stop at an exception", () =>
    assert.equal(judge(pausedProgram(10_000, 55_000, { reason: "exception" })), "doubtful"));

  it("is not excused by a thread that stood still while the lock was taken or released", () => {
    const holds = "thread";
    assert.equal(judge(pausedProgram(10_000, 55_000, { holds })), "own");
    assert.equal(judge(pausedProgram(9_000, 55_000, { holds })), "doubtful");
    assert.equal(judge(pausedProgram(10_000, undefined, { holds })), "doubtful");
  });

  it("is excused by a thread that has stepped over the acquisition", () => {
    const stepAt = (from: number) => pausedProgram(0, 55_000, { holds: "thread", steps: [{ from, to: from + 20 }] });
    assert.deepEqual([judge(stepAt(9_990)), judge(stepAt(20_000))], ["own", "doubtful"]);
  });

  it("is not excused by two pauses that are long enough only if their overlap counts twice", () => {
    const labels = pausedProgram(20_000, 50_000, { holds: "thread" });
    labels.pause(21_000, { holds: "thread", to: 50_000 });
    assert.equal(judge(labels), "doubtful");
  });
});

describe("the clients of a recording", () => {
  it("are guessed from times only behind a proxy, which the server sees in our own place", () => {
    const { all } = play([`0 9 ${set("$a")}`]).listClients();
    const guess = (isListed: boolean | undefined) => {
      const clients = new RecordedClients();
      const ownSockets = [{ host: "127.0.0.1", port: 5 }];
      clients.update({ all, isListed: () => isListed }, { programs: [billing], ownSockets });
      return clients.find(all[0])?.isProbable;
    };
    assert.deepEqual([false, true, undefined].map(guess), [true, undefined, undefined]);
  });

  it("keep the names that they have set", () => {
    const { replay, label, clients } = record([`0 a ${set("$a")}`], connect(billing, "a".charCodeAt(0)));
    assert.deepEqual([label({ client: replay.listClients().all[0] }), clients.listNames(7)], ["a", ["a"]]);
  });

  it("are named after their processes, and two connections of one keep their ports", () => {
    const sockets = [3, 4].map((port) => ({ host: "10.0.0.1", port, from: 0, to: 0 }));
    const lines = [`0 2 ${set("$a")}`, `1 3 ${set("$b")}`, `2 4 ${set("$c")}`, `3 5 ${set("$d")}`];
    const { replay, label } = record(lines, billing, { process: process(8, 0, { sockets }) });
    assert.deepEqual(
      replay
        .listClients()
        .all.map((client) => label({ client }))
        .slice(0, 3),
      ["node billing.js · PID 7", "node worker.js · PID 8 · port 3", "node worker.js · PID 8 · port 4"],
    );
  });
});

describe("a lock that is held long in a sample", () => {
  const since = TAKEN_AT - 90_000;
  const warning = { verbatim: "Held for long." };

  function judge(what: "found" | "acquired", pause: number | Pause, ...others: Program[]) {
    const labels = debugged(2, since - 5_000);
    labels.pause(0, typeof pause === "number" ? { from: pause } : pause);
    const timeline: LockStatus["timeline"] = [
      { at: since, after: since - 2_000, what, source: "sampled", text: warning },
    ];
    const sample = snapshot(held("depot", "token", 60_000, { warning, heldSince: since, timeline }));
    markHolders(sample, [labels, ...others]);
    return [sample.locks[0]?.pause?.kind, findInLocks(sample).findings.length];
  }

  it("raises no alert while the only client, which took it, is paused", () =>
    assert.deepEqual(judge("acquired", since + 100), ["own", 0]));

  it("keeps its alert at an exception, and if the paused thread was held before the lock was taken", () => {
    assert.deepEqual(judge("acquired", { from: since + 100, reason: "exception" }), ["doubtful", 1]);
    assert.deepEqual(judge("acquired", { from: since - 4_000, holds: "thread" }), ["doubtful", 1]);
    assert.deepEqual(judge("acquired", { from: since - 1_000, holds: "thread" }), ["own", 0]);
  });

  it("keeps its alert if it was long before the pause, was only found, or may be another client's", () => {
    assert.deepEqual(judge("acquired", since + 60_000), ["doubtful", 1]);
    assert.deepEqual(judge("found", since + 100), ["doubtful", 1]);
    assert.deepEqual(judge("acquired", since + 100, billing), ["doubtful", 1]);
    assert.deepEqual(judge("found", since + 60_000), [undefined, 1]);
  });
});
