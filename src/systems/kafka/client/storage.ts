import { isFailure, orFailure } from "../../../core/failure";
import type { Cluster } from "./cluster";
import { fetchTopicConfig } from "./configs";
import type { PartitionName } from "./metadata";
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
