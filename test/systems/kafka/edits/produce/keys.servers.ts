// @needs kafka python @core

import assert from "node:assert/strict";
import { servers } from "../../../../../dev/servers/shared";
import { planned } from "../../../../support/editor";
import { countKeyPlaces, Librdkafka } from "../../librdkafka";
import { at } from "../../opened";
import { Tools } from "../../tools";
import { apply, Editor } from "../editor";

const { kafka } = servers();
const tools = new Tools(kafka);
const client = new Librdkafka(tools.bootstrap);
const newTopic = tools.topicFactory("produce-keys");
const COMPACT = { "cleanup.policy": "compact" };
const LONG = Buffer.from("0000000000000412", "hex");
const KEYS = Array.from({ length: 40 }, (_, at) => `order-${at}`);

describe("the key of a produced record", () => {
  let editor: Editor;

  before(async () => {
    const rules = { "*-long#key": "int64", "*-whole": "int64", "*-utf16#key": "utf-16le" };
    editor = await Editor.open({ brokers: kafka.brokers }, { rules });
  });

  after(async () => {
    await editor.close();
    await tools.cleanUp();
  });

  const tombstone = (topic: string, key: string | Buffer, partition?: string) =>
    editor.plan("produce", at("topics", topic), { kind: "tombstone", key: Buffer.from(key), partition });

  for (const [name, scope] of [
    ["long", "keys"],
    ["whole", "whole topic"],
  ] as const)
    it(`is encoded by an int64 rule for the ${scope}`, async () => {
      const topic = await newTopic(name, 6, COMPACT);
      await tools.produce(topic, [{ key: LONG, value: "x" }]);
      const plan = await tombstone(topic, "1042");
      await apply(plan);
      const [first, second] = await client.consume(topic);
      assert.deepEqual(second, { ...first, value: null });
      assert.match(planned(plan), /deletes up to 1 of them\..*Key \(8 B, int64\): 1042/);
      // Eight characters would decode as some Long.
      await assert.rejects(tombstone(topic, "1,042.00"), /Enter an integer/);
    });

  it("is refused as text among binary keys without a rule, and accepted as bytes", async () => {
    const topic = await newTopic("no-rule");
    await tools.produce(topic, [{ key: LONG, value: "x" }]);
    await assert.rejects(tombstone(topic, "1042"), /are binary.*no-rule#key/);
    assert.match(planned(await tombstone(topic, LONG)), /Nothing is deleted.*not compacted/);
  });

  it("is refused if its rule reads it as other text", async () => {
    await assert.rejects(tombstone(await newTopic("utf16"), "1042"), /cannot be encoded as utf-16le/);
  });

  for (const partitioner of ["consistent_random", "fnv1a"])
    it(`goes where librdkafka's partitioner ${partitioner} puts it`, async () => {
      const topic = await newTopic(partitioner, 6, COMPACT);
      const [unseen, seen] = [KEYS.slice(0, 6), KEYS.slice(6)];
      await client.produce(topic, seen, partitioner);
      for (const key of unseen) await apply(await tombstone(topic, key));
      await client.produce(topic, unseen, partitioner);
      const all = await client.consume(topic);
      assert.deepEqual([all.length, countKeyPlaces(all)], [46, 40]);
    });

  it("needs a partition for a tombstone if the partitioner is unknown", async () => {
    const topic = await newTopic("custom", 6, COMPACT);
    await tools.produce(
      topic,
      KEYS.map((key) => ({ key, value: "x" })),
      3,
    );
    await assert.rejects(tombstone(topic, "order-0"), /Enter the partition/);
    assert.match(planned(await tombstone(topic, "order-0", "3")), /partition 3\?/);
    assert.match(planned(await tombstone(topic, "order-39")), /partition 3\?/);
    assert.match(planned(await tombstone(topic, "order-39", "1")), /belongs in partition 3\./);
  });
});
