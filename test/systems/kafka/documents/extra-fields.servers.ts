// @needs kafka @core

import assert from "node:assert/strict";
import { randomBytes, randomUUID } from "node:crypto";
import { gzipSync } from "node:zlib";
import { Partitioners } from "kafkajs";
import { kafkaClient } from "../../../../dev/servers/kafka-client";
import { servers } from "../../../../dev/servers/shared";
import { document, withSession } from "../opened";

describe("the raw bytes in a record's document", () => {
  const brokers = [...servers().kafka.brokers];
  const kafka = kafkaClient(brokers);
  const admin = kafka.admin();
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner });
  const topic = `raw-${randomUUID()}`;
  const key = gzipSync("order-1");
  const large = { text: randomBytes(400_000).toString("hex") };

  before(async () => {
    await admin.createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: false });
    await producer.connect();
    await producer.send({ topic, messages: [{ key, value: "plain" }, { value: gzipSync(JSON.stringify(large)) }] });
  });

  after(async () => {
    await producer.disconnect();
    await admin.deleteTopics({ topics: [topic] }).finally(() => admin.disconnect());
  });

  const read = (offset: string) =>
    withSession({ brokers }, {}, (session) => document(session, "topics", topic, "0", offset));

  it("are given only for the parts that are shown decoded", async () => {
    assert.deepEqual((await read("0")).json.raw, { key: { base64: key.toString("base64") } });
  });

  it("are omitted if they would take the document over the default read length", async () => {
    const { json } = await read("1");
    assert.ok(Object(json.value).text === large.text);
    assert.ok(!("raw" in json));
  });
});
