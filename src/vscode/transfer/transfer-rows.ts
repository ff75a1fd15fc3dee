/** The last parts of the commands' names: `clusterObserver.redis.copyTo`. */
export type TransferCommand = "exportItems" | "importItems" | "copyTo";

export interface TransferRows {
  readonly system: string;
  readonly id: TransferCommand;
  /** kinds of rows, as in `Edit.on` */
  readonly on: readonly string[];
}

const declare = (system: string, sources: readonly string[], targets: readonly string[]): TransferRows[] => [
  { system, id: "exportItems", on: sources },
  { system, id: "importItems", on: targets },
  { system, id: "copyTo", on: sources },
];

/** The commands that move data, and their rows. Empty databases and new collections have no row, so their parent imports. */
export const TRANSFERS: readonly TransferRows[] = [
  ...declare("redis", ["redis.database", "redis.namespace", "redis.key"], ["connection", "redis.database"]),
  ...declare("kafka", ["kafka.topic", "kafka.partition", "kafka.record"], ["kafka.topics", "kafka.topic"]),
  ...declare(
    "mongodb",
    ["mongodb.database", "mongodb.collection", "mongodb.view", "mongodb.document"],
    ["connection", "mongodb.database", "mongodb.collection"],
  ),
  { system: "hdfs", id: "copyTo", on: ["hdfs.directory", "hdfs.file"] },
];

export const canExport = (system: string | undefined): boolean =>
  TRANSFERS.some((one) => one.system === system && one.id === "exportItems");
