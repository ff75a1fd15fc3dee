import { getOrCreate } from "../../../../core/collections/group-by";
import { text } from "../../../../core/text";
import { invalid } from "../../../kit/edits";
import type { Cluster } from "../../client/cluster";
import {
  fetchUnsortedMetadata,
  needPartition,
  type Partition,
  requireLeader,
  requireTopic,
  type Topic,
} from "../../client/metadata";
import { type Extents, fetchExtents, needExtent } from "../../client/offsets";
import type { KafkaTarget } from "../../target";

/** What is exported of one partition. */
export interface SelectedLog {
  readonly topic: Topic;
  readonly partition: number;
  readonly start: bigint;
  /** the end of the log when the export began */
  readonly end: bigint;
  /** ascending and distinct; absent: all */
  readonly offsets?: BigInt64Array;
}

interface TopicSelection {
  isWhole: boolean;
  readonly partitions: Map<number, bigint[] | "all">;
}

/** Collects places in any order, so that each record is read once and in the order of its log. */
export class LogSelection {
  readonly topics = new Map<string, TopicSelection>();

  add(target: KafkaTarget): void {
    if (target.is !== "topic" && target.is !== "partition" && target.is !== "record")
      throw invalid(text("Choose a topic, a partition or records to export."));
    const topic = getOrCreate(this.topics, target.topic, () => ({ isWhole: false, partitions: new Map() }));
    if (target.is === "topic") topic.isWhole = true;
    else if (target.is === "partition") topic.partitions.set(target.partition, "all");
    else {
      const offsets = getOrCreate(topic.partitions, target.partition, () => []);
      if (offsets !== "all") offsets.push(target.offset);
    }
  }
}

/** The selected logs by topic, with one request for all metadata and two to each leader. */
export async function findLogs(cluster: Cluster, { topics }: LogSelection): Promise<Map<string, SelectedLog[]>> {
  const metadata = await fetchUnsortedMetadata(cluster, [...topics.keys()]);
  const wanted = [...topics].map(([name, selection]) => {
    const topic = requireTopic(metadata, name);
    const partitions = selection.isWhole
      ? topic.partitions
      : [...selection.partitions.keys()].map((index) => needPartition(topic, index));
    return { name, topic, partitions, selection };
  });
  const extents = await fetchExtents(cluster, wanted);
  return new Map(wanted.map((one) => [one.name, listLogs(one.topic, one.partitions, one.selection, extents)]));
}

function listLogs(topic: Topic, partitions: readonly Partition[], selection: TopicSelection, extents: Extents) {
  return partitions
    .toSorted((one, other) => one.index - other.index)
    .map(({ index: partition }) => {
      const wanted = !selection.isWhole && selection.partitions.get(partition);
      const offsets = Array.isArray(wanted)
        ? new BigInt64Array(wanted).sort().filter((offset, at, all) => offset !== all[at - 1])
        : undefined;
      return {
        topic,
        partition,
        offsets,
        ...needExtent(extents, { topic: topic.name, partition }, requireLeader(topic, partition)),
      };
    });
}
