import assert from "node:assert/strict";
import type { Struct } from "../../../../src/systems/kafka/client/protocol/schema";
import { NEVER, say } from "../../../support/session";
import { fakeBroker, metadataOf } from "../fake-broker";
import { at, withSession } from "../opened";

const TRANSACTIONS = "__transaction_state";
const APACHE = "MkU3OEVBNTcwNTJENDM2Qk";

/** The row of a topic with the offsets 0 to 5 that is not compacted. @param errorCode of the topic of transactions */
async function readRow(clusterId: string, errorCode: number): Promise<string> {
  const announced = { host: "127.0.0.1", port: 0 };
  const state = {
    errorCode,
    name: TRANSACTIONS,
    topicId: "A".repeat(22),
    isInternal: true,
    topicAuthorizedOperations: 0,
    partitions: [],
  };
  const policy = { name: "cleanup.policy", value: "delete", readOnly: false, configSource: 5, isSensitive: false };
  const configs = [{ ...policy, synonyms: [], configType: 0, documentation: null }];
  const earliest = Buffer.from("fffffffffffffffe", "hex");
  const broker = await fakeBroker({
    answers: {
      Metadata: (_, request): Struct => ({
        ...metadataOf(announced, "orders"),
        clusterId,
        ...(request.includes(TRANSACTIONS) && { topics: [state] }),
      }),
      ListOffsets(_, request) {
        const offset = request.includes(earliest) ? 0n : 5n;
        const partitions = [{ partitionIndex: 0, errorCode: 0, timestamp: -1n, offset, leaderEpoch: 0 }];
        return { throttleTimeMs: 0, topics: [{ name: "orders", partitions }] };
      },
      DescribeConfigs: () => ({
        throttleTimeMs: 0,
        results: [{ errorCode: 0, errorMessage: null, resourceType: 2, resourceName: "orders", configs }],
      }),
    },
  });
  announced.port = broker.port;
  try {
    return await withSession({ brokers: [`127.0.0.1:${broker.port}`] }, {}, async (session) =>
      say((await session.find(at("topics", "orders"), NEVER))?.detail?.[0]),
    );
  } finally {
    await broker.close();
  }
}

describe("the number of records", () => {
  const [ABSENT, DENIED] = [3, 29];

  it("is exact if Apache Kafka has no topic of transactions", async () =>
    assert.equal(await readRow(APACHE, ABSENT), "5 records"));

  it("is a bound if the user may not know of that topic", async () =>
    assert.equal(await readRow(APACHE, DENIED), "≤ 5 records"));

  it("is a bound on another server, which may keep transactions elsewhere", async () =>
    assert.equal(await readRow("redpanda.7b1d4a52-0c0e-4f6e-9d55-3f2a1c9be001", ABSENT), "≤ 5 records"));
});
