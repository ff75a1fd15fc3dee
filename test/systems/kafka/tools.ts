import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import type { Admin, ITopicConfig, Kafka } from "kafkajs";
import { kafkaClient } from "../../../dev/servers/kafka-client";
import { newTopics } from "../../../dev/servers/new-topics";
import type { KafkaServer } from "../../../dev/servers/shared";
import { kafkaToolOf } from "../../../dev/servers/toolbox/toolbox";
import { eventually } from "../../support/eventually";

/**
 * Deletes a topic, and waits until the broker knows it. The controller responds earlier, and records or commits that
 * the broker accepts in between are deleted with the topic.
 */
export async function deleteTopic(admin: Admin, topic: string): Promise<void> {
  await admin.deleteTopics({ topics: [topic] });
  await eventually(async () => assert.ok(!(await admin.listTopics()).includes(topic)));
}

/** Writes into a real cluster for a test, and asks Kafka's own tools. */
export class Tools {
  readonly client: Kafka;
  private readonly created: string[] = [];

  constructor(readonly server: KafkaServer) {
    this.client = kafkaClient(server.brokers, { clientId: "test" });
  }

  get bootstrap(): string {
    return this.server.brokers.join(",");
  }

  async createTopics(...topics: readonly ITopicConfig[]): Promise<void> {
    const admin = this.client.admin();
    try {
      await admin.connect();
      const wanted = topics.map(({ topic }) => topic);
      for (const topic of await admin.listTopics()) if (wanted.includes(topic)) await deleteTopic(admin, topic);
      await newTopics(admin, ...topics);
      this.created.push(...wanted);
    } finally {
      await admin.disconnect();
    }
  }

  /** A function that creates the topic `prefix-name` and returns that name. */
  topicFactory(prefix: string) {
    return async (suffix: string, numPartitions = 1, config: Readonly<Record<string, string>> = {}) => {
      const topic = `${prefix}-${suffix}`;
      const configEntries = Object.entries(config).map(([name, value]) => ({ name, value }));
      await this.createTopics({ topic, numPartitions, configEntries });
      return topic;
    };
  }

  /** Deletes the topics that were created here, and those named. */
  async cleanUp(...more: readonly string[]): Promise<void> {
    const admin = this.client.admin();
    try {
      await admin.connect();
      const existing = await admin.listTopics();
      await admin.deleteTopics({ topics: [...existing.filter((topic) => this.created.includes(topic)), ...more] });
    } finally {
      await admin.disconnect();
    }
  }

  async produce(
    topic: string,
    messages: Parameters<ReturnType<Kafka["producer"]>["send"]>[0]["messages"],
    partition?: number,
  ) {
    const producer = this.client.producer({ allowAutoTopicCreation: false });
    try {
      await producer.connect();
      await producer.send({ topic, messages: messages.map((message) => ({ partition, ...message })) });
    } finally {
      await producer.disconnect();
    }
  }

  /** Commits offsets for a group without members, by partition number. */
  async commit(groupId: string, topic: string, offsets: readonly number[]): Promise<void> {
    const admin = this.client.admin();
    try {
      await admin.connect();
      // A new cluster creates the topic for groups on first use, which can outlast the five retries of `setOffsets`.
      await eventually(async () => void (await admin.describeGroups([groupId])));
      await admin.setOffsets({
        groupId,
        topic,
        partitions: offsets.map((offset, partition) => ({ partition, offset: `${offset}` })),
      });
    } finally {
      await admin.disconnect();
    }
  }

  /** One of Kafka's command line tools: `tool("TopicCommand", "--list")`. */
  tool(name: string, args: readonly string[], stdin?: string): Promise<string> {
    return kafkaToolOf(
      this.server,
      `org.apache.kafka.tools.${name}`,
      ["--bootstrap-server", this.bootstrap, ...args],
      stdin,
    );
  }

  /** `kafka-get-offsets` for topics by a pattern: offsets by `topic:partition`. `time`: -1 the end, -2 the beginning. */
  async offsets(pattern: string, time: -1 | -2): Promise<Record<string, string>> {
    const output = await this.tool("GetOffsetShell", ["--topic", pattern, "--time", String(time)]);
    const lines = output.split("\n").map((line) => /^(.*:\d+):(\d+)$/.exec(line));
    return Object.fromEntries(lines.flatMap((match) => (match ? [[match[1], match[2]]] : [])));
  }

  /** Waits for the end offset of a topic's only partition. A transaction's marker is written after its end is confirmed. */
  async waitForEnd(topic: string, offset: number): Promise<void> {
    await eventually(async () => assert.deepEqual(await this.offsets(topic, -1), { [`${topic}:0`]: `${offset}` }));
  }

  /** Deletes what is before an offset, as retention does. */
  async deleteRecords(topic: string, partition: number, offset: number): Promise<void> {
    const file = join(mkdtempSync(join(tmpdir(), "kafka-")), "offsets.json");
    writeFileSync(file, JSON.stringify({ version: 1, partitions: [{ topic, partition, offset }] }));
    await this.tool("DeleteRecordsCommand", ["--offset-json-file", file]);
    rmSync(dirname(file), { recursive: true });
  }

  /** What `kafka-console-producer` writes, with the codec of Java's own client. */
  async produceByTool(topic: string, lines: readonly string[], ...args: readonly string[]): Promise<void> {
    await this.tool("ConsoleProducer", ["--topic", topic, ...args], `${lines.join("\n")}\n`);
  }
}
