// No response has a broker's present time. It is bounded by what the broker has written, and the controller tells its own.
import type { Cluster } from "../../client/cluster";
import { clusterOperations, DESCRIBE } from "../../client/metadata";
import type { GroupLog } from "./group-log";

/** A smaller difference between two clocks cannot be told from the delay of a write or a response. */
const MIN_SKEW_MS = 5_000;

/**
 * Milliseconds by which the clock of the KRaft leader is ahead of ours; 0 if that is small or unknown.
 * @param connected The same cluster with an open connection, without which its versions are unknown.
 */
export async function fetchControllerSkew(cluster: Cluster, connected: Cluster): Promise<number> {
  if (!connected.versions("DescribeQuorum")) return 0;
  const operations = await clusterOperations(connected);
  if (typeof operations !== "number" || !(operations & DESCRIBE)) return 0;
  const sentAt = Date.now();
  const topics = [{ topicName: "__cluster_metadata", partitions: [{ partitionIndex: 0 }] }];
  const quorum = (await cluster.ask("DescribeQuorum", { topics })).list("topics")[0]?.list("partitions")[0];
  const leader = quorum?.list("currentVoters").find((voter) => voter.number("replicaId") === quorum.number("leaderId"));
  // The leader is always caught up with itself.
  const at = Number(leader?.bigint("lastCaughtUpTimestamp", -1n) ?? -1n);
  return at > 0 && (at < sentAt - MIN_SKEW_MS || at > Date.now() + MIN_SKEW_MS) ? at - sentAt : 0;
}

/**
 * Milliseconds by which the clock of a broker is ahead of ours. In doubt it is too low, which makes commits younger.
 * @param until when the sample was taken
 * @param readAt a time by which the logs had been written
 */
export function estimateSkew(logs: readonly GroupLog[], until: number, readAt: number, controller: number): number {
  const least = Math.max(...logs.map(({ newestAt }) => newestAt)) - readAt;
  let most = Number.POSITIVE_INFINITY;
  for (const { commits } of logs.flatMap(({ groups }) => [...groups.values()]))
    for (const track of commits) most = Math.min(most, (track?.replacedAt ?? Number.POSITIVE_INFINITY) - until);
  // The controller may be another machine, so a clock counts as ahead only if the broker's own records show it.
  const assumed = least > MIN_SKEW_MS ? controller : Math.min(0, controller);
  const skew = Math.max(least, Math.min(most, assumed));
  return Math.abs(skew) > MIN_SKEW_MS ? skew : 0;
}
