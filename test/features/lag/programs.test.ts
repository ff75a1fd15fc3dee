import assert from "node:assert/strict";
import type { GroupSample } from "../../../src/core/contract/lag";
import type { Pause, Program } from "../../../src/core/contract/programs";
import { inSlices } from "../../../src/core/deadline";
import { english, inEnglish } from "../../../src/core/text";
import { markPrograms } from "../../../src/features/lag/programs/mark-programs";
import { isTooEarlyForDrop } from "../../../src/features/lag/programs/member-pauses";
import { type GroupLag, isExcused, listOwnEvents } from "../../../src/features/lag/snapshot";
import { findInGroups } from "../../../src/features/trouble/findings";
import { partitionTable } from "../../../src/vscode/panels/pages/lag/partition-table";
import { rowTone } from "../../../src/vscode/panels/pages/monitors/lag-figures";
import { NEVER } from "../../support/session";
import { debugged, process } from "../programs/programs";
import { EMPTY, group, MINUTE, partition, Scenario, SECOND, STABLE } from "./scenario";

/** The commit and the end of each member's partition. A member without an ID has left. */
type Share = readonly [member: string | undefined, committed: number, end: number];

function toGroup(id: string, shares: readonly Share[], clientId: string): GroupSample {
  const members = shares.flatMap(([member], index) =>
    member ? { id: member, clientId, host: "127.0.0.1", assigned: [{ topic: "orders", partitions: [index] }] } : [],
  );
  const partitions = shares.map(([member, committed, end], index) => ({
    ...partition([committed, end], "orders", index),
    member,
  }));
  return group(partitions, { ...(members.length ? STABLE : EMPTY), id, members });
}

