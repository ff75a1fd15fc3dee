import assert from "node:assert/strict";
import { checkLag } from "../../../src/cli/verdicts";
import type { GroupSample } from "../../../src/core/contract/lag";
import type { Program } from "../../../src/core/contract/programs";
import { inSlices } from "../../../src/core/deadline";
import { inEnglish } from "../../../src/core/text";
import { CLAIM_ADVICE } from "../../../src/features/lag/advice";
import { markPrograms } from "../../../src/features/lag/programs/mark-programs";
import { applyToLag } from "../../../src/features/rules/apply-policy";
import { FindingPolicy } from "../../../src/features/rules/policy";
import { findInGroups } from "../../../src/features/trouble/findings";
import { apiLag } from "../../../src/observer/operations/lag";
import { describeFinding } from "../../../src/vscode/panels/pages/lag/finding-text";
import { rowTone, rowWords } from "../../../src/vscode/panels/pages/monitors/lag-figures";
import { NEVER } from "../../support/session";
import { contained } from "../programs/programs";
import { EMPTY, group, MINUTE, partition, Scenario, SECOND, STABLE } from "./scenario";

/** The member, commit and end of each partition. A member's ID begins with the last number of its address. */
type Share = readonly [member: string | undefined, committed: number, end: number];

function toGroup(shares: readonly Share[]): GroupSample {
  const members = [...new Set(shares.flatMap(([id]) => id ?? []))].map((id) => ({
    id,
    clientId: "rdkafka",
    host: `10.0.0.${Number.parseInt(id, 10)}`,
    assigned: [{ topic: "orders", partitions: shares.flatMap(([own], index) => (own === id ? index : [])) }],
  }));
  const partitions = shares.map(([member, committed, end], index) => ({
    ...partition([committed, end], "orders", index),
    member,
  }));
  return group(partitions, { ...(members.length ? STABLE : EMPTY), members });
}

