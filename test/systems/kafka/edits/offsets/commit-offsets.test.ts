import assert from "node:assert/strict";
import { Fields, type Struct } from "../../../../../src/systems/kafka/client/protocol/schema";
import type { KafkaEditContext } from "../../../../../src/systems/kafka/edits/context";
import {
  commitOffsets,
  type GroupState,
  NO_COMMIT,
} from "../../../../../src/systems/kafka/edits/offsets/commit-offsets";
import { planReset } from "../../../../../src/systems/kafka/edits/offsets/reset-plan";
import { told } from "../../../../support/editor";
import { NEVER } from "../../../../support/session";

const movesOf = (...places: readonly (readonly [topic: string, partition: number])[]) =>
  planReset(
    { to: "latest" },
    places.map(([topic, partition]) => ({ topic, partition, start: 0n, end: 5n })),
  ).moves;
const MOVES = movesOf(["a", 0], ["a", 1], ["b", 7]);

const GROUP = { id: "g", coordinator: 1 } as GroupState;

/** What is told where the coordinator answers with these codes, by `topic/partition`; undefined: it leaves one out. */
async function outcome(codes: Readonly<Record<string, number | undefined>>, moves = MOVES): Promise<string[]> {
  const partition = (name: string, index: number): Struct[] => {
    const errorCode = codes[`${name}/${index}`];
    return errorCode === undefined ? [] : [{ partitionIndex: index, errorCode }];
  };
  const answer: Struct = {
    topics: ["a", "b"].map((name) => ({
      name,
      partitions: moves.filter(({ topic }) => topic === name).flatMap(({ partition: index }) => partition(name, index)),
    })),
  };
  const context: Pick<KafkaEditContext, "signal" | "send"> = {
    signal: NEVER,
    send: async (_broker, _api, _fields, read) => read(new Fields(answer)),
  };
  const result = await commitOffsets(context as KafkaEditContext, GROUP, moves, () => {});
  return told({ ...result, changed: [] });
}

describe("committing the offsets of a plan", () => {
  it("says which partitions were not reset, and why", async () => {
    assert.deepEqual(await outcome({ "a/0": 0, "a/1": 3, "b/7": 0 }), [
      "The offsets of g were reset in 2 of 3 partitions.",
      "Not reset in a: partition 1. UNKNOWN_TOPIC_OR_PARTITION. Refresh, and check it again.",
    ]);
  });

  it("says that somebody has joined the group", async () => {
    assert.deepEqual(await outcome({ "a/0": 25, "a/1": 25, "b/7": 25 }), [
      "Not reset in a: partition 0, 1. A consumer has joined the group (UNKNOWN_MEMBER_ID). Stop its consumers, and reset the offsets again.",
      "Not reset in b: partition 7. A consumer has joined the group (UNKNOWN_MEMBER_ID). Stop its consumers, and reset the offsets again.",
    ]);
  });

  it("does not say that nothing was done where the coordinator may have written", async () => {
    assert.match((await outcome({ "a/0": 0, "a/1": 0, "b/7": 16 })).join(), /not known .* NOT_COORDINATOR/);
    assert.deepEqual(await outcome({ "a/0": 0, "a/1": 15, "b/7": undefined }), [
      "The offsets of g were reset in 1 of 3 partitions.",
      "It is not known whether offsets were reset in a: partition 1. COORDINATOR_NOT_AVAILABLE. Check whether the change was applied before you try again.",
      "It is not known whether offsets were reset in b: partition 7. UNKNOWN_SERVER_ERROR. Check whether the change was applied before you try again.",
    ]);
  });

  it("names the permission that only the removal of a commit needs", async () => {
    const GROUP_AUTHORIZATION_FAILED = 30;
    const send: KafkaEditContext["send"] = async (_broker, _api, _fields, read) =>
      read(new Fields({ errorCode: GROUP_AUTHORIZATION_FAILED, topics: [] }));
    const then = NO_COMMIT;
    const removals = [{ topic: "a", partition: 0, then }];
    const result = await commitOffsets({ signal: NEVER, send } as KafkaEditContext, GROUP, removals, () => {});
    assert.match(result.failed[0]?.message ?? "", /Delete permission on the group g\.$/);
    assert.deepEqual([result.confirmed, result.untouched], [[], removals]);
  });

  it("names the partitions that it has not come to", async () => {
    const many = Array.from({ length: 1_000 }, (_, partition) => ["a", partition] as const);
    const moves = movesOf(...many, ["b", 3], ["b", 4]);
    const codes = Object.fromEntries(moves.map(({ topic, partition }) => [`${topic}/${partition}`, 25]));
    const lines = await outcome(codes, moves);
    assert.equal(lines.length, 2);
    assert.equal(lines[1], "Not started in b: partition 3, 4.");
  });
});
