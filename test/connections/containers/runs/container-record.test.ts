// The sequences are those of Docker 28.5 and Podman 4.3. Docker may send `stop` before or after the exit.
import assert from "node:assert/strict";
import type { ComposeService, Container, ContainerStatus } from "../../../../src/connections/containers/container";
import type { ContainerAction } from "../../../../src/connections/containers/container-events";
import type { EngineMaker } from "../../../../src/connections/containers/engine-facts";
import { ContainerRecord } from "../../../../src/connections/containers/runs/container-record";
import { inEnglish } from "../../../../src/core/text";
import {
  describeContainerPause,
  describeExit,
  hasCrashed,
  listContainerEvents,
} from "../../../../src/features/programs/container-words";

const ID = "a".repeat(64);
const START = Date.UTC(2026, 10, 24, 12);
const COMPOSE: ComposeService = {
  project: "parcels",
  service: "worker",
  folder: "/p",
  files: [],
  isOneOff: false,
  isFurtherReplica: false,
};
const at = (seconds: number) => START + seconds * 1_000;

const STATUS: ContainerStatus = {
  phase: "up",
  startedAt: 0,
  finishedAt: 0,
  exitCode: 0,
  wasOutOfMemory: false,
  hasMemoryLimit: false,
  restarts: 0,
  restartsAfter: "none",
  maxRestarts: 0,
  hostname: "",
  hasLog: true,
  hasTerminal: false,
};

/** @param events Such as `0 start, 60 exit 1`: seconds, an action, and an exit code or a signal. */
function take(record: ContainerRecord, events: string): ContainerRecord {
  for (const [seconds, action, number] of events.split(", ").map((event) => event.split(" "))) {
    const value = number === undefined ? undefined : Number(number);
    const details = action === "kill" ? { signal: value } : { exitCode: value };
    record.take({ id: ID, name: "", action: action as ContainerAction, at: at(Number(seconds)), ...details });
  }
  return record;
}

const create = (maker: EngineMaker = "Docker") => new ContainerRecord(ID, "parcels-worker-1", COMPOSE, maker);
const listExits = ({ runs }: ContainerRecord) => runs.flatMap((run) => (run.exit ? inEnglish(describeExit(run)) : []));

const listed = (address: string, state: Container["state"] = "running"): Container => ({
  id: ID,
  name: "parcels-worker-1",
  image: "",
  state,
  createdAt: START,
  ports: [],
  networks: [{ id: "", name: "net", address, prefixLength: 24, gateway: "10.0.0.1", otherAddress: "" }],
});

