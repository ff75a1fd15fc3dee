// @needs kafka @gate

import assert from "node:assert/strict";
import { servers } from "../../../../dev/servers/shared";
import type { Session } from "../../../../src/core/contract/system";
import { eventually } from "../../../support/eventually";
import { NEVER } from "../../../support/session";
import { opened } from "../opened";
import { Tools } from "../tools";

const { kafka } = servers();
const tools = new Tools(kafka);
const NAME = "mirrored-groups";
const TOPIC = `${NAME}.orders`;
const CHECKPOINTS = `${NAME}.checkpoints.internal`;
const GROUPS = ["copied", "failed-over", "ahead", "ordinary"].map((short) => `${NAME}-${short}`);
const [COPIED, FAILED_OVER, AHEAD, ORDINARY] = GROUPS as [string, string, string, string];

const sized = (name: string) => Buffer.concat([Uint8Array.of(0, name.length), Buffer.from(name)]);

/** A checkpoint as MirrorMaker 4.3 writes it, for partition 0 and the offset 300 on the source. */
const checkpoint = (group: string, offset: number) => ({
  key: Buffer.concat([sized(group), sized(TOPIC), Buffer.alloc(4)]),
  value: Buffer.from(`0000000000000000012c${offset.toString(16).padStart(16, "0")}0000`, "hex"),
});

/** Commits with the admin client, as MirrorMaker does. */
const alterOffsets = (offset: number, ...groups: readonly string[]) =>
  tools.tool("consumer.group.ConsumerGroupCommand", [
    ...groups.flatMap((group) => ["--group", group]),
    ...["--reset-offsets", "--topic", TOPIC, "--to-offset", `${offset}`, "--execute"],
  ]);

describe("groups whose offsets MirrorMaker copies", () => {
  let session: Session;

  before(async () => {
    await tools.createTopics({ topic: TOPIC, numPartitions: 1 }, { topic: CHECKPOINTS, numPartitions: 1 });
    await tools.produce(TOPIC, Array(10).fill({ value: "order" }));
    const checkpoints = [COPIED, FAILED_OVER, AHEAD].map((group) => checkpoint(group, 3));
    await tools.produce(CHECKPOINTS, [{ key: "other", value: "data" }, ...checkpoints]);
    // KafkaJS joins a group to commit for it.
    await tools.commit(FAILED_OVER, TOPIC, [3]);
    await alterOffsets(3, COPIED, ORDINARY);
    await alterOffsets(4, AHEAD);
    session = await opened({ brokers: kafka.brokers });
  });

  after(async () => {
    await session?.close();
    await tools.cleanUp();
  });

  const expectMirrored = (expected: readonly string[]) =>
    eventually(async () => {
      const sample = await session.lag?.sample({ groups: GROUPS, describe: new Set() }, NEVER);
      assert.equal(sample?.groups.length, GROUPS.length);
      assert.deepEqual(
        sample.groups.filter(({ isMirrored }) => isMirrored).map(({ id }) => id),
        expected,
      );
    });

  it("have a checkpoint as their commit, and have never had a member", () => expectMirrored([COPIED]));

  it("stay so while the sync follows the checkpoints, but not after a commit of their own", async () => {
    await tools.produce(CHECKPOINTS, [checkpoint(COPIED, 5), checkpoint(COPIED, 7)]);
    await alterOffsets(5, COPIED);
    await expectMirrored([COPIED]);
    await alterOffsets(8, COPIED);
    await expectMirrored([]);
  });
});
