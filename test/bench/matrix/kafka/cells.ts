import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { LIBS, LOCAL } from "../../../../dev/servers/folders";
import { freePort } from "../../../../dev/servers/process";
import { startRegistry, stopRegistry } from "../../../../dev/servers/registry";
import { getOrCreate } from "../../../../src/core/collections/group-by";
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

/** kcat and grep need a longer topic to run for half a second. In batches of one record, writing it would take many minutes. */
export const countRecords = ({ format, batch, records }: TopicShape, operation: Operation): number =>
  format === "json" && batch > 1 && operation === "text" ? (records * 10) / 3 : records;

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
  let writtenRows = 0;
  const topics = new Map<string, Promise<Topic>>();

  async function writeTopic(shape: TopicShape, name: string, records: number): Promise<Topic> {
    const brokers = (await provideBroker()).brokers.join();
    const registry = shape.format === "json" ? undefined : (await provideRegistry()).url;
    const topic = { ...shape, records, name, brokers, registry };
    if (records > writtenRows) await writeFile(rowsFile, writeRows(records));
    writtenRows = Math.max(writtenRows, records);
    const { command, args, env } = await toScript("write_topic.py", topic, rowsFile);
    await execute(command, args, { env });
    return topic;
  }

  async function provide(shape: TopicShape, operation: Operation, ...flags: string[]): Promise<Cell> {
    const records = scale(smoke ? shape.records : countRecords(shape, operation));
    const name = `${formatShape(shape)}.${records}`;
    const topic = await getOrCreate(topics, name, () => writeTopic(shape, name, records));
    const { brokers, registry } = topic;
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
    for (const operation of OPERATIONS) cells[`${formatShape(shape)}.${operation}`] = () => provide(shape, operation);
    if (variant === VARIANTS[0])
      cells[`${formatShape(shape)}.oldest.print`] = () => provide(shape, "print", "--order", "oldest");
  }
  return cells;
};
