import { isFailure, orFailure } from "../../../core/failure";
import { fetchLogDirectories } from "./brokers";
import type { Cluster } from "./cluster";
import { fetchTopicConfig } from "./configs";
import type { PartitionName, Topic } from "./metadata";
import { fetchLocalStart } from "./offsets";

const POLICY = "cleanup.policy";
const REMOTE = "remote.storage.enable";

/** Whether compaction explains an empty Fetch response before the end of the log. A remote read that times out looks the same. */
export async function isCompactedAway(
  cluster: Cluster,
  leader: number,
  name: PartitionName,
  offset: bigint,
): Promise<boolean> {
  const config = await fetchTopicConfig(cluster, name.topic, [POLICY, REMOTE]).catch(orFailure(cluster.signal));
  if (!isFailure(config)) {
    const values = new Map(config.map(({ name, value }) => [name, value]));
    return values.get(POLICY)?.includes("compact") === true && values.get(REMOTE) !== "true";
  }
  // Consumers often lack the DescribeConfigs permission.
  const localStart = await fetchLocalStart(cluster, leader, name);
  return localStart !== undefined && localStart <= offset;
}

/** The size of each replica, as reported by its broker, by `broker/partition`. */
export async function replicaSizes(cluster: Cluster, topic: Topic): Promise<ReadonlyMap<string, bigint>> {
  const ids = new Set(topic.partitions.flatMap(({ replicas }) => replicas));
  const { responses } = await cluster.each(ids, (id, inner) => {
    const own = topic.partitions.filter(({ replicas }) => replicas.includes(id)).map(({ index }) => index);
    return fetchLogDirectories(inner, id, [{ topic: topic.name, partitions: own }]);
  });
  const sizes = new Map<string, bigint>();
  for (const [id, directories] of responses) {
    for (const { partition, size } of directories.flatMap((directory) => directory.partitions)) {
      sizes.set(`${id}/${partition}`, size);
    }
  }
  return sizes;
}
