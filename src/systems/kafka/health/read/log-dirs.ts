import pMap from "p-map";
import type { Failure } from "../../../../core/failure";
import { isFailure } from "../../../../core/failure";
import { brokerName, type Cluster } from "../../client/cluster";
import { fetchUnsortedMetadata, type Topic } from "../../client/metadata";
import { ErrorCode, responseFailure } from "../../client/protocol/errors";
import type { Fields } from "../../client/protocol/schema";
import type { LogDirs, Readings } from "../readings";
import { computeMaxAge, probeWith, seriesBudget } from "./probes";

const MAX_PARALLEL_BROKERS = 4;
/** Topics of a broker that are checked for being hidden: one is enough, but others may be new or just deleted. */
const MAX_CHECKED_TOPICS = 5;

/** Keeps the log directories of the brokers. A reading that is due stays in use until it has been repeated. */
export class LogDirsCache {
  private readonly entries = new Map<number, { readonly value: LogDirs | Failure; readonly readAt: number }>();

  /** @param partitions their number in the cluster */
  async read(
    cluster: Cluster,
    brokers: readonly number[],
    topics: ReadonlyMap<string, Topic>,
    partitions: number,
  ): Promise<Readings["logDirs"]> {
    for (const id of this.entries.keys()) if (!brokers.includes(id)) this.entries.delete(id);
    const readAt = (id: number): number => this.entries.get(id)?.readAt ?? -Number.MAX_SAFE_INTEGER;
    const oldest = performance.now() - computeMaxAge(partitions);
    const due = brokers.filter((id) => readAt(id) <= oldest).sort((one, other) => readAt(one) - readAt(other));
    const hasTime = seriesBudget(cluster);
    let lateFailures = 0;
    const read = async (id: number): Promise<void> => {
      if (!hasTime() && (lateFailures >= MAX_PARALLEL_BROKERS || due.every((one) => this.entries.has(one)))) return;
      const value = await probeWith(brokerName(cluster, id), cluster, (inner) => readLogDirs(inner, id, topics));
      this.entries.set(id, { value, readAt: performance.now() });
      if (!hasTime() && isFailure(value)) lateFailures++;
    };
    await pMap(due, read, { concurrency: MAX_PARALLEL_BROKERS });
    return new Map([...this.entries].map(([id, { value }]) => [id, value]));
  }
}

async function readLogDirs(cluster: Cluster, id: number, visible: ReadonlyMap<string, Topic>): Promise<LogDirs> {
  let [bytes, directories] = [0n, 0];
  const offline: string[] = [];
  const unlisted = new Set<string>();
  const take = (directory: Fields): void => {
    directories++;
    if (directory.number("errorCode") === ErrorCode.KAFKA_STORAGE_ERROR) offline.push(directory.string("logDir"));
    for (const topic of directory.list("topics")) {
      const name = topic.string("name");
      if (!visible.has(name) && unlisted.size < MAX_CHECKED_TOPICS) unlisted.add(name);
      for (const size of topic.columns("partitions").bigints("partitionSize")) bytes += size;
    }
  };
  const pieces = { list: "results", columns: "partitions", take };
  const response = await cluster.askNode(id, "DescribeLogDirs", { topics: null }, undefined, pieces);
  // Before Kafka 3.2, a user without the permission gets no directories and no error.
  const error = response.number("errorCode", directories ? ErrorCode.NONE : ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
  if (error) throw responseFailure(error, brokerName(cluster, id));
  return { bytes, offline, hasHiddenTopics: unlisted.size > 0 && (await isAnyDenied(cluster, [...unlisted])) };
}

/** The list of all topics silently omits those that the user may not describe; asking by name gives an error. */
async function isAnyDenied(cluster: Cluster, names: readonly string[]): Promise<boolean> {
  const { topics } = await fetchUnsortedMetadata(cluster, names);
  return [...topics.values()].some(({ error }) => error === ErrorCode.TOPIC_AUTHORIZATION_FAILED);
}
