import assert from "node:assert/strict";
import type { SavedPartition } from "../../../../src/systems/kafka/checkpoints/offset-lines";
import { hasLostAllTopics, pairLogs, planPositions } from "../../../../src/systems/kafka/checkpoints/plan-moves";

const log = (start: bigint, commit: bigint | undefined, end: bigint, topicId = "a"): SavedPartition => ({
  topic: "t",
  topicId,
  partition: 0,
  start,
  end,
  commits: new Map(commit === undefined ? [] : [["g", commit]]),
});

const plan = async (saved: SavedPartition, current: SavedPartition, isComplete = true) =>
  (await planPositions([{ saved, current }], { isComplete, skips: async () => false }))[0];

describe("the offsets after a restore", () => {
  it("counts repeated and new records apart", async () => {
    const position = await plan(log(0n, 3n, 10n), log(0n, 12n, 15n));
    assert.deepEqual([position?.then, position?.repeated, position?.newAhead], [3n, 7n, 5n]);
  });

  it("goes to the oldest record if the saved one was deleted", async () => {
    const position = await plan(log(0n, 3n, 10n), log(6n, 10n, 10n));
    assert.deepEqual([position?.then, position?.bounded], [6n, true]);
  });

  it("rewinds a new group, unless a gap may hide its offset", async () => {
    assert.equal((await plan(log(2n, undefined, 10n), log(2n, 10n, 10n)))?.then, 2n);
    assert.equal(await plan(log(2n, undefined, 10n), log(2n, 10n, 10n), false), undefined);
  });

  it("leaves a topic alone that was replaced, truncated, deleted or not saved", () => {
    const index = (one?: SavedPartition) => new Map(one ? [["t/0", one]] : []);
    const saved = log(0n, 3n, 10n);
    for (const [before, now] of [[saved, log(0n, 9n, 20n, "b")], [saved, log(0n, 4n, 5n)], [saved], [undefined, saved]])
      assert.deepEqual(pairLogs(index(before), index(now), false), { pairs: [], lost: ["t"] });
  });
});

describe("a cluster with the saved cluster ID", () => {
  const withIds = (...ids: (string | undefined)[]) =>
    new Map(ids.map((topicId, index) => [`${index}`, { ...log(0n, 0n, 0n), topicId }]));

  it("is doubted if it has none of the saved topic IDs", () => {
    assert.ok(hasLostAllTopics(withIds("a", "b"), withIds("c")));
    assert.ok(hasLostAllTopics(withIds("a"), withIds()));
  });

  it("is not doubted if one of them is left, or none was saved", () => {
    assert.ok(!hasLostAllTopics(withIds("a", "b"), withIds("b", "c")));
    assert.ok(!hasLostAllTopics(withIds(), withIds("c")));
    assert.ok(!hasLostAllTopics(withIds(undefined), withIds(undefined)));
  });
});
