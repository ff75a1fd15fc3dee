// @needs engine:hdfs engine:kafka engine:testcontainers

import assert from "node:assert/strict";
import { runClient, runEngine } from "../../../dev/containers/clients";
import { kafkaClient } from "../../../dev/servers/kafka-client";
import { setAddressAccess } from "../../support/containers/addresses";
import type { ComposeProject } from "../../support/containers/compose";
import { startBrokersProject, startHdfsProject, startRedisClusterProject } from "../../support/containers/stacks";
import { startWaitingTest } from "../../support/containers/testcontainers";

// Each system's usual client is the judge, so that a failure of the product's tests is not one of the stand-in images.
describe("the ready-made stacks, as on a desktop", () => {
  let project: ComposeProject | undefined;

  before(() => setAddressAccess("desktop"));

  afterEach(async () => {
    await project?.down();
    project = undefined;
  });

  it("have an HDFS that stores a file, and redirects a reader to the DataNode's container ID", async () => {
    project = await startHdfsProject();
    await project.exec("namenode", "sh", "-c", "echo parcel | hdfs dfs -put - /note.txt");
    assert.equal(await project.exec("namenode", "hdfs", "dfs", "-cat", "/note.txt"), "parcel");
    const { headers } = await fetch("http://localhost:9870/webhdfs/v1/note.txt?op=OPEN", { redirect: "manual" });
    const location = new URL(headers.get("location") ?? "");
    assert.equal(location.host, `${(await project.findContainer("datanode")).slice(0, 12)}:9864`);
    const overRest = ["hdfs", "dfs", "-cat", "webhdfs://namenode:9870/note.txt"];
    assert.equal(await project.exec("namenode", ...overRest), "parcel");
  });

  it("have three brokers that replicate a record", async () => {
    const brokers = await startBrokersProject();
    project = brokers;
    const run = (line: string) =>
      brokers.exec(
        "kafka-1",
        "sh",
        "-c",
        `PATH=$PATH:/opt/kafka/bin; ${line} --bootstrap-server kafka-2:9092 --topic a`,
      );
    await run("kafka-topics.sh --create --replication-factor 3");
    await run("echo parcel | kafka-console-producer.sh");
    assert.equal(await run("kafka-console-consumer.sh --partition 0 --offset earliest --max-messages 1"), "parcel");
  });

  it("have a Redis Cluster whose published node redirects to a container's address", async () => {
    project = await startRedisClusterProject();
    assert.equal(await project.exec("redis-1", "redis-cli", "-c", "set", "a", "parcel"), "OK");
    const response = await runClient("redis-cli", ["-p", "7001", "get", "a"]);
    assert.equal(response.trim(), `MOVED 15495 ${await project.findAddress("redis-3")}:6379`);
    assert.equal(await runClient("redis-cli", ["-p", "7003", "get", "a"]), "parcel\n");
  });

  it("have a Redis and a Kafka from Testcontainers, which leave with their test", async () => {
    const listImages = () => runEngine("ps", "--all", "--filter=label=org.testcontainers=true", "--format={{.Image}}");
    const test = await startWaitingTest();
    const admin = kafkaClient([test.kafka]).admin();
    try {
      assert.equal(await runClient("redis-cli", ["-u", `redis://${test.redis}`, "ping"]), "PONG\n");
      await admin.connect();
      const { brokers } = await admin.describeCluster();
      assert.deepEqual(
        brokers.map(({ host, port }) => `${host}:${port}`),
        [test.kafka],
      );
      assert.match(await listImages(), /^(?=.*redis:)(?=.*cp-kafka:)/s);
    } finally {
      await admin.disconnect();
      await test.end();
    }
    assert.equal(await listImages(), "");
  });
});
