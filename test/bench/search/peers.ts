import assert from "node:assert/strict";
import { join } from "node:path";
import { python } from "../../../dev/servers/python";
import type { KafkaServer } from "../../../dev/servers/shared";
import { LIBRDKAFKA, toKcat } from "../matrix/kafka/peers";
import { measureProcess, type Program, toKafkaTool } from "../processes";
import type { Side } from "../rounds";
import { NEEDLE } from "./orders";

const PACKAGES = { folder: "python-search-1", packages: ["confluent-kafka==2.16.1"] };

/** What is searched: one record of the topic has `NEEDLE`. */
export interface Haystack {
  readonly server: KafkaServer;
  readonly topic: string;
  readonly records: number;
}

const JAVA = ["max.poll.records=10000", "max.partition.fetch.bytes=8388608", "receive.buffer.bytes=-1"];
const GREP = `| LC_ALL=C grep -cF ${NEEDLE}`;

/** A program that prints the number of matches. */
const toSide =
  (program: Program): Side =>
  async () => {
    const { sample, output } = await measureProcess(program);
    assert.equal(output.trim(), "1", `Matches of ${program.command}`);
    return sample;
  };

/** Cluster Observer verifies the checksum of every batch, and kcat only on request. */
export function kcat({ server, topic: name }: Haystack) {
  const topic = { brokers: server.brokers.join(), name };
  return { kcat: toSide(toKcat(topic, GREP)), kcatWithCrc: toSide(toKcat(topic, `-X check.crcs=true ${GREP}`)) };
}

export async function consumers({ server, topic, records }: Haystack) {
  const script = [join(__dirname, "search_confluent.py"), server.brokers.join(), topic, NEEDLE, ...LIBRDKAFKA];
  const consumer = toKafkaTool(server, "consumer.ConsoleConsumer", [
    ...["--topic", topic, "--from-beginning", "--max-messages", `${records}`],
    ...JAVA.flatMap((setting) => ["--command-property", setting]),
  ]);
  return {
    confluentKafka: toSide({ ...(await python(PACKAGES)), args: script }),
    consoleConsumer: toSide({ ...consumer, suffix: GREP }),
  };
}
