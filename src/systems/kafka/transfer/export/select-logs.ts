import { getOrCreate } from "../../../../core/collections/group-by";
import { text } from "../../../../core/text";
import { invalid } from "../../../kit/edits";
import type { Cluster } from "../../client/cluster";
import { needPartition, needTopic, requireLeader, type Topic } from "../../client/metadata";
import { fetchExtents, needExtent } from "../../client/offsets";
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

export async function findLogs(cluster: Cluster, name: string, selection: TopicSelection): Promise<SelectedLog[]> {
  const topic = await needTopic(cluster, name);
  const partitions = selection.isWhole
    ? topic.partitions
    : [...selection.partitions.keys()].map((index) => needPartition(topic, index));
  const extents = await fetchExtents(cluster, [{ name, partitions }]);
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
        ...needExtent(extents, { topic: name, partition }, requireLeader(topic, partition)),
      };
    });
}
