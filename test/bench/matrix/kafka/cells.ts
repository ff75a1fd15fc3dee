import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { LIBS, LOCAL } from "../../../../dev/servers/folders";
import { freePort } from "../../../../dev/servers/process";
import { startRegistry, stopRegistry } from "../../../../dev/servers/registry";
import { openBroker } from "../../broker";
import type { Cell, Family } from "../cell";
import { execute, once, splitLines, toCli } from "../contenders";
import { createRow } from "../redis/data";
import { choosePeer, OPERATIONS, type Operation, type Topic, toScript } from "./peers";

type TopicShape = Omit<Topic, "name" | "brokers" | "registry">;

/** 80 of these records fill the 16 KB of a Java producer's batch. */
export const USUAL_TOPIC: TopicShape = { format: "json", codec: "lz4", batch: 80, records: 300_000 };

/** Each differs from the usual topic in one respect. */
const VARIANTS: readonly Partial<TopicShape>[] = [
  {},
  ...["none", "gzip", "snappy", "zstd"].map((codec) => ({ codec })),
  { batch: 1, records: 150_000 },
  { batch: 5_000 },
  { format: "avro" },
  { format: "protobuf" },
];

export const formatShape = ({ format, codec, batch }: TopicShape): string => `kafka.${format}.${codec}.${batch}`;

function* writeRows(count: number): Generator<string> {
  for (let first = 0; first < count; first += 1_000)
    yield Array.from({ length: 1_000 }, (_, at) => `${JSON.stringify(createRow(first + at))}\n`).join("");
}

function describeOurs(operation: Operation, line: string): string {
  const { uri, time, key, value, values, count } = JSON.parse(line);
  if (operation === "count") return `${count} ${values}`;
  return JSON.stringify(operation === "print" ? [uri.split("/").slice(-2).map(Number), time, key, value] : value);
}

function describeTheirs(operation: Operation, line: string): string {
  if (operation !== "print") return operation === "count" ? line.trim() : JSON.stringify(JSON.parse(line));
  const { partition, offset, ts, key, payload } = JSON.parse(line);
  return JSON.stringify([[partition, offset], ts, key, typeof payload === "string" ? JSON.parse(payload) : payload]);
}

/** Topics of four partitions, by format, codec and records per batch. Their data outlasts the run. */
export const kafkaCells: Family = ({ smoke, folder, scale, onClose }) => {
  const provideBroker = once(() => openBroker({ name: "matrix-kafka", smoke, heap: "512m" }, onClose));
  const provideRegistry = once(async () => {
    const dir = join(LOCAL, "bench", "matrix-registry");
    onClose(() => stopRegistry(dir));
    return startRegistry({ libs: LIBS, dir, port: await freePort() });
  });
  const rowsFile = join(folder, "kafka-rows.jsonl");
  const provideRows = once(() => writeFile(rowsFile, writeRows(scale(USUAL_TOPIC.records))));

  async function writeTopic(shape: TopicShape): Promise<Topic> {
    const records = scale(shape.records);
    const brokers = (await provideBroker()).brokers.join();
    const registry = shape.format === "json" ? undefined : (await provideRegistry()).url;
    const topic = { ...shape, records, name: `${formatShape(shape)}.${records}`, brokers, registry };
    await provideRows();
    const { command, args, env } = await toScript("write_topic.py", topic, rowsFile);
    await execute(command, args, { env });
    return topic;
  }

  async function provide(topic: Topic, operation: Operation, ...flags: string[]): Promise<Cell> {
    const { name, brokers, registry, records } = topic;
    const profiles = join(folder, "kafka-profiles.json");
    const connection = { system: "kafka", brokers: [brokers], registry: registry && { url: registry } };
    await writeFile(profiles, JSON.stringify([{ name: "bench", connections: [connection] }]));
    const text = createRow(records >> 1).token;
    const query = {
      text: ["search", "--values", "--text", text],
      condition: ["search", "--values", "--expression", "value.amount < 1"],
      count: ["count", "--by", "value.tier"],
      print: ["search", "--values"],
    }[operation];
    const args = [...query, `cluster://bench/kafka/topics/${name}`, "--profiles", profiles, "--jsonl", ...flags];
    const toParser = (describe: typeof describeOurs) => (output: Buffer) =>
      splitLines(output)
        .map((line) => describe(operation, line))
        .sort();
    const [peer, program] = await choosePeer(topic, operation, text, smoke);
    return {
      ours: toCli(args, toParser(describeOurs)),
      peers: { [peer]: { ...program, parse: toParser(describeTheirs) } },
    };
  }

  const cells: Record<string, () => Promise<Cell>> = {};
  for (const variant of VARIANTS) {
    const shape = { ...USUAL_TOPIC, ...variant };
    const provideTopic = once(() => writeTopic(shape));
    for (const operation of OPERATIONS)
      cells[`${formatShape(shape)}.${operation}`] = async () => provide(await provideTopic(), operation);
    if (variant === VARIANTS[0])
      cells[`${formatShape(shape)}.oldest.print`] = async () =>
        provide(await provideTopic(), "print", "--order", "oldest");
  }
  return cells;
};
