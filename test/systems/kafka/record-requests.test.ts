import assert from "node:assert/strict";
import { writeBatch } from "../../../src/systems/kafka/edits/produce/record-batch";
import { NEVER } from "../../support/session";
import { type FakeBroker, fakeBroker, metadataOf } from "./fake-broker";
import { at, withSession } from "./opened";

describe("opening a record of Kafka", () => {
  let broker: FakeBroker;
  afterEach(() => broker.close());

  it("takes one question for the leader and one Fetch", async () => {
    const announced = { host: "127.0.0.1", port: 0 };
    const records = writeBatch([{ timestamp: 1n, key: null, value: Buffer.from("hello"), headers: [] }]);
    const partition = {
      partitionIndex: 0,
      errorCode: 0,
      highWatermark: 1n,
      lastStableOffset: 1n,
      logStartOffset: 0n,
      abortedTransactions: [],
      preferredReadReplica: -1,
      records,
    };
    broker = await fakeBroker({
      answers: {
        Metadata: () => metadataOf(announced, "orders"),
        Fetch: () => ({
          throttleTimeMs: 0,
          errorCode: 0,
          sessionId: 0,
          responses: [{ topic: "orders", partitions: [partition] }],
        }),
      },
    });
    announced.port = broker.port;
    const values = { brokers: [`127.0.0.1:${broker.port}`] };
    await withSession(values, {}, async (session) => {
      const record = at("topics", "orders", "0", "0");
      const before = broker.requests.length;
      // As the editor does it: what is there, and then its content.
      assert.equal((await session.find(record, NEVER))?.kind, "kafka.record");
      const { bytes } = await session.read(record, { offset: 0, length: 10_000 }, NEVER);
      assert.match(Buffer.from(bytes).toString(), /"hello"/);
      assert.deepEqual(broker.requests.slice(before), ["Metadata", "Fetch"]);
    });
  });
});
