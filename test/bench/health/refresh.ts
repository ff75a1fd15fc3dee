import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Kafka, logLevel } from "kafkajs";
import { LIBS, LOCAL } from "../../../dev/servers/folders";
import { startKafka, stopKafka } from "../../../dev/servers/kafka";
import { freePort } from "../../../dev/servers/process";
import type { KafkaServer } from "../../../dev/servers/shared";
import type { ApiHealth } from "../../../src/api";
import { chunks } from "../../../src/core/collections/chunks";
import { countBy } from "../../../src/core/collections/group-by";
import type { Session } from "../../../src/core/contract/system";
import { eventually } from "../../support/eventually";
import { healthOf } from "../../support/health";
import { withSession } from "../../systems/kafka/opened";
import { buildObserver, type Finished, measureObserver, measureProcess, toKafkaTool } from "../processes";
import { alternate, measureCall, planRounds } from "../rounds";

interface Scene {
  readonly brokers: number;
  readonly topics: number;
  /** of each topic */
  readonly partitions: number;
  readonly smoke: boolean;
}

/** A refresh with its verdict: on an open session, and as a new process against Kafka's two tools. */
export async function measureRefresh(scene: Scene): Promise<object> {
  const { brokers } = scene;
  await buildObserver(scene.smoke);
  // The data outlast the run, since filling takes its time.
  const dir = join(LOCAL, "bench", `health-${brokers}-${scene.topics}-${scene.partitions}`);
  try {
    const ports = { port: await freePort(), controllerPort: await freePort() };
    const server = await startKafka({ libs: LIBS, dir, ...ports, nodes: brokers, controllers: brokers, heap: "1g" });
    await fill(server, scene);
    return await withSession({ brokers: server.brokers }, {}, (session) => race(server, session, scene));
  } finally {
    await stopKafka(dir);
  }
}

/** One replica each, as in the lag benchmark: on a small machine, replication would compete with what is measured. */
async function fill({ brokers }: KafkaServer, { topics, partitions }: Scene): Promise<void> {
  const admin = new Kafka({ brokers: [...brokers], logLevel: logLevel.NOTHING, requestTimeout: 120_000 }).admin();
  await admin.connect();
  try {
    const existing = new Set(await admin.listTopics());
    const wanted = Array.from({ length: topics }, (_, n) => `topic-${n}`).filter((name) => !existing.has(name));
    for (const names of chunks(wanted, 100)) {
      const some = names.map((topic) => ({ topic, numPartitions: partitions, replicationFactor: 1 }));
      await admin.createTopics({ topics: some, waitForLeaders: false, timeout: 120_000 });
    }
  } finally {
    await admin.disconnect();
  }
}

async function race(server: KafkaServer, session: Session, scene: Scene): Promise<object> {
  const partitions = scene.topics * scene.partitions;
  const refresh = async (own: Session) => {
    const result = await healthOf(own);
    assert.deepEqual([result.state, result.missing], ["available", []]);
    const leaders = new Map(result.balance[0]?.shares.map(({ node, value }) => [node, value]));
    assert.equal(
      [...leaders.values()].reduce((sum, value) => sum + value, 0),
      partitions,
    );
    return { leaders, controller: result.quorums[0]?.leader };
  };
  // The brokers are still creating or loading their logs.
  await eventually(async () => {
    const logDirs = await runTool(server, "LogDirsCommand", ["--describe"]);
    assert.equal(logDirs.output.match(/"partition":/g)?.length, partitions);
    await refresh(session);
  });
  const { leaders, controller } = await refresh(session);
  const tools = async () => {
    const topics = await runTool(server, "TopicCommand", ["--describe"]);
    const quorum = await runTool(server, "MetadataQuorumCommand", ["describe", "--status"]);
    assert.deepEqual(
      leaders,
      countBy(topics.output.matchAll(/Leader: (\d+)/g), ([, id = ""]) => [id]),
    );
    assert.equal(controller, /^LeaderId:\s*(\d+)/m.exec(quorum.output)?.[1]);
    return {
      ms: topics.sample.ms + quorum.sample.ms,
      cpuMs: Number(topics.sample.cpuMs) + Number(quorum.sample.cpuMs),
    };
  };
  const ours = async () => {
    const connection = { system: "kafka", brokers: server.brokers };
    const { sample, output } = await measureObserver<ApiHealth<string>>({ connection, operation: "health" });
    assert.equal(output.state, "available");
    return sample;
  };
  const open = { ours: () => measureCall(() => refresh(session)) };
  return {
    brokers: scene.brokers,
    partitions,
    openSession: (await alternate(open, planRounds(scene.smoke, 25, 10))).ours,
    newProcesses: await alternate({ ours, tools }, planRounds(scene.smoke, 5)),
  };
}

/** The tool prints into a file, which costs it less than a pipe. */
async function runTool(server: KafkaServer, name: string, args: readonly string[]): Promise<Finished<string>> {
  const file = join(server.dir, "tool.txt");
  const { sample } = await measureProcess({ ...toKafkaTool(server, name, args), suffix: `> "${file}"` });
  return { sample, output: readFileSync(file, "utf8") };
}