describe("the runs of a container", () => {
  const ALWAYS = { restartsAfter: "any" } as const;
  const CASES: readonly (readonly [EngineMaker, string, string, Partial<ContainerStatus>, string])[] = [
    ["Docker", "a crash", "60 exit 1, 60.1 start", ALWAYS, "exited with code 1, and was restarted"],
    ["Docker", "a crash and the user's start", "60 exit 1, 70 start", {}, "exited with code 1"],
    ["Docker", "a stop", "60 kill 15, 70 kill 9, 70.1 stop, 70.2 exit 137", ALWAYS, "was stopped"],
    ["Docker", "a stop by another signal", "60 kill 28, 61 exit 0, 61.1 stop", ALWAYS, "was stopped"],
    ["Docker", "a stop during the wait", "60 exit 4, 61 stop", ALWAYS, "exited with code 4, and was then stopped"],
    [
      "Docker",
      "a start after that",
      "60 exit 4, 61 stop, 62 start",
      ALWAYS,
      "exited with code 4, and was later started again",
    ],
    ["Docker", "the program's own 143", "60 exit 143", {}, "exited with code 143"],
    [
      "Docker",
      "a crash soon after a child had no memory",
      "58 outOfMemory, 60 exit 5",
      {},
      "exited with code 5 after one of its processes was killed for lack of memory",
    ],
    [
      "Docker",
      "a restart",
      "60 kill 15, 61 exit 1, 61.1 stop, 61.5 start, 61.6 restart",
      ALWAYS,
      "was restarted on request",
    ],
    ["Docker", "a crash after a reload", "59 kill 1, 60 exit 2", {}, "exited with code 2"],
    ["Docker", "no memory", "60 outOfMemory, 60.1 exit 137", {}, "was killed for lack of memory"],
    ["Docker", "a crash long after a child had no memory", "5 outOfMemory, 60 exit 1", {}, "exited with code 1"],
    ["Docker", "a kill from outside, or the program's own 137", "60 exit 137", ALWAYS, "exited with code 137"],
    ["Podman", "a crash", "60 exit 1, 60.1 restart, 60.2 start", ALWAYS, "exited with code 1, and was restarted"],
    ["Podman", "a restart", "60 restart, 60.1 exit 137, 60.3 start", ALWAYS, "was restarted on request"],
    ["Podman", "a stop without its event", "60 exit 137, 65 start", ALWAYS, "was stopped"],
    ["Podman", "scaling down", "60 exit 137, 60.4 remove", {}, "was stopped"],
    ["Podman", "a crash before its removal", "60 exit 1, 60.4 remove", {}, "exited with code 1"],
    ["Podman", "a stop or no memory", "60 exit 137", { hasMemoryLimit: true }, "was stopped or killed"],
    [
      "Podman",
      "no memory",
      "60 exit 137, 60.1 restart, 60.2 start",
      { ...ALWAYS, hasMemoryLimit: true },
      "was killed, probably for lack of memory, and was restarted",
    ],
    ["Podman", "an end", "60 exit 0", {}, "exited with code 0"],
  ];
  for (const [maker, title, events, status, expected] of CASES)
    it(`tell ${title} on ${maker}`, () => {
      const record = take(create(maker), "0 start");
      record.learn({ ...STATUS, startedAt: at(0), ...status }, at(1));
      assert.deepEqual(listExits(take(record, events)), [`worker-1 ${expected}`]);
    });

  it("do not take a crash right after Docker's restart for a part of it", () => {
    const record = take(create(), "0 start, 60 kill 15, 61 exit 0, 61.1 stop, 61.5 start, 61.6 restart, 62 exit 1");
    assert.deepEqual(listExits(record), ["worker-1 was restarted on request", "worker-1 exited with code 1"]);
  });

  it("count an event once, although the past and the stream both have it", () => {
    const record = take(take(create(), "0 start, 60 exit 1, 60.1 start"), "60 exit 1, 60.1 start, 61 exit 1");
    assert.deepEqual(
      record.runs.map(({ from, to }) => [from, to]),
      [
        [at(0), at(60)],
        [at(60.1), at(61)],
      ],
    );
  });

  it("keep each run of a program that crashes within a second of its start", () => {
    const record = take(create(), "0 start, 0.3 exit 1, 0.5 start, 0.8 exit 2, 1 start, 1.3 exit 3");
    assert.deepEqual(
      record.runs.map(({ exit }) => exit?.code),
      [1, 2, 3],
    );
  });

  const FAILURE = { restartsAfter: "failure" } as const;
  const WAITING = { ...ALWAYS, phase: "restarting", startedAt: at(59) } as const;
  const INSPECTED: readonly (readonly [string, Partial<ContainerStatus>, string, isCrash: boolean])[] = [
    ["a stop with a memory limit", { hasMemoryLimit: true }, "was stopped or killed", false],
    ["a stop that a policy proves", { ...FAILURE, exitCode: 1 }, "was stopped", false],
    ["the last of two tries", { ...FAILURE, maxRestarts: 2, restarts: 2, exitCode: 1 }, "exited with code 1", true],
    ["a restart that has failed", { ...ALWAYS, phase: "failed", restarts: 1, exitCode: 1 }, "exited with code 1", true],
    ["no memory, or a stop after a child had none", { wasOutOfMemory: true }, "was stopped or killed", false],
    [
      "no memory before a restart",
      { ...WAITING, restarts: 1, wasOutOfMemory: true },
      "was killed, probably for lack of memory, and is waiting to be restarted",
      true,
    ],
    ["a crash after a child had no memory", { wasOutOfMemory: true, exitCode: 5 }, "exited with code 5", true],
    [
      "a first end",
      { ...WAITING, restarts: 1, exitCode: 0 },
      "exited with code 0, and is waiting to be restarted",
      false,
    ],
    ["a loop", { ...WAITING, restarts: 10, exitCode: 0 }, "exited with code 0, and is waiting to be restarted", true],
    [
      "a stopped loop",
      { ...WAITING, phase: "down", restarts: 10, exitCode: 4 },
      "exited with code 4, and was then stopped",
      true,
    ],
    ["a restart", { ...ALWAYS, phase: "up", restarts: 4, startedAt: at(60.3) }, "exited, and was restarted", false],
    [
      "a loop between two waits",
      { ...ALWAYS, phase: "up", restarts: 9, startedAt: at(86) },
      "exited, and was restarted",
      true,
    ],
  ];
  for (const [title, status, expected, isCrash] of INSPECTED)
    it(`tell ${title} from an inspection, if Docker has forgotten the events`, () => {
      const record = create();
      record.learn(
        { ...STATUS, phase: "down", startedAt: at(0), finishedAt: at(60), exitCode: 137, ...status },
        at(99),
      );
      assert.deepEqual([listExits(record), record.runs.some(hasCrashed)], [[`worker-1 ${expected}`], isCrash]);
    });

  it("keep a crash, and add the stop of its wait at its own time", () => {
    const { runs } = take(create(), "0 start, 1 exit 4, 30 stop");
    assert.deepEqual(
      listContainerEvents(runs, { from: 0, to: Infinity }).map((event) => [event.at, inEnglish(event.text)]),
      [
        [at(1), "worker-1 exited with code 4"],
        [at(30), "worker-1 was stopped"],
      ],
    );
  });

  it("do so too if only the event of the stop is left", () => {
    const record = take(create(), "30 stop");
    const status = { phase: "down", restarts: 9, startedAt: at(0), finishedAt: at(1), exitCode: 4 } as const;
    record.learn({ ...STATUS, ...ALWAYS, ...status }, at(40));
    assert.deepEqual(listExits(record), ["worker-1 exited with code 4, and was then stopped"]);
  });

  it("do not take the moment before Podman's restart for a stop", () => {
    for (const exitCode of [0, 3, 137]) {
      const record = take(create("Podman"), "0 start");
      const status = { ...STATUS, ...ALWAYS, phase: "down", startedAt: at(0), finishedAt: at(60), exitCode } as const;
      record.learn(status, at(60.1));
      assert.deepEqual(
        [record.runs[0]?.wasStopped, record.runs[0]?.exit?.sequel, record.needsStatus],
        [false, undefined, true],
      );
      record.learn(status, at(75));
      assert.deepEqual([listExits(record), record.needsStatus], [["worker-1 was stopped"], false]);
    }
  });

  it("are the same if an inspection is ahead of the events", () => {
    const record = take(create(), "0.2 start");
    record.learn({ ...STATUS, ...ALWAYS, restarts: 1, finishedAt: at(60), startedAt: at(60.3) }, at(61));
    take(record, "60.1 exit 1, 60.5 start");
    assert.deepEqual(
      [listExits(record), record.runs.map(({ to }) => to)],
      [["worker-1 exited with code 1, and was restarted"], [at(60.1), undefined]],
    );
  });

  it("name no command for a log that is not kept", () => {
    const record = take(create("Podman"), "0 start");
    assert.equal(record.runs[0]?.logCommand, "podman logs --tail 50 aaaaaaaaaaaa");
    record.learn({ ...STATUS, startedAt: at(0), hasLog: false }, at(1));
    assert.equal(record.runs[0]?.logCommand, undefined);
  });

  it("each keep the address that they had", () => {
    const record = take(create(), "0 start");
    record.observe(listed("10.0.0.5"), at(1));
    // This list is newer than the events that have arrived.
    record.observe(listed("10.0.0.3"), at(61));
    take(record, "60 exit 1, 60.1 start, 62 exit 1, 62.1 start");
    record.observe(listed("10.0.0.4"), at(63));
    assert.deepEqual(
      record.runs.map(({ networks }) => networks[0]?.address),
      ["10.0.0.5", undefined, "10.0.0.4"],
    );
  });

  it("lose the temporary name of a replacement", () => {
    const record = take(new ContainerRecord(ID, "33aab5ad5ce7_parcels-worker-1", COMPOSE, "Docker"), "0 start");
    record.observe(listed("10.0.0.5"), at(1));
    assert.equal(record.runs[0]?.name, "worker-1");
  });

  it("have their pauses, also one whose event is lost", () => {
    const record = take(create(), "0 start, 10 pause, 20 unpause");
    record.observe(listed("10.0.0.5", "paused"), at(40));
    const [run = assert.fail()] = record.runs;
    assert.equal(inEnglish(describeContainerPause(run, run.pauses[1] ?? assert.fail(), at(41))), "worker-1 is paused.");
    take(record, "50 exit 137");
    assert.deepEqual(record.runs[0]?.pauses, [
      { from: at(10), to: at(20) },
      { from: at(20), seenAt: at(40), to: at(50) },
    ]);
  });
});
