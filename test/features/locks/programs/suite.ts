import assert from "node:assert/strict";
import { randomInt } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { LockSource } from "../../../../src/core/contract/locks";
import { LockReplay } from "../../../../src/features/locks/recording/replay";
import { NEVER, using } from "../../../support/session";
import { locksOf, openedOn } from "../../../systems/redis/locks/masters";
import { opened } from "../../../systems/redis/opened";
import { compareLateStart, compareRun, nameOf, type Recorded } from "./compare";
import { listRuns, type Setup, Stage } from "./play";

const WIRINGS = { own: "", pairs: "", pool: ", in a pool", single: ", on one shared connection" };

/** Most scenarios lose or hand over their lock within this time. */
const MAX_DELAY_MS = 1_500;

async function startLate(source: LockSource) {
  await sleep(randomInt(MAX_DELAY_MS));
  const replay = new LockReplay(source, Date.now());
  const feed = await source.record?.(replay, NEVER);
  return { replay, feed, startedAt: Date.now() };
}

/** Records all runs of a setup at once, and has a test for each. */
export function describeRecording(place: string, setup: Setup): void {
  describe(`a recording of real programs on ${place} (${setup.libraries.map(({ id }) => id).join(", ")})`, () => {
    const stage = new Stage(setup);
    const runs = listRuns(setup);
    let recorded: Recorded;
    let late: readonly Awaited<ReturnType<typeof startLate>>[];

    before(async () => {
      await stage.prepare(runs);
      const { servers } = stage;
      const opening = setup.kind === "masters" ? openedOn(servers) : opened({ url: servers[0]?.url ?? "" });
      await using(opening, async (session) => {
        const source = locksOf(session);
        const from = Date.now();
        const replay = new LockReplay(source, from);
        const feed = await source.record?.(replay, NEVER);
        assert.ok(feed);
        // Times are rounded. Those of several masters also differ by the time that it took to read their clocks.
        const toleranceMs = 3 + (setup.kind === "masters" ? Date.now() - from : 0);
        const starts = Array.from({ length: setup.lateStarts ?? 0 }, () => startLate(source));
        [late] = await Promise.all([Promise.all(starts), stage.play()]);
        await Promise.all([{ feed }, ...late].map((one) => one.feed?.finish(NEVER)));
        assert.deepEqual(replay.snapshot().gaps, []);
        recorded = { recording: replay.snapshot(), timeline: (id) => replay.timeline(id), toleranceMs };
      });
    });
    after(() => stage.stop());

    it("has no lock that no program took", () => {
      const { rows, holds } = recorded.recording;
      assert.deepEqual(
        rows.map(nameOf).filter((name) => !runs.some(({ lock }) => name.startsWith(lock))),
        [],
      );
      assert.equal(
        holds,
        rows.flatMap((row) => row.pattern?.locks ?? [row]).reduce((sum, row) => sum + row.holds, 0),
      );
    });

    for (const run of runs) {
      it(`agrees with ${run.library.title} on ${run.scenario.title}${WIRINGS[run.wiring]}`, () => {
        compareRun(run, recorded);
        for (const { replay, startedAt } of late) compareLateStart(run, replay.snapshot(), startedAt);
      });
    }
  });
}
