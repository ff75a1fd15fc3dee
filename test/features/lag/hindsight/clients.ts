// Runs the trial's consumers in each of the three client libraries.
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import type { Consumer, Kafka } from "kafkajs";
import type { Actors } from "../../../../dev/servers/actors/actors";
import { python } from "../../../../dev/servers/python";
import { CONFLUENT_KAFKA } from "../../../systems/kafka/librdkafka";
import { CLIENT_ID, type Group, type Mode } from "./groups";

/** Starts the consumer of a group, or changes what it does. */
export type SetMode = (group: Group, mode: Mode) => Promise<void>;

/** @param output the descriptor of a file for what it prints, or a pipe */
export async function startPython(
  file: string,
  args: readonly string[],
  output?: number | "pipe",
): Promise<ChildProcess> {
  const { command, env } = await python(CONFLUENT_KAFKA);
  return spawn(command, [join(__dirname, file), ...args], { env, stdio: ["pipe", output ?? "ignore", "inherit"] });
}

export function driveLibrdkafka(consumers: ChildProcess): SetMode {
  return async (group, mode) => void consumers.stdin?.write(`${JSON.stringify({ ...group, mode })}\n`);
}

/** @param instance distinguishes the members of one group */
export function driveJava(actors: Actors, instance = 1): SetMode {
  const running = new Set<string>();
  return ({ id, topic, style, config: own }, mode) => {
    const name = `${id}-${instance}`;
    if (mode === "down") {
      running.delete(id);
      return actors.tell({ do: "end", name });
    }
    if (running.has(id)) return actors.tell({ do: "change", name, polling: mode !== "hang", paused: mode === "pause" });
    running.add(id);
    const config = { "group.id": id, "client.id": CLIENT_ID, "enable.auto.commit": "true", ...own };
    return style === "strict"
      ? actors.tell({ do: "crash", name, topic, config, backoff: 10_000 })
      : actors.tell({ do: "consume", name, topics: [topic], config, commits: 0, wait: false });
  };
}

/** kafkajs restarts a consumer by itself once the retries of its handler are spent. */
export function driveKafkajs(kafka: Kafka): SetMode {
  const consumers = new Map<string, Consumer>();
  const hangs = new Map<string, PromiseWithResolvers<void>>();
  return async ({ id, topic, style }, mode) => {
    if (mode === "hang") return void hangs.set(id, Promise.withResolvers());
    if (mode === "pause") return consumers.get(id)?.pause([{ topic }]);
    hangs.get(id)?.resolve();
    if (mode === "down") return consumers.get(id)?.disconnect();
    const consumer = kafka.consumer({ groupId: id });
    consumers.set(id, consumer);
    await consumer.connect();
    await consumer.subscribe({ topic, fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message }) => {
        await hangs.get(id)?.promise;
        // After a SyntaxError, kafkajs would stop for good.
        if (style === "strict" && Number.isNaN(Number(String(message.value)))) throw new Error("Malformed record");
      },
    });
  };
}
