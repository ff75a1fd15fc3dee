// The data of the benchmark, and the tasks for each. Files and the topic outlast the run.
import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { CompressionTypes } from "kafkajs";
import { eventually } from "../../support/eventually";
import { Tools } from "../../systems/kafka/tools";
import { ownServer, writer } from "../../systems/redis/own-server";
import { openBroker } from "../broker";
import type { MatrixContext } from "../matrix/cell";
import { once } from "../matrix/contenders";
import { FILES } from "../matrix/files/cells";
import { type OrderFiles, provideOrders } from "../matrix/files/orders";
import { createRow, writeKeys } from "../matrix/redis/data";
import { FILE_WORKS, KAFKA_WORKS, REDIS_WORKS, type Task } from "./task";

/** Tasks by a name such as `parquet.count`. A function provides the data, so that of unselected tasks costs nothing. */
export type Tasks = readonly (readonly [name: string, provide: () => Promise<Task>])[];

const EXPORTED_ROWS = 250_000;
const KEYS = 300_000;
const RECORDS = 600_000;
const BATCH_RECORDS = 2_000;

/** DuckDB writes these. Its Parquet files have one page for each column of a row group, which takes long to decode. */
const BY_DUCKDB: Readonly<Record<string, OrderFiles>> = {
  parquet: { ...FILES["parquet.flat"], rows: 2_000_000 },
  csv: FILES["csv.flat"],
  gzip: FILES["csv.gzip"],
  jsonl: FILES["jsonl.nested"],
};
/** A smoke run does not install their writers. */
const BY_OTHERS: Readonly<Record<string, OrderFiles>> = {
  nested: { ...FILES["parquet.nested"], rows: 1_000_000 },
  orc: FILES["orc.flat"],
  avro: FILES["avro.flat"],
};

export const listFileTasks = ({ smoke, scale }: MatrixContext): Tasks =>
  Object.entries({ ...BY_DUCKDB, ...(!smoke && BY_OTHERS) }).flatMap(([kind, files]) =>
    FILE_WORKS.map((work) => {
      const name = `${kind}.${work}`;
      const items = scale(work.startsWith("export") ? EXPORTED_ROWS : files.rows);
      const provide = async () => {
        const folder = await provideOrders({ ...files, rows: items }, kind in BY_DUCKDB);
        return { name, work, items, path: join(folder, ...(await readdir(folder))) };
      };
      return [name, provide] as const;
    }),
  );

export function listRedisTasks({ scale, onClose }: MatrixContext): Tasks {
  const items = scale(KEYS);
  const provide = once(async () => {
    const server = await ownServer(["--appendonly", "no", "--save", ""]);
    onClose(() => server.stop());
    const client = writer(server);
    await writeKeys(client, { type: "hash", keys: items, rowsPerKey: 1 }).finally(() => client.disconnect());
    return { connection: { system: "redis", url: server.url }, place: ["0"], items };
  });
  return REDIS_WORKS.map((work) => [
    `redis.${work}`,
    async () => ({ name: `redis.${work}`, work, ...(await provide()) }),
  ]);
}

export function listKafkaTasks({ smoke, scale, onClose }: MatrixContext): Tasks {
  const items = scale(RECORDS);
  const topic = `stalls-${items}`;
  const provide = once(async () => {
    const server = await openBroker({ name: "stalls", smoke, heap: "512m" }, onClose);
    await writeTopic(new Tools(server), topic, items);
    return { connection: { system: "kafka", brokers: server.brokers }, place: ["topics", topic], items };
  });
  return KAFKA_WORKS.map((work) => [
    `kafka.${work}`,
    async () => ({ name: `kafka.${work}`, work, ...(await provide()) }),
  ]);
}

/** Writes the records, unless an earlier run has. */
async function writeTopic(tools: Tools, topic: string, records: number): Promise<void> {
  const [admin, producer] = [tools.client.admin(), tools.client.producer()];
  try {
    await admin.connect();
    const readEnds = async () => ((await admin.listTopics()).includes(topic) ? admin.fetchTopicOffsets(topic) : []);
    // A broker that has just started does not lead its partitions yet.
    const ends = await eventually("the ends of the topic", readEnds, Boolean);
    if (ends.reduce((sum, { high }) => sum + Number(high), 0) === records) return;
    await tools.createTopics({ topic, numPartitions: 4, configEntries: [{ name: "retention.ms", value: "-1" }] });
    await producer.connect();
    for (let first = 0; first < records; first += BATCH_RECORDS) {
      const messages = Array.from({ length: Math.min(BATCH_RECORDS, records - first) }, (_, at) => ({
        partition: (first / BATCH_RECORDS) % 4,
        key: `order-${first + at}`,
        value: JSON.stringify(createRow(first + at)),
      }));
      await producer.send({ topic, messages, compression: CompressionTypes.GZIP });
    }
  } finally {
    await Promise.all([admin.disconnect(), producer.disconnect()]);
  }
}
