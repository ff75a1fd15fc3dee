import assert from "node:assert/strict";
import { releaseOfLevel, releaseText } from "../../../src/systems/kafka/client/brokers";
import { planned } from "../../support/editor";
import { facts, NEVER, say } from "../../support/session";
import { Editor } from "./edits/editor";
import { type Answer, type FakeBroker, fakeBroker, metadataOf } from "./fake-broker";
import { at } from "./opened";

/** The requests of Kafka 2.3.1 and 2.7.2 that differ from today's, by their highest version; -1: not known. */
const KAFKA_2_3 = {
  CreateTopics: 3,
  DescribeCluster: -1,
  DescribeQuorum: -1,
  DescribeConfigs: 2,
  Metadata: 8,
} as const;
const KAFKA_2_7 = { ...KAFKA_2_3, CreateTopics: 6, DescribeConfigs: 3, Metadata: 9 } as const;

describe("a broker of an older Kafka", () => {
  let broker: FakeBroker | undefined;
  let editor: Editor | undefined;
  afterEach(async () => {
    await editor?.close();
    await broker?.close();
  });

  /** @param protocol the value of `inter.broker.protocol.version`, and where it comes from (5: the default, 4: the file) */
  async function open(versions: typeof KAFKA_2_3 | typeof KAFKA_2_7, protocol: readonly [string, number]) {
    const announced = { host: "127.0.0.1", port: 0 };
    const [value, configSource] = protocol;
    const entry = { name: "inter.broker.protocol.version", value, readOnly: true, configSource, isSensitive: false };
    const configs = [{ ...entry, synonyms: [], configType: 0, documentation: null }];
    const created = {
      name: "new",
      errorCode: 0,
      errorMessage: null,
      numPartitions: 3,
      replicationFactor: 2,
      configs: [],
    };
    broker = await fakeBroker({
      versions,
      answers: {
        // 264 = 1 << 8 (DESCRIBE) | 1 << 3 (READ)
        Metadata: (): Answer => ({ ...metadataOf(announced), clusterAuthorizedOperations: 264 }),
        DescribeConfigs: () => ({
          throttleTimeMs: 0,
          results: [{ errorCode: 0, errorMessage: null, resourceType: 4, resourceName: "1", configs }],
        }),
        CreateTopics: () => ({ throttleTimeMs: 0, topics: [created] }),
      },
    });
    announced.port = broker.port;
    editor = await Editor.open({ brokers: [`127.0.0.1:${broker.port}`] });
    return editor;
  }

  it("is known by its settings where it works with ZooKeeper", async () => {
    assert.equal(facts(await (await open(KAFKA_2_7, ["2.7-IV2", 5])).session.check(NEVER)).Version, "Kafka 2.7");
  });

  it("may be newer than a version that was set by hand", async () => {
    const { session } = await open(KAFKA_2_7, ["0.11.0-IV2", 4]);
    assert.equal(facts(await session.check(NEVER)).Version, "Kafka 0.11.0 or newer");
  });

  it("tells what the user may do, before 2.8 in another way", async () => {
    const { session } = await open(KAFKA_2_7, ["2.7-IV2", 5]);
    assert.deepEqual(facts((await session.rights?.(NEVER)) ?? []), { "With the cluster": "READ, DESCRIBE" });
  });

  it("makes a topic as it was typed, also where its answer has no numbers", async () => {
    const plan = await (await open(KAFKA_2_3, ["2.3-IV1", 5])).plan("createTopic", at("topics"), {
      name: "new",
      partitions: "3",
      replicas: "2",
      config: "",
    });
    assert.equal(planned(plan), "Create the topic new? It gets 3 partitions with a replication factor of 2.");
  });

  it("says why it needs the numbers where there are no defaults yet", async () => {
    const typed = { name: "new", partitions: "", replicas: "2", config: "" };
    await assert.rejects((await open(KAFKA_2_3, ["2.3-IV1", 5])).plan("createTopic", at("topics"), typed), {
      code: "unsupported",
      message:
        "The topic new was not created. Before Kafka 2.4 the brokers have no defaults for new topics. " +
        "Enter the number of partitions and replicas.",
    });
    assert.ok(!broker?.requests.includes("CreateTopics"));
  });
});

describe("the release of a broker", () => {
  const said = (level: number) => {
    const release = releaseOfLevel(level);
    return release && say(releaseText(release));
  };

  it("follows from the metadata that it supports", () => {
    assert.deepEqual([said(20), said(30), said(33)], ["Kafka 3.8", "Kafka 4.3", "Kafka 4.4"]);
  });

  it("is said to be that or newer beyond what is known, and is unknown before", () => {
    assert.deepEqual([said(9_999), said(6)], ["Kafka 4.4 or newer", undefined]);
  });
});
