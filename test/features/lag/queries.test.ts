import assert from "node:assert/strict";
import { getOrCreate } from "../../../src/core/collections/group-by";
import { english, inEnglish } from "../../../src/core/text";
import { measureProgress } from "../../../src/features/lag/query-progress";
import { groupDetails } from "../../../src/vscode/panels/pages/lag/group-details";
import { toSecond, toTime, World } from "./past/world";

/** The seconds at which a batch begins and is committed. */
type Batch = readonly [begun: number, committed: number];

/** The seconds between two runs of a scheduled query. */
const PERIOD = 900;
const repeat = (length: number, every: number, takes: number, from = 0): Batch[] =>
  Array.from({ length }, (_, n) => [from + n * every, from + n * every + takes]);

/** A query on a topic that gets ten records a second. A batch takes all that are there, or `limit` of them. */
function play(batches: readonly Batch[], second: number, { limit = Infinity, isProduction = false } = {}): World {
  const readAt = (s: number) =>
    batches.reduce((read, [begun, committed]) => (committed <= s ? Math.min(read + limit, 10 * begun) : read), 0);
  const offsets = new Map<number, readonly [number, number]>();
  const world: World = new World(
    {
      partitions: [(s) => getOrCreate(offsets, s, () => [readAt(s), 10 * s + 3] as const)],
      isProduction,
      get more() {
        const now = toSecond(world.clock.now());
        const kept = batches
          .filter(([begun]) => begun <= now)
          .map(([begun, done], batch) => ({
            batch,
            begunAt: toTime(begun),
            committedAt: done <= now ? toTime(done) : undefined,
          }));
        return {
          phase: "unknown",
          members: undefined,
          query: { location: "/a", ...measureProgress(kept.slice(-100)) },
        } as const;
      },
    },
    second,
  );
  return world;
}

const judge = async (...script: Parameters<typeof play>) => (await play(...script).look()).verdict;
const follow = async (world: World, seconds: number) =>
  (await world.follow(seconds)).map(({ verdict }) => verdict.state).filter((state, n, all) => state !== all[n - 1]);

describe("the verdict on a streaming query", () => {
  const steady = repeat(100, 2, 1);
  const killed: Batch[] = [...steady, [200, Infinity]];

  it("tells one that keeps up from one that falls behind", async () => {
    assert.deepEqual(await follow(play(steady, 120), 60), ["OK"]);
    assert.deepEqual(await follow(play(steady, 120, { limit: 2 }), 60), ["FALLING_BEHIND"]);
    assert.deepEqual(await follow(play(repeat(40, 60, 40), 900), 300), ["OK"]);
  });

  it("names minOffsetsPerTrigger only while fewer records wait than any batch had", async () => {
    const query = { location: "/a", intervalMs: 2_000, lastCommit: { batch: 100, at: toTime(200) } };
    const offsets = (s: number) =>
      s <= 200 ? ([300 * (s - (s % 2)), 300 * s] as const) : ([60_000, 59_800 + s] as const);
    const world = new World({ partitions: [offsets], more: { phase: "unknown", members: undefined, query } }, 280);
    assert.match(inEnglish((await world.look()).verdict.caveat ?? assert.fail()), /minOffsetsPerTrigger/);
    const { state, caveat } = (await world.look(600)).verdict;
    assert.deepEqual([state, caveat], ["STALLED", undefined]);
  });

  for (const isProduction of [false, true]) {
    const how = isProduction ? "without the past" : "with the past";

    it(`shows a killed one at the first look, ${how}`, async () => {
      const [during, between] = [
        await judge(killed, 320, { isProduction }),
        await judge(steady, 319, { isProduction }),
      ];
      assert.deepEqual([during.state, between.state], ["STALLED", "STALLED"]);
      assert.match(inEnglish(during.summary), /^Batch 100 has been unfinished for 2 min;/);
      assert.match(inEnglish(between.summary), /^No batch has begun for 2 min;/);
    });

    it(`is calm before, during and after a scheduled run, ${how}`, async () => {
      const bursts = [0, 1, 2, 3].flatMap((run) => repeat(12, 5, 4, run * PERIOD));
      for (const batches of [repeat(4, PERIOD, 40), bursts]) {
        const world = play(batches, 3 * PERIOD - 20, { isProduction });
        assert.deepEqual(await follow(world, 150), ["OK"]);
        assert.deepEqual((await world.look(600)).story?.(toTime(PERIOD)).events, []);
      }
    });
  }

  it("is STALLED after three missed runs, or soon after a run has died", async () => {
    const runs = repeat(3, PERIOD, 10);
    assert.equal((await judge(runs, 4.5 * PERIOD)).state, "SILENT");
    assert.equal((await judge(runs, 5.1 * PERIOD)).state, "STALLED");
    assert.equal((await judge([...runs, [3 * PERIOD, Infinity]], 3.2 * PERIOD)).state, "STALLED");
  });

  it("is not OK for a scheduled one whose runs leave records behind", async () => {
    assert.equal((await judge(repeat(20, 120, 5), 1_850, { limit: 100 })).state, "FALLING_BEHIND");
  });

  it("does not take one outage for a schedule", async () => {
    const restarted = [...steady, ...repeat(50, 2, 1, 800)];
    assert.deepEqual(await follow(play(restarted, 190), 700), ["OK", "SILENT", "STALLED", "UNKNOWN", "OK"]);
    assert.equal((await judge(restarted, 1_200)).state, "SILENT");
    assert.equal((await judge(restarted, 1_900)).state, "STALLED");
    assert.equal((await judge(restarted, 1_200, { limit: 2 })).state, "STALLED");
  });

  it("comes with the checkpoint, and with no action that needs a group", async () => {
    const groups = [await play(killed, 320).look()];
    const details = JSON.stringify(
      groupDetails({ groups, takenAt: toTime(320), missing: [] }, "billing", english(), []),
    );
    assert.match(details, /log of its driver.*openRecord.*Unfinished batch/);
    assert.doesNotMatch(details, /skipRecord|resetOffset|"unread"/);
  });
});
