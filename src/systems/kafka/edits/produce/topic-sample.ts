import pMap from "p-map";
import { withDeadline } from "../../../../core/deadline";
import { isFailure, orFailure } from "../../../../core/failure";
import { text } from "../../../../core/text";
import { abbreviateNames } from "../../../../core/wording/abbreviate-names";
import type { Cluster } from "../../client/cluster";
import type { Topic } from "../../client/metadata";
import { type Extents, fetchExtents, greater } from "../../client/offsets";
import { ReadAhead } from "../../client/records/read-ahead";
import type { LogRecord } from "../../client/records/record-cursor";
import { newest } from "../../records/newest";
import type { KafkaEditContext, KeptSample } from "../context";

export interface SampledRecord extends LogRecord {
  readonly partition: number;
}

/** The most partitions that are checked, and the most records in each. */
const MAX_SAMPLED_PARTITIONS = 4;
const MAX_SAMPLED_RECORDS = 10;
/** share of the whole timeout, since the edit is possible without this check */
const SHARE = 0.4;
const MAX_PARALLEL_TOPICS = 8;

/** Undefined if the read fails: a user with permission to write may lack the permission to read. */
export async function optionalRead<T>(
  context: KafkaEditContext,
  topic: string,
  read: (cluster: Cluster) => Promise<T>,
): Promise<T | undefined> {
  const result = await context
    .look((cluster) =>
      withDeadline(text("The topic {0}", topic), cluster.timeout * SHARE, cluster.signal, (inner) =>
        read(cluster.with(inner)),
      ),
    )
    .catch(orFailure(context.signal));
  return isFailure(result) ? undefined : result;
}

/**
 * Makes one optional read for several topics, and returns its result for each of them. If it fails, each topic gets a
 * read of its own, since the cause may concern only some.
 */
export async function readTogether<T>(
  context: KafkaEditContext,
  topics: readonly Topic[],
  read: (cluster: Cluster, topics: readonly Topic[]) => Promise<T>,
): Promise<readonly (T | undefined)[]> {
  const readSome = (some: readonly Topic[]) =>
    optionalRead(context, abbreviateNames(some.map(({ name }) => name)), (cluster) => read(cluster, some));
  const result = topics.length > 1 ? await readSome(topics) : undefined;
  return pMap(topics, (topic) => result ?? readSome([topic]), { concurrency: MAX_PARALLEL_TOPICS });
}

type Sample = readonly SampledRecord[] | undefined;

/**
 * The newest records, which show how a topic's producers encode and partition. Undefined if they cannot be read.
 * @param preferred the partition that is checked first
 * @param known an earlier sample of the same topic. A partition whose first and last offsets are the same is not read again.
 */
export async function sampleTopic(
  context: KafkaEditContext,
  topic: Topic,
  preferred?: number,
  known?: KeptSample,
): Promise<Sample> {
  const logs = await optionalRead(context, topic.name, async (cluster) => {
    const extents = await fetchExtents(cluster, [topic]);
    return readNewest(cluster, topic, extents, new ReadAhead([]), preferred, known);
  });
  return logs && keepSample(context, { topic, logs });
}

/** The result of `sampleTopic` for each topic, with requests that they share. */
export async function sampleTopics(context: KafkaEditContext, topics: readonly Topic[]): Promise<readonly Sample[]> {
  const [first, other] = topics;
  if (first && !other) return [await sampleTopic(context, first)];
  const extents = await readTogether(context, topics, fetchExtents);
  const readAhead = new ReadAhead(
    topics.flatMap((topic, at) =>
      (extents[at] ? chooseLogs(topic, extents[at]) : []).map(({ partition, start, end }) => ({
        topic,
        partition,
        offset: greater(start, end - BigInt(MAX_SAMPLED_RECORDS)),
      })),
    ),
  );
  const sample = async (topic: Topic, at: number) => {
    const own = extents[at];
    const logs =
      own && (await optionalRead(context, topic.name, (cluster) => readNewest(cluster, topic, own, readAhead)));
    return logs && keepSample(context, { topic, logs });
  };
  return pMap(topics, sample, { concurrency: MAX_PARALLEL_TOPICS });
}

function keepSample(context: KafkaEditContext, { topic, logs }: KeptSample): Sample {
  const sample = logs.flatMap(({ partition, records }) => records.map((record) => ({ ...record, partition })));
  const buffers = new Set(sample.map(({ key, value }) => (value ?? key)?.buffer));
  const bytes = [...buffers].reduce((sum, buffer) => sum + (buffer?.byteLength ?? 0), 0);
  // Without an ID, a topic that was created again cannot be told from its predecessor.
  if (topic.id) context.samples.put(topic.name, { topic, logs }, bytes);
  return sample.sort((one, other) => Number(other.timestamp - one.timestamp));
}

/** A few partitions that have records. */
function chooseLogs(topic: Topic, { extent }: Extents, preferred?: number) {
  const filled = topic.partitions.flatMap(({ index: partition, leader }) => {
    const { start, end } = extent(topic.name, partition);
    return start !== undefined && end !== undefined && end > start ? { partition, leader, start, end } : [];
  });
  return filled
    .sort((one, other) => Number(one.partition !== preferred) - Number(other.partition !== preferred))
    .slice(0, MAX_SAMPLED_PARTITIONS);
}

async function readNewest(
  cluster: Cluster,
  topic: Topic,
  extents: Extents,
  readAhead: ReadAhead,
  preferred?: number,
  known?: KeptSample,
): Promise<KeptSample["logs"]> {
  const chosen = chooseLogs(topic, extents, preferred);
  const failure = topic.partitions.map(({ leader }) => extents.failures.get(leader)).find(Boolean);
  if (failure && !chosen.length) throw failure;
  return Promise.all(
    chosen.map(async ({ partition, leader, start, end }) => {
      const before = known?.logs.find((log) => log.partition === partition);
      if (before?.start === start && before.end === end) return before;
      const log = readAhead.openLog(cluster, leader, { topic: topic.name, partition });
      const { entries } = await newest(log, { start, before: end, limit: MAX_SAMPLED_RECORDS });
      const records = entries.flatMap((entry) => (entry.is === "record" ? [entry.record] : []));
      return { partition, start, end, records };
    }),
  );
}
