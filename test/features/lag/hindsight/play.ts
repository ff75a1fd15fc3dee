// The course of the trial: consumers start, the log is compacted, trouble begins, and some consumers recover.
import { closeSync, openSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import type { Kafka } from "kafkajs";
import { Actors } from "../../../../dev/servers/actors/actors";
import { kafkaClient } from "../../../../dev/servers/kafka-client";
import { newTopics } from "../../../../dev/servers/new-topics";
import { createShopClient } from "../../../../dev/shop/topics";
import { eventually } from "../../../support/eventually";
import { driveJava, driveKafkajs, driveLibrdkafka, startPython } from "./clients";
import { type Cluster, compactLog, restrictLog } from "./cluster";
import { CLIENT_ID, GROUPS, type Phase, RESET, ROLLING, TOPICS } from "./groups";
import { loadReadings, readingsFile } from "./readings";

/** Registers a step of the clean-up. The steps must run in reverse order. */
type Defer = (step: () => unknown) => void;

export interface Played {
  readonly cluster: Cluster;
  /** A time before the trouble from which the log is whole. */
  readonly wholeSince: number;
  /** The offset of the malformed record in steady/1. */
  readonly malformed: string;
}

const wait = (seconds: number): Promise<void> => sleep(seconds * 1_000);

/** Resolves when it is time to look. The consumers, producers and the poller keep running. */
export async function play(cluster: Cluster, defer: Defer): Promise<Played> {
  const { brokers, dir } = cluster;
  const kafka = createShopClient(brokers);
  const [admin, producer] = [kafka.admin(), kafka.producer()];
  defer(() => Promise.all([admin.disconnect(), producer.disconnect()]));
  await Promise.all([admin.connect(), producer.connect()]);
  await newTopics(admin, ...TOPICS.map((topic) => ({ topic, numPartitions: 3 })));
  await restrictLog(admin);
  // The first request for a group creates the log, which takes longer than kafkajs' consumers retry.
  await eventually(async () => void (await admin.fetchOffsets({ groupId: RESET.id })));

  const output = openSync(readingsFile(dir), "w");
  const poller = await startPython("poller.py", [brokers.join(","), ...TOPICS], output);
  closeSync(output);
  defer(() => poller.kill());
  const python = await startPython("consumers.py", [brokers.join(",")]);
  defer(() => python.kill());
  const actors = await Actors.start(cluster);
  defer(() => actors.stop());
  await startFeeds(kafka, actors, defer);

  const [java, secondJava] = [driveJava(actors), driveJava(actors, 2)];
  const kafkajs = driveKafkajs(kafkaClient(brokers, { clientId: CLIENT_ID }));
  defer(() => Promise.all(GROUPS.map((group) => kafkajs(group, "down"))));
  const clients = { java, kafkajs, librdkafka: driveLibrdkafka(python) };
  const enter = (phase: Phase) =>
    Promise.all(GROUPS.map((group) => group.modes[phase] && clients[group.client](group, group.modes[phase])));

  await Promise.all([...GROUPS.map((group) => clients[group.client](group, "work")), secondJava(ROLLING, "work")]);
  await eventually("the first commits", () => {
    const groups = loadReadings(dir).at(-1)?.groups;
    return GROUPS.every(
      ({ id, style }) => style === "checkpoints" || Object.keys(groups?.[id]?.commits ?? {}).length === 3,
    );
  });
  await enter("early");
  await wait(30);
  await enter("earlyEnd");
  await wait(10);
  await compactLog(admin, dir);
  await wait(45);

  const wholeSince = Date.now();
  await enter("trouble");
  const [sent] = await producer.send({ topic: "steady", messages: [{ partition: 1, value: '{"total":' }] });
  const config = { "transactional.id": "forgotten", "transaction.timeout.ms": "3600000" };
  await actors.tell({ do: "transact", name: "forgotten", topic: "open-txn", count: 5, config });
  for (const member of [java, secondJava]) {
    await member(ROLLING, "down");
    await wait(5);
    await member(ROLLING, "work");
    await wait(15);
  }
  await java(RESET, "down");
  const partitions = [0, 1, 2].map((partition) => ({ partition, offset: "10" }));
  await eventually(() => admin.setOffsets({ groupId: RESET.id, topic: RESET.topic, partitions }));
  await java(RESET, "work");
  await wait(70);
  await enter("recovery");
  await wait(110);
  return { cluster, wholeSince, malformed: String(sent?.baseOffset) };
}

async function startFeeds(kafka: Kafka, actors: Actors, defer: Defer): Promise<void> {
  const plain = kafka.producer();
  const transactional = kafka.producer({ transactionalId: "seldom", idempotent: true, maxInFlightRequests: 1 });
  defer(() => Promise.all([plain.disconnect(), transactional.disconnect()]));
  await Promise.all([plain.connect(), transactional.connect()]);
  const batch = (topic: string, at = Date.now()) => ({
    topic,
    messages: [0, 1, 2].map((partition) => ({ partition, value: "1", timestamp: `${at}` })),
  });
  const repeat = async (seconds: number, send: () => Promise<unknown>): Promise<void> => {
    await send();
    const timer = setInterval(send, seconds * 1_000);
    defer(() => clearInterval(timer));
  };
  await plain.send(batch("open-txn"));
  for (let sent = 0; sent < 10; sent++) await plain.send(batch("one-busy", Date.now() - 7_200_000));
  await repeat(140, () => plain.send(batch("seldom")));
  await repeat(140, async () => {
    const transaction = await transactional.transaction();
    await transaction.send(batch("seldom-txn"));
    await transaction.commit();
  });
  await repeat(1, () => plain.send(batch("stamped-2020", Date.UTC(2020, 0) + Math.round(performance.now()))));
  await actors.tell({ do: "feed", name: "one-busy", topic: "one-busy", rate: 1, every: 1_000 });
  await actors.tell({ do: "feed", name: "steady", topic: "steady", partitions: 3, rate: 4, every: 250 });
}
