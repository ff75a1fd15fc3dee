// @needs kafka @gate

import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import { servers } from "../../../../../dev/servers/shared";
import type { Answers } from "../../../../../src/core/contract/edit";
import { planned, told } from "../../../../support/editor";
import { eventually } from "../../../../support/eventually";
import { NEVER, say } from "../../../../support/session";
import { at } from "../../opened";
import { Tools } from "../../tools";
import { apply, Editor } from "../editor";

const TOPIC = "edits.one-partition";
const GROUP = "edits.one-partition";
const { kafka } = servers();
const tools = new Tools(kafka);

describe("the offset of one partition", () => {
  let editor: Editor;

  // Partition 0: a, marker, NaN, b, marker, two aborted records, marker, c. Partition 1: three binary values.
  before(async () => {
    await tools.createTopics({ topic: TOPIC, numPartitions: 2 });
    const producer = tools.client.producer({ transactionalId: TOPIC, idempotent: true, maxInFlightRequests: 1 });
    await producer.connect();
    const batches = [
      ["commit", "a"],
      ["commit", '{"card":NaN}', "b"],
      ["abort", "x", "y"],
    ] as const;
    for (const [outcome, ...values] of batches) {
      const transaction = await producer.transaction();
      await transaction.send({ topic: TOPIC, messages: values.map((value) => ({ partition: 0, key: "k", value })) });
      await transaction[outcome]();
    }
    await producer.disconnect();
    await eventually(async () => assert.equal((await tools.offsets(TOPIC, -1))[`${TOPIC}:0`], "8"));
    await tools.produce(TOPIC, [{ value: "c" }], 0);
    const packed = gzipSync('{"id":7}');
    const unknownSchema = Buffer.from("000000002a0648616d62757267", "hex");
    await tools.produce(
      TOPIC,
      [packed, packed.subarray(0, 16), unknownSchema].map((value) => ({ value })),
      1,
    );
    editor = await Editor.open({ brokers: kafka.brokers });
  });

  after(async () => {
    await editor?.close();
    await tools.cleanUp();
  });

  const targets = (partition = 0) => [at("groups", GROUP), at("topics", TOPIC, `${partition}`)];
  const plan = (id: string, answers: Answers = {}, partition = 0) => editor.plan(id, targets(partition), answers);
  const commit = (...offsets: number[]) => tools.commit(GROUP, TOPIC, offsets);
  const next = (partition: number, offset: bigint) =>
    editor.session.lag?.partitions?.nextRecord({ topic: TOPIC, partition, offset }, NEVER);

  /** The committed offsets by partition, as kafka-consumer-groups prints them. */
  async function committed(): Promise<string[]> {
    const printed = await tools.tool("consumer.group.ConsumerGroupCommand", ["--describe", "--group", GROUP]);
    const rows = printed.split("\n").map((line) => line.trim().split(/\s+/));
    return rows
      .filter(([, topic]) => topic === TOPIC)
      .map(([, , partition, offset]) => `${partition}:${offset}`)
      .sort();
  }

  it("has a next record behind markers and aborted records, which is decoded, and marked if it is malformed", async () => {
    const broken = await next(0, 1n);
    assert.deepEqual(
      [broken?.address, broken?.key, broken?.value],
      [at("topics", TOPIC, "0", "2"), "k", '{"card":NaN}'],
    );
    assert.deepEqual(broken?.faults.map(say), ["Not valid JSON at character 9"]);
    const behind = await next(0, 4n);
    assert.deepEqual([behind?.offset, behind?.aborted, behind?.faults], [8n, 2, []]);
    assert.equal(await next(0, 9n), undefined);
    const [packed, cut, withoutSchema] = await Promise.all([next(1, 0n), next(1, 1n), next(1, 2n)]);
    assert.deepEqual([JSON.parse(packed?.value ?? ""), packed?.faults, packed?.obstacles], [{ id: 7 }, [], []]);
    assert.match([...(cut?.faults ?? []), ...(cut?.obstacles ?? [])].map(say).join(), /gzip/);
    assert.deepEqual([withoutSchema?.faults, withoutSchema?.obstacles.length], [[], 1]);
  });

  it("skips the record behind a marker, and leaves the other partition alone", async () => {
    await commit(1, 1);
    assert.deepEqual(await editor.form("skipRecord", ...targets()), []);
    const skip = await plan("skipRecord");
    assert.match(planned(skip), /^Skip the record at offset 2 of .* Key: k Value: {"card":NaN} .* from 1 to 3\./);
    assert.deepEqual(told(await apply(skip)), [`${GROUP} continues at offset 3 of ${TOPIC}/0.`]);
    assert.deepEqual(await committed(), ["0:3", "1:1"]);
  });

  it("asks which record is next if aborted ones come first", async () => {
    await commit(4, 1);
    assert.deepEqual(
      (await editor.form("skipRecord", ...targets())).map(({ name }) => name),
      ["isolation"],
    );
    assert.match(planned(await plan("skipRecord", { isolation: "read_uncommitted" })), /Value: x .* from 4 to 6\./);
    assert.match(
      planned(await plan("skipRecord", { isolation: "read_committed" })),
      /2 aborted records before it\..* Value: c .* from 4 to 9\./,
    );
  });

  it("asks for the partition if the target is a group that lags in several", async () => {
    const group = at("groups", GROUP);
    const moveTo = async (offset: string, partition: number) =>
      apply(await plan("resetOffset", { to: "offset", offset }, partition));
    await commit(2, 1);
    const [input] = await editor.form("skipRecord", group);
    assert.deepEqual(
      input?.options?.map(({ value }) => value),
      [`${TOPIC}/0`, `${TOPIC}/1`],
    );
    assert.match(planned(await editor.plan("skipRecord", group, { partition: `${TOPIC}/1` })), /offset 1 of \S+\/1 /);
    await assert.rejects(editor.plan("skipRecord", group), /Choose a partition/);
    await moveTo("4", 0);
    await assert.rejects(editor.plan("skipRecord", group, { partition: `${TOPIC}/0` }), /is aborted/);
    await moveTo("2", 0);
    await moveTo("3", 1);
    assert.deepEqual(await editor.form("skipRecord", group), []);
    assert.match(planned(await editor.plan("skipRecord", group)), /offset 2 of \S+\/0 /);
  });

  it("is reset alone, and the plan says what is skipped or read again", async () => {
    await commit(3, 1);
    const box = (await editor.form("resetOffset", ...targets())).find(({ name }) => name === "offset");
    assert.match(say(box?.help ?? { verbatim: "" }), /\/0 is at offset 3\. Valid offsets: 0 to \d+\.$/);
    assert.match(
      planned(await plan("resetOffset", { to: "earliest" })),
      /\/0 to 0\? Up to 3 records will be read again\. .*from 3 to 0\./,
    );
    const reset = await plan("resetOffset", { to: "offset", offset: "99" }, 1);
    assert.match(planned(reset), /Skips up to 2 unread records\..* the nearest one.* from 1 to 3\./);
    await apply(reset);
    assert.deepEqual(await committed(), ["0:3", "1:3"]);
    await assert.rejects(plan("skipRecord", {}, 1), /has no unread record/);
    await assert.rejects(plan("resetOffset", { to: "latest" }, 7), { code: "notFound" });
  });

  it("is not changed if it has moved since the plan", async () => {
    await commit(0, 1);
    const plans = [await plan("skipRecord"), await plan("resetOffset", { to: "latest" })];
    await commit(2, 1);
    for (const outdated of plans) await assert.rejects(apply(outdated), { code: "changed" });
    assert.deepEqual(await committed(), ["0:2", "1:1"]);
  });

  it("is where a consumer continues, and is not reset while that is running", async () => {
    await commit(2, 3);
    await apply(await plan("skipRecord"));
    const planBefore = await plan("resetOffset", { to: "latest" });
    const consumer = tools.client.consumer({ groupId: GROUP, allowAutoTopicCreation: false, maxWaitTimeInMs: 200 });
    const values: string[] = [];
    await consumer.connect();
    try {
      await consumer.subscribe({ topic: TOPIC });
      await consumer.run({
        autoCommit: false,
        eachMessage: async ({ message }) => void values.push(String(message.value)),
      });
      await eventually(async () => assert.deepEqual(values, ["b", "c"]));
      const refused = /the group is not empty.*Stop its consumers first/;
      await assert.rejects(editor.form("resetOffset", ...targets()), refused);
      await assert.rejects(apply(planBefore), refused);
    } finally {
      await consumer.disconnect();
    }
  });
});
