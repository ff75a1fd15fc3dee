import { getOrCreate } from "../../../../core/collections/group-by";
import type { Missing } from "../../../../core/contract/lag";
import { text } from "../../../../core/text";
import { fetchLogDirectories } from "../../client/brokers";
import { brokerName, type Cluster } from "../../client/cluster";
import { isLed, type Topic } from "../../client/metadata";
import { ByLeader } from "../../client/offsets";

export interface Sizes {
  /** bytes by topic and partition; a partition whose size is unknown is absent */
  readonly bytes: ReadonlyMap<string, ReadonlyMap<number, bigint>>;
  readonly missing: readonly Missing[];
}

export const DENIED_SIZES: Sizes = {
  bytes: new Map(),
  missing: [{ what: text("Size"), why: text("Requires the Describe permission on the cluster.") }],
};

/** The sizes of the leaders' logs, with one request to each leader. */
export async function readSizes(cluster: Cluster, topics: readonly Topic[]): Promise<Sizes> {
  const leaders = new ByLeader();
  for (const { name, partitions } of topics)
    for (const { index, leader } of partitions.filter(isLed)) leaders.add(leader, name, index);
  const { responses, failures } = await cluster.each(leaders.ids, (id, inner) => {
    const wanted = [...leaders.of(id)].map(([topic, partitions]) => ({ topic, partitions }));
    return fetchLogDirectories(inner, id, wanted);
  });
  const bytes = new Map<string, Map<number, bigint>>();
  for (const directories of responses.values()) {
    for (const { topic, partition, size, isFuture } of directories.flatMap(({ partitions }) => partitions))
      if (!isFuture) getOrCreate(bytes, topic, () => new Map()).set(partition, size);
  }
  const silent = [...responses].filter(([, directories]) => !directories.length);
  const reasons = [
    ...[...failures.values()].map(({ what }) => what),
    ...silent.map(([id]) => text("{0} reports no log directories.", brokerName(cluster, id))),
  ];
  return { bytes, missing: reasons.map((why) => ({ what: text("Size"), why })) };
}