describe("a group whose members run in containers", () => {
  let scenario: Scenario;
  let programs: Program[];
  let first: ReturnType<typeof contained>;
  let second: ReturnType<typeof contained>;

  /** Samples the group every five seconds for a time. */
  async function watch(ms: number, ...shares: readonly Share[]): Promise<void> {
    for (let left = ms; left > 0; left -= 5 * SECOND) await sample(toGroup(shares));
  }

  async function sample(taken: GroupSample): Promise<void> {
    scenario.programs = programs;
    const snapshot = await scenario.take(5 * SECOND, [taken]);
    markPrograms(snapshot, { programs, stoppedRuns: [] });
    await inSlices(scenario.judge.explain(snapshot), NEVER);
  }

  function start(name: string, host: number) {
    const program = contained(name, scenario.now + 100, host);
    programs.push(program);
    return program;
  }

  const readRow = () => `${inEnglish(rowWords(scenario.group()))} (${rowTone(scenario.group())})`;
  const readFinding = () => inEnglish(describeFinding(scenario.group()));
  const listStates = () => findInGroups(scenario.last ?? assert.fail(), false).findings.map(({ state }) => state);

  /** The record at orders/1 ends worker-2, and after its session worker-1. */
  async function crashTwice(): Promise<void> {
    second.end(scenario.now + 50, "crash", true);
    second = start("worker-2", 6);
    await watch(45 * SECOND, ["5a", 1, 1], ["6a", 1, 2]);
    assert.deepEqual([readRow(), listStates()], ["Consumer exited (info)", ["exited"]]);
    await watch(5 * SECOND, ["6b", 1, 1], ["5a", 1, 2]);
    first.end(scenario.now + 50, "crash", true);
    first = start("worker-1", 5);
    await watch(5 * SECOND, ["6b", 1, 1], ["5a", 1, 2]);
  }

  beforeEach(async () => {
    scenario = new Scenario();
    programs = [contained("server", scenario.now, 2)];
    await watch(10 * SECOND, [undefined, 1, 1], [undefined, 1, 1]);
    [first, second] = [start("worker-1", 5), start("worker-2", 6)];
    await watch(10 * SECOND, ["5a", 1, 1], ["6a", 1, 1]);
  });

  it("turns red at its service's second crash, and recovers once the record is passed", async () => {
    await crashTwice();
    assert.deepEqual([readRow(), listStates()], ["Keeps exiting (error)", ["exiting"]]);
    assert.match(readFinding(), /^worker keeps exiting at orders\/1, offset 1\. worker-1 exited with code 1, and was/);
    await watch(2 * MINUTE, ["6b", 1, 1], ["5b", 2, 2]);
    assert.deepEqual([readRow(), listStates()], ["OK (ok)", []]);
  });

  it("fails a check as soon as the sidebar is red, unless its stall is accepted", async () => {
    await crashTwice();
    const snapshot = scenario.last ?? assert.fail();
    const [{ group: id, verdict } = assert.fail()] = apiLag(snapshot).groups;
    assert.deepEqual([verdict.state === "STALLED", verdict.severity], [false, "error"]);
    assert.match(checkLag(apiLag(snapshot)).join(), /: worker keeps exiting at orders\/1, offset 1\./);
    applyToLag(snapshot, new FindingPolicy([{ ignore: [{ rule: "lag-stalled", subject: id, reason: "Known." }] }]));
    assert.deepEqual([checkLag(apiLag(snapshot)), listStates(), readRow()], [[], [], "Keeps exiting (info)"]);
  });

  it("names the record of a loop that is too quick for any sample to see its members", async () => {
    for (let attempt = 0; attempt < 2; attempt++) {
      second.end(scenario.now + 50, "crash", true);
      second = start("worker-2", 6);
      await sample({
        ...toGroup([
          ["5a", 1, 1],
          ["6a", 1, 2],
        ]),
        phase: "rebalancing",
      });
      if (attempt === 0) await watch(MINUTE, ["5a", 1, 1], ["6a", 1, 2]);
    }
    assert.match(readFinding(), /^worker keeps exiting at orders\/1, offset 1\./);
  });

  it("stays red if a container is paused during the loop", async () => {
    await crashTwice();
    second.container.pauses = [{ from: scenario.now }];
    await watch(10 * SECOND, ["6b", 1, 3], ["5a", 1, 2]);
    assert.equal(readRow(), "Keeps exiting (error)");
  });

  it("is not turned gray by a stop that follows the crashes", async () => {
    await crashTwice();
    for (const worker of [first, second]) worker.end(scenario.now + 50, "stop");
    await watch(2 * MINUTE, [undefined, 1, 1], [undefined, 1, 2]);
    assert.equal(readRow(), "Stopped (error)");
  });

  it("does not say that a worker keeps restarting once it is stopped", async () => {
    first.end(scenario.now + 50, "stop");
    for (const letter of "bcdefghi") {
      second.end(scenario.now + 50, "crash", true);
      second = start("worker-2", 6);
      await watch(10 * SECOND, [`6${letter}`, 1, 1], [`6${letter}`, 1, 2]);
    }
    second.end(scenario.now + 50, "stop");
    await watch(20 * SECOND, [undefined, 1, 1], [undefined, 1, 2]);
    const [{ verdict } = assert.fail()] = apiLag(scenario.last ?? assert.fail()).groups;
    assert.match(verdict.text, /Stalled at offset 1 in spite of restarts;/);
  });

  it("counts no exit of a worker that was started before its broker served", async () => {
    for (const run of [first, second]) run.end(scenario.now, "stop");
    programs[0] = contained("server", 1, 2).end(scenario.now, "stop");
    start("server", 2);
    for (let attempt = 0; attempt < 3; attempt++) {
      start("worker-1", 5).end(scenario.now + SECOND, "crash", true);
      await watch(5 * SECOND, [undefined, 1, 1], [undefined, 1, 1]);
      assert.notEqual(rowTone(scenario.group()), "error");
    }
    await watch(MINUTE, [undefined, 1, 1], [undefined, 1, 1]);
    for (let attempt = 0; attempt < 2; attempt++) {
      start("worker-1", 5).end(scenario.now + SECOND, "crash", true);
      await watch(5 * SECOND, [undefined, 1, 1], [undefined, 1, 1]);
    }
    assert.match(readFinding(), /^worker keeps exiting\. /);
  });

  it("ignores the crashes of another service", async () => {
    await watch(2 * MINUTE, ["5a", 1, 1], ["6a", 1, 1]);
    for (let attempt = 0; attempt < 3; attempt++) {
      start("web-1", 7).end(scenario.now + SECOND, "crash", true);
      await watch(5 * SECOND, ["5a", 1, 1], ["6a", 1, 1]);
    }
    assert.deepEqual([readRow(), scenario.group().containers?.note], ["OK (ok)", undefined]);
  });

  it("is gray while a paused container holds it up, but not while the twin hangs too", async () => {
    first.container.pauses = [{ from: scenario.now }];
    await watch(6 * MINUTE, ["5a", 1, 2], ["6a", 1, 1]);
    assert.deepEqual([readRow(), listStates()], ["Paused · Stalled (muted)", []]);
    assert.equal(readFinding(), "worker-1 is paused, and has been for 6 min.");
    await watch(6 * MINUTE, ["5a", 1, 2], ["6a", 1, 2]);
    assert.deepEqual([readRow(), listStates()], ["Stalled (error)", ["STALLED"]]);
    assert.match(readFinding(), /worker-2 has orders\/1\./);
  });

  it("is gray after a stop, and red after one crash without a restart", async () => {
    first.end(scenario.now + 50, "stop");
    await watch(10 * SECOND, ["6a", 1, 1], ["6a", 1, 1]);
    second.end(scenario.now + 50, "stop");
    await watch(2 * MINUTE, [undefined, 1, 2], [undefined, 1, 1]);
    assert.equal(readRow(), "Stopped (muted)");
    second.end(second.container.to ?? 0, "crash");
    await watch(5 * SECOND, [undefined, 1, 2], [undefined, 1, 1]);
    assert.equal(readRow(), "Stopped (error)");
    assert.match(readFinding(), /^worker-2 exited with code 1\. Look for the error/);
  });

  it("leads to a container that still runs after its consumer has left", async () => {
    await watch(2 * MINUTE, [undefined, 1, 2], [undefined, 1, 1]);
    assert.equal(readRow(), "Stopped (error)");
    assert.match(readFinding(), /worker-2 is running, but is no member\./);
  });

  it("keeps a member's name after another service has got its address", async () => {
    second.end(scenario.now + 50, "stop");
    await watch(10 * SECOND, ["5a", 1, 1], ["5a", 1, 1]);
    start("audit-1", 6);
    await watch(10 * SECOND, ["5a", 1, 1], ["6z", 1, 1]);
    const events = apiLag(scenario.last ?? assert.fail(), ["billing"]).groups[0]?.activity?.events ?? [];
    assert.match(events.map(({ text }) => text).join("\n"), /^worker-2 left.*^audit-1 joined/ms);
  });

  it("tells the members of one container apart", async () => {
    await watch(10 * SECOND, ["5a", 1, 1], ["5b", 1, 1]);
    assert.deepEqual(
      scenario
        .group()
        .activity?.()
        ?.members.map(({ name }) => name),
      ["worker-1#5a", "worker-1#5b"],
    );
  });

  it("finds the loop of a queue's consumers, although the server forgets them", async () => {
    const toQueue = (members: GroupSample["members"]) =>
      group([partition([1, 2])], { ...STABLE, kind: "queue", members });
    scenario = new Scenario(scenario.now + 5 * MINUTE);
    await sample(toQueue([{ id: "a", clientId: "ctag-1", host: "10.0.0.5" }]));
    assert.equal(scenario.group().names?.get("a"), "worker-1 (ctag-1)");
    for (let attempt = 0; attempt < 2; attempt++) {
      first.end(scenario.now + 50, "memory", true);
      first = start("worker-1", 5);
      await sample(toQueue([]));
    }
    assert.match(
      readFinding(),
      /^worker keeps exiting\. worker-1 was killed for lack of memory.*Raise its memory limit/,
    );
  });

  describe("and read a stream", () => {
    let oldestAt: number;

    /** Each consumer has the host name of its container. */
    async function watchStream(ms: number, ...workers: readonly (typeof first)[]): Promise<void> {
      const members = workers.map(({ container: { id } }) => ({
        id,
        clientId: id.slice(0, 12),
        host: "",
        pending: 1n,
      }));
      const stream = { pending: 1n, isExact: true, lastDelivered: "1-0", consumers: members.length, length: 6n };
      const entries = partition({ committed: 1n, end: 6n, queue: { stream, oldestAt } });
      for (let left = ms; left > 0; left -= 5 * SECOND)
        await sample(group([entries], { ...STABLE, kind: "stream", members }));
    }

    function readAnswer() {
      const [{ verdict, containers } = assert.fail()] = apiLag(scenario.last ?? assert.fail()).groups;
      return [containers?.notes.join(" "), verdict.cause?.text, verdict.cause?.fix ?? verdict.advice];
    }

    beforeEach(() => {
      scenario = new Scenario(scenario.now + 5 * MINUTE);
      oldestAt = scenario.now;
    });

    it("leads to the pending entries once a crashed worker has been started again", async () => {
      await watchStream(5 * SECOND, first);
      first.end(scenario.now + 50, "crash", true);
      await watchStream(5 * SECOND, first);
      start("worker-1", 5).end(scenario.now + SECOND).container.exit = { reason: "crash", code: 1, sequel: "started" };
      await watchStream(5 * SECOND, first);
      start("worker-1", 5);
      await watchStream(MINUTE, first);
      const note = "worker-1 has been started again. Its earlier run exited with code 1.";
      assert.deepEqual(readAnswer(), [note, undefined, inEnglish(CLAIM_ADVICE)]);
    });

    it("does so too once its container has been replaced, unless the new one has crashed", async () => {
      await watchStream(5 * SECOND, first);
      first.end(scenario.now + 50, "memory").container.isRemoved = true;
      const next = start("worker-1", 5);
      next.container.id = "b".repeat(64);
      await watchStream(MINUTE, first);
      const note = "worker-1 has been replaced. Its earlier container was killed for lack of memory.";
      assert.deepEqual(readAnswer(), [note, undefined, inEnglish(CLAIM_ADVICE)]);
      next.end(scenario.now + 50);
      await watchStream(5 * SECOND, first);
      assert.equal(readAnswer()[1], "worker-1 exited with code 1.");
    });

    for (const [reason, code] of [
      ["finished", 0],
      ["crash", 1],
    ] as const)
      it(`allows that the exit code ${code} came from a stop whose events are gone`, async () => {
        await watchStream(5 * SECOND, first);
        first.end(scenario.now + 50).container.exit = { reason, code, mayBeStop: true };
        await watchStream(MINUTE, first);
        assert.match(readAnswer()[2] ?? "", /If you stopped it, start it again\./);
      });

    it("does not let the pause of one replica excuse the earlier crash of another", async () => {
      first.container.pauses = [{ from: scenario.now - MINUTE }];
      second.end(scenario.now - MINUTE);
      await watchStream(MINUTE, first, second);
      assert.deepEqual([scenario.group().ownAction, readAnswer()[1]], [undefined, "worker-2 exited with code 1."]);
    });

    it("names the crash of its last worker at the first look", async () => {
      first.end(scenario.now - MINUTE, "stop");
      await watchStream(5 * SECOND, first);
      assert.equal(readAnswer()[1], undefined);
      second.end(scenario.now + 50);
      await watchStream(5 * SECOND, first);
      assert.deepEqual([scenario.group().verdict.state, readAnswer()[1]], ["UNKNOWN", "worker-2 exited with code 1."]);
    });
  });
});