describe("a pause in the debugger", () => {
  let scenario: Scenario;
  let programs: Program[];
  let clientId: string;
  let labels: ReturnType<typeof debugged>;

  /** Samples groups every five seconds for a time. */
  async function watch(ms: number, groups: Record<string, readonly Share[]>): Promise<void> {
    for (let left = ms; left > 0; left -= 5 * SECOND) {
      const samples = Object.entries(groups).map(([id, shares]) => toGroup(id, shares, clientId));
      const snapshot = await scenario.take(5 * SECOND, samples);
      const stoppedRuns = programs.flatMap(({ run }) => (run?.wasStopped ? { from: run.from, to: run.to ?? 0 } : []));
      markPrograms(snapshot, { programs, stoppedRuns });
      await inSlices(scenario.judge.explain(snapshot), NEVER);
    }
  }

  const find = (id = "labels"): GroupLag =>
    scenario.last?.groups.find(({ sample }) => sample.id === id) ?? assert.fail();
  const judge = (id = "labels") => `${find(id).verdict.state} ${rowTone(find(id))}`;
  const listAlerts = () => findInGroups(scenario.last ?? assert.fail(), false).findings.map(({ id }) => id);
  const readNote = (id?: string) => inEnglish(find(id).programs?.pause?.text ?? { verbatim: "" });
  const listTrouble = () => listOwnEvents(find(), 0).filter(({ isTrouble }) => isTrouble);

  function launch(pid = 2): void {
    labels = debugged(pid, scenario.now + SECOND);
    programs.push(labels);
  }

  /** F5, a record, and 45 seconds at a breakpoint, of which the session lasts 30. */
  async function pauseUntilDropped(
    others: Record<string, readonly Share[]> = {},
    pause: Partial<Pause> = {},
  ): Promise<void> {
    launch();
    await watch(10 * SECOND, { labels: [["a", 1, 1]], ...others });
    labels.pause(scenario.now, pause);
    await watch(30 * SECOND, { labels: [["a", 1, 2]], ...others });
    await watch(15 * SECOND, { labels: [[undefined, 1, 2]], ...others });
  }

  beforeEach(async () => {
    scenario = new Scenario();
    programs = [];
    clientId = "kafkajs";
    await watch(10 * SECOND, { labels: [[undefined, 1, 1]], billing: [[undefined, 1, 1]] });
  });

  it("explains a dropped member in gray, and names its timeout", async () => {
    await pauseUntilDropped();
    assert.equal(judge(), "STOPPED muted");
    assert.deepEqual(listAlerts(), []);
    assert.doesNotMatch(JSON.stringify(partitionTable(find(), english())), /"error"/);
    assert.equal(
      readNote(),
      "labels has been paused at handler.js:31 for 45 s. Kafka has dropped it from the group, so this record will come again.",
    );
    assert.match(inEnglish(find().programs?.pause?.advice ?? assert.fail()), /raise sessionTimeout/);
  });

  it("is no crash loop when the same record stops the program again and again", async () => {
    await pauseUntilDropped();
    for (const member of ["b", "c", "d"]) {
      labels.resume(scenario.now);
      labels.pause(scenario.now + 4 * SECOND);
      await watch(35 * SECOND, { labels: [[member, 1, 2]] });
      await watch(10 * SECOND, { labels: [[undefined, 1, 2]] });
    }
    labels.resume(scenario.now);
    labels.pause(scenario.now + 4 * SECOND);
    await watch(10 * SECOND, { labels: [["e", 1, 2]] });
    assert.equal(judge(), "STALLED muted");
    assert.ok(isExcused(find()));
    assert.deepEqual([find().cause, find().checked], [undefined, undefined]);
    labels.resume(scenario.now);
    await watch(MINUTE, { labels: [["e", 2, 2]] });
    assert.ok(
      find()
        .story?.(0)
        .events.some(({ isTrouble }) => isTrouble),
    );
    assert.deepEqual(listTrouble(), []);
  });

  it("leaves another program's group red, without a word about the pause", async () => {
    programs.push({ process: process(1, scenario.now) });
    await watch(10 * SECOND, { labels: [[undefined, 1, 1]], billing: [["x", 1, 1]] });
    await pauseUntilDropped({ billing: [["x", 1, 1]] });
    await watch(5 * SECOND, { labels: [[undefined, 1, 2]], billing: [[undefined, 1, 2]] });
    assert.deepEqual([judge(), judge("billing"), readNote("billing")], ["STOPPED muted", "STOPPED error", ""]);
  });

  it("is not mentioned in a group that has been stopped since long before it", async () => {
    const idle = { billing: [[undefined, 1, 9]] } as const;
    await watch(MINUTE, { labels: [[undefined, 1, 1]], ...idle });
    await pauseUntilDropped(idle);
    assert.deepEqual([judge("billing"), readNote("billing")], ["STOPPED error", ""]);
  });

  it("leaves the stall of another member of the same group red", async () => {
    programs.push({ process: process(1, scenario.now) });
    await watch(10 * SECOND, {
      labels: [
        ["x", 1, 1],
        [undefined, 1, 1],
      ],
    });
    launch();
    await watch(10 * SECOND, {
      labels: [
        ["x", 1, 1],
        ["a", 1, 1],
      ],
    });
    labels.pause(scenario.now);
    await watch(6 * MINUTE, {
      labels: [
        ["x", 1, 2],
        ["a", 1, 2],
      ],
    });
    assert.equal(judge(), "STALLED error");
  });

  it("leaves a hang red that began before it, and stands beside it", async () => {
    launch();
    await watch(10 * SECOND, { labels: [["a", 1, 1]] });
    await watch(MINUTE, { labels: [["a", 1, 2]] });
    labels.pause(scenario.now);
    await watch(5 * MINUTE, { labels: [["a", 1, 2]] });
    assert.equal(judge(), "STALLED error");
    assert.match(readNote(), /^labels has been paused .* It is not known whether that is the cause\.$/);
  });

  it("keeps the finding if another program started at the same time", async () => {
    programs.push({ process: process(1, scenario.now) });
    await pauseUntilDropped();
    assert.deepEqual([judge(), find().programs?.pause?.kind], ["STOPPED error", "doubtful"]);
  });

  it("no longer excuses a program that continues, and does not join again", async () => {
    await pauseUntilDropped();
    labels.resume(scenario.now);
    await watch(10 * SECOND, { labels: [[undefined, 1, 2]] });
    assert.equal(judge(), "STOPPED muted");
    await watch(20 * SECOND, { labels: [[undefined, 1, 2]] });
    assert.equal(judge(), "STOPPED error");
  });

  it("stays gray after the user stops the paused program, and in the past after the next start", async () => {
    await pauseUntilDropped();
    labels.end(scenario.now, true);
    await watch(3 * MINUTE, { labels: [[undefined, 1, 5]] });
    assert.deepEqual([judge(), find().ownAction], ["STOPPED muted", "pause"]);
    assert.match(readNote(), /^labels was paused .* Kafka has dropped it/);
    launch(3);
    await watch(MINUTE, { labels: [["b", 5, 5]] });
    assert.ok(
      find()
        .story?.(0)
        .events.some(({ isTrouble }) => isTrouble),
    );
    assert.deepEqual(listTrouble(), []);
  });

  it("does not excuse a crash after a short pause", async () => {
    launch();
    await watch(10 * SECOND, { labels: [["a", 1, 1]] });
    labels.pause(scenario.now);
    await watch(5 * SECOND, { labels: [["a", 1, 2]] });
    labels.end(scenario.now, false);
    await watch(30 * SECOND, { labels: [["a", 1, 2]] });
    await watch(5 * SECOND, { labels: [[undefined, 1, 2]] });
    assert.equal(judge(), "STOPPED error");
  });

  it("does not excuse a member that is dropped at an exception", async () => {
    await pauseUntilDropped({}, { reason: "exception" });
    assert.equal(judge(), "STOPPED error");
    assert.match(readNote(), /^labels has been paused at handler\.js:31 for 45 s\. It stopped at an exception\./);
  });

  for (const [title, isKnown, expected] of [
    ["excuses a program that was attached to long after its start", true, ["STOPPED muted", "own"]],
    ["stands beside the finding if the attached process is unknown", false, ["STOPPED error", "doubtful"]],
  ] as const)
    it(title, async () => {
      const consumer = process(2, scenario.now);
      programs = [{ process: consumer }];
      await watch(MINUTE, { labels: [["a", 1, 1]] });
      const run = { name: "labels", isAttached: true, from: scenario.now, pauses: [{ from: scenario.now }] };
      programs = isKnown ? [{ run, process: consumer }] : [{ run, isUnconnected: true }, ...programs];
      await watch(30 * SECOND, { labels: [["a", 1, 2]] });
      await watch(15 * SECOND, { labels: [[undefined, 1, 2]] });
      assert.deepEqual([judge(), find().programs?.pause?.kind], expected);
    });

  const JAVA = "consumer-labels-1";
  for (const [title, client, holds, committed, expected] of [
    ["excuses a stall while one thread is held", JAVA, "thread", 1, ["STALLED muted", "own"]],
    [
      "does not excuse a consumer that commits beside the held thread",
      JAVA,
      "thread",
      2,
      ["STALLED error", "doubtful"],
    ],
    ["excuses librdkafka, which commits beside a held thread", "rdkafka", "thread", 2, ["STALLED muted", "own"]],
    ["excuses any client that commits beside a held interpreter", "app", "interpreter", 2, ["STALLED muted", "own"]],
  ] as const)
    it(title, async () => {
      clientId = client;
      launch();
      labels.process = { ...labels.process, runtime: "java" };
      await watch(10 * SECOND, { labels: [["a", 1, 1]] });
      labels.pause(scenario.now, { holds });
      await watch(10 * SECOND, { labels: [["a", 1, 3]] });
      await watch(6 * MINUTE, { labels: [["a", committed, 3]] });
      assert.deepEqual([judge(), find().programs?.pause?.kind], expected);
    });

  it("of one thread explains no leave before the poll timeout, since the heartbeats go on", () => {
    const member = { id: "a", client: JAVA, host: "h", limit: { kind: "poll", ms: 5 * MINUTE } } as const;
    const isTooEarly = (leftAt: number, holds: Pause["holds"]) =>
      isTooEarlyForDrop({ id: "a", member, leftAt }, { from: 0, holds });
    assert.deepEqual(
      [isTooEarly(45 * SECOND, "thread"), isTooEarly(5 * MINUTE, "thread"), isTooEarly(45 * SECOND, "interpreter")],
      [true, false, false],
    );
  });

  for (const [title, growth, tone] of [
    ["excuses a lag that grows only during pauses", 0, "muted"],
    ["does not excuse a lag that also grows between them", 100, "warning"],
  ] as const)
    it(title, async () => {
      launch();
      let [committed, end] = [1, 1];
      for (let round = 0; round < 8; round++) {
        for (let step = 0; step < 8; step++) {
          end += 100 + growth;
          committed += 100;
          await watch(5 * SECOND, { labels: [["a", committed, end]] });
        }
        labels.pause(scenario.now);
        for (let step = 0; step < 3; step++) {
          end += 100;
          await watch(5 * SECOND, { labels: [["a", committed, end]] });
        }
        labels.resume(scenario.now);
      }
      await watch(5 * SECOND, { labels: [["a", committed + 100, end + 100]] });
      assert.equal(judge(), `FALLING_BEHIND ${tone}`);
    });
});
