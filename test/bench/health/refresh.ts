import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { Kafka, logLevel } from "kafkajs";
import { LIBS, LOCAL } from "../../../dev/servers/folders";
import { kafkaToolCommand, startKafka, stopKafka } from "../../../dev/servers/kafka";
import { freePort } from "../../../dev/servers/process";
import type { KafkaServer } from "../../../dev/servers/shared";
import { chunks } from "../../../src/core/chunks";
import type { Session } from "../../../src/core/contract/system";
import { countBy } from "../../../src/core/group-by";
import { eventually } from "../../support/eventually";
import { healthOf } from "../../support/health";
import { withSession } from "../../systems/kafka/opened";
import { median, tenths, thousandths, timed } from "../figures";
import { TOOL_OPTIONS } from "../lag/tool";

const AIM = 1 / 20;
const WARM_UP = 10;
/** of ours in each round */
const REFRESHES = 5;

interface Scene {
  readonly brokers: number;
  readonly topics: number;
  /** of each topic */
  readonly partitions: number;
  readonly rounds: number;
}

/** Medians in milliseconds. Ours include the verdict. */
export interface RefreshBench {
  readonly brokers: number;
  readonly partitions: number;
  /** of an open session, which reuses the topics' configuration and the sizes until they are due */
  readonly refresh: number;
  /** the first of a new session, which opens its connections and reads everything */
  readonly firstRefresh: number;
  readonly kafkaTopics: number;
  readonly kafkaMetadataQuorum: number;
  /** each over the sum of both tools */
  readonly ratios: { readonly refresh: number; readonly firstRefresh: number };
  readonly aim: { readonly ratio: number; readonly met: boolean };
}

export async function measureRefresh(scene: Scene): Promise<RefreshBench> {
  const { brokers } = scene;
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

async function race(server: KafkaServer, session: Session, scene: Scene): Promise<RefreshBench> {
  const partitions = scene.topics * scene.partitions;
  const refresh = async (own: Session) => {
    const { ms, result } = await timed(() => healthOf(own));
    assert.deepEqual([result.state, result.missing], ["available", []]);
    const leaders = new Map(result.balance[0]?.shares.map(({ node, value }) => [node, value]));
    assert.equal(
      [...leaders.values()].reduce((sum, value) => sum + value, 0),
      partitions,
    );
    return { ms, leaders, controller: result.quorums[0]?.leader };
  };
  const firstRefresh = () => withSession({ brokers: server.brokers }, {}, refresh);
  // The brokers are still creating or loading their logs.
  await eventually(async () => {
    const logDirs = await runTool(server, "LogDirsCommand", ["--describe"]);
    assert.equal(logDirs.match(/"partition":/g)?.length, partitions);
    await refresh(session);
  });
  for (let round = 0; round < WARM_UP; round++) await firstRefresh();

  const [warm, first, topicsTool, quorumTool]: [number[], number[], number[], number[]] = [[], [], [], []];
  // In turn, so that other load on the machine affects all of them.
  for (let round = 0; round < scene.rounds; round++) {
    const topics = await timed(() => runTool(server, "TopicCommand", ["--describe"]));
    const quorum = await timed(() => runTool(server, "MetadataQuorumCommand", ["describe", "--status"]));
    topicsTool.push(topics.ms);
    quorumTool.push(quorum.ms);
    for (let time = 0; time < REFRESHES; time++) warm.push((await refresh(session)).ms);
    const ours = await firstRefresh();
    first.push(ours.ms);
    assert.deepEqual(
      ours.leaders,
      countBy(topics.result.matchAll(/Leader: (\d+)/g), ([, id = ""]) => [id]),
    );
    assert.equal(ours.controller, /^LeaderId:\s*(\d+)/m.exec(quorum.result)?.[1]);
  }
  const tools = median(topicsTool) + median(quorumTool);
  return {
    brokers: scene.brokers,
    partitions,
    refresh: tenths(median(warm)),
    firstRefresh: tenths(median(first)),
    kafkaTopics: tenths(median(topicsTool)),
    kafkaMetadataQuorum: tenths(median(quorumTool)),
    ratios: { refresh: thousandths(median(warm) / tools), firstRefresh: thousandths(median(first) / tools) },
    aim: { ratio: AIM, met: Math.max(median(warm), median(first)) / tools <= AIM },
  };
}

/** A process of its own with the options of Kafka's scripts. It prints into a file, which costs it less than a pipe. */
async function runTool(server: KafkaServer, name: string, args: readonly string[]): Promise<string> {
  const mainClass = `org.apache.kafka.tools.${name}`;
  const { command, env } = kafkaToolCommand(server, mainClass, args);
  const java = [
    ...TOOL_OPTIONS,
    "-cp",
    server.classPath,
    mainClass,
    "--bootstrap-server",
    server.brokers.join(","),
    ...args,
  ];
  const file = join(server.dir, "tool.txt");
  const output = openSync(file, "w");
  const child = spawn(command, java, { env, stdio: ["ignore", output, output] });
  const [code] = await once(child, "close").finally(() => closeSync(output));
  const printed = readFileSync(file, "utf8");
  if (code !== 0) throw new Error(`${name} ended with ${code}: ${printed.slice(-500)}`);
  return printed;
}
