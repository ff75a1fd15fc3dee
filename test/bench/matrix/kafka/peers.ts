import { join } from "node:path";
import { onPath } from "../../../../scripts/programs.mjs";
import { CONFLUENT_KAFKA } from "../../../systems/kafka/librdkafka";
import type { Program } from "../../processes";
import { findPython, once } from "../contenders";

export const OPERATIONS = ["text", "condition", "count", "print"] as const;
export type Operation = (typeof OPERATIONS)[number];

export interface Topic {
  readonly name: string;
  readonly brokers: string;
  readonly registry?: string;
  readonly format: "json" | "avro" | "protobuf";
  readonly codec: string;
  /** records per batch */
  readonly batch: number;
  readonly records: number;
}

/** By default, librdkafka stops fetching for a second when its queue is full, and waits 500 ms at the end of the log. */
export const LIBRDKAFKA = ["fetch.wait.max.ms=10", "queued.min.messages=1000000", "queued.max.messages.kbytes=1000000"];

export function toKcat({ brokers, name }: Pick<Topic, "brokers" | "name">, suffix: string): Program {
  if (!onPath("kcat"))
    throw new Error("kcat is missing: install it (Debian: apt install kcat, macOS: brew install kcat).");
  const args = ["-C", "-q", "-e", "-o", "beginning", "-b", brokers, "-t", name];
  return { command: "kcat", args: [...args, ...LIBRDKAFKA.flatMap((setting) => ["-X", setting])], suffix };
}

const findConfluent = once(() => findPython(CONFLUENT_KAFKA));

export async function toScript(file: string, topic: Topic, ...args: string[]): Promise<Program> {
  return { ...(await findConfluent()), args: ["-S", join(__dirname, file), JSON.stringify(topic), ...args] };
}

/** A peer and its name. Debian's kcat is built without Avro, and a smoke run does not need kcat at all. */
export async function choosePeer(
  topic: Topic,
  operation: Operation,
  text: string,
  smoke: boolean,
): Promise<readonly [string, Program]> {
  if (smoke || topic.format !== "json")
    return ["confluentKafka", await toScript("query_confluent.py", topic, operation, text, ...LIBRDKAFKA)];
  const suffixes = {
    text: `| LC_ALL=C grep -F ${text}`,
    condition: "| jq -c 'select(.amount < 1)'",
    count: "| jq -r .tier | LC_ALL=C sort -S 256M | LC_ALL=C uniq -c",
    print: "-J",
  };
  return ["kcat", toKcat(topic, suffixes[operation])];
}
