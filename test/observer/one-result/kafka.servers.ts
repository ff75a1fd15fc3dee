// @needs kafka

import assert from "node:assert/strict";
import type { Consumer } from "kafkajs";
import { servers } from "../../../dev/servers/shared";
import { eventually } from "../../support/eventually";
import { Tools } from "../../systems/kafka/tools";
import { openReaders, type Readers } from "./readers";

describe("every reader of a Kafka group", () => {
  const tools = new Tools(servers().kafka);
  let readers: Readers;
  let consumer: Consumer | undefined;

  before(async () => {
    await tools.createTopics(
      { topic: "readers-orders", numPartitions: 1 },
      { topic: "readers-ordres", numPartitions: 1 },
    );
    await tools.produce("readers-orders", [{ value: "1" }, { value: "2" }, { value: "3" }]);
    readers = await openReaders(`kafka://${tools.bootstrap}`, { system: "kafka", brokers: [tools.bootstrap] });
  });

  after(async () => {
    await consumer?.disconnect();
    await readers?.close();
    await tools.cleanUp();
  });

  it("sees that it has stopped", async () => {
    await tools.commit("readers-stopped", "readers-orders", [1]);
    await readers.assertGroup("readers-stopped", {
      verdict: "STOPPED",
      severity: "error",
      words: [/The group has no members; 2 /],
    });
  });

  it("does not call it OK on a misspelled topic, and has one name for its member", async () => {
    consumer = tools.client.consumer({ groupId: "readers-typo" });
    await consumer.subscribe({ topic: "readers-ordres" });
    await consumer.run({ eachMessage: async () => {} });
    let id = "";
    await eventually(async () => {
      const { state, members: [member] = [] } = (await consumer?.describeGroup()) ?? {};
      assert.equal(state, "Stable");
      id = member?.memberId ?? "";
    });
    const words = [new RegExp(`\\w#${id.slice(-4)}`), /Check the name of its topic\./];
    await readers.assertGroup("readers-typo", { verdict: "NO_COMMIT", words });
  });
});
