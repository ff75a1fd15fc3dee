import assert from "node:assert/strict";
import type { UndoCopy } from "../../../../../src/core/contract/undo";
import { verbatim } from "../../../../../src/core/text";
import { Fields } from "../../../../../src/systems/kafka/client/protocol/schema";
import type { KafkaEditContext } from "../../../../../src/systems/kafka/edits/context";
import type { GroupState } from "../../../../../src/systems/kafka/edits/offsets/commit-offsets";
import { moveWhenEmpty } from "../../../../../src/systems/kafka/edits/offsets/move-when-empty";
import { planReset } from "../../../../../src/systems/kafka/edits/offsets/reset-plan";
import { readOpenChanges } from "../../../../../src/systems/kafka/edits/undo/notes";
import { told } from "../../../../support/editor";
import { NEVER } from "../../../../support/session";

const NOT_COORDINATOR = 16;
const UNKNOWN_MEMBER_ID = 25;
const GROUP_AUTHORIZATION_FAILED = 30;

const emptyAt = (offset: bigint) =>
  ({
    id: "g",
    coordinator: 1,
    state: "Empty",
    members: [],
    extras: new Map(),
    commits: new Map([["orders", new Map([[0, offset]])]]),
  }) as unknown as GroupState;

/** Skips offset 1 of a group that is empty at each read, with these offsets and these responses to the commits. */
async function skip(offsets: bigint[], errors: number[], copy?: UndoCopy): Promise<string> {
  const send: KafkaEditContext["send"] = async (_broker, _api, _fields, read) =>
    read(
      new Fields({
        topics: [
          {
            name: "orders",
            partitions: [{ partitionIndex: 0, errorCode: errors.shift() ?? assert.fail("a commit too many") }],
          },
        ],
      }),
    );
  const look = async () => emptyAt(offsets.shift() ?? assert.fail("a read too many"));
  const context = { signal: NEVER, connection: { profile: { id: "p" }, name: "kafka" }, look, send };
  const [move] = planReset({ to: "latest" }, [{ topic: "orders", partition: 0, now: 1n, start: 0n, end: 2n }]).moves;
  assert.ok(move);
  const waiting = { planned: emptyAt(1n), move, success: verbatim("Skipped."), refused: verbatim("Not skipped.") };
  return told(await moveWhenEmpty(context as unknown as KafkaEditContext, waiting, () => {}, copy)).join();
}

// A real consumer cannot be made to join exactly between the read and the commit.
describe("a skip whose commit is refused", () => {
  it("goes on waiting if a consumer has just joined", async () => {
    assert.equal(await skip([1n, 1n], [UNKNOWN_MEMBER_ID, 0]), "Skipped.");
  });

  it("is not repeated if that consumer has moved the offset", async () => {
    await assert.rejects(skip([1n, 0n], [UNKNOWN_MEMBER_ID]), { code: "changed", message: /moved to 0/ });
  });

  it("leaves only a commit that may have been made to its undo", async () => {
    for (const [errors, open] of [
      [[UNKNOWN_MEMBER_ID, GROUP_AUTHORIZATION_FAILED], 0],
      [[UNKNOWN_MEMBER_ID, 0], 1],
      [[UNKNOWN_MEMBER_ID, NOT_COORDINATOR], 1],
    ] as const) {
      const changes: object[] = [];
      await skip([1n, 1n], [...errors], {
        saveItems: () => assert.fail(),
        note: async (more) => void changes.push(...more),
      });
      assert.equal(readOpenChanges({ changes }).length, open);
    }
  });

  it("ends for any other reason", async () => {
    assert.match(await skip([1n], [GROUP_AUTHORIZATION_FAILED]), /GROUP_AUTHORIZATION_FAILED/);
  });
});
