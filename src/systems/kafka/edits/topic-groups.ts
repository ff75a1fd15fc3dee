import { shown } from "../../../core/bytes";
import { isFailure, orFailure } from "../../../core/failure";
import type { Cluster } from "../client/cluster";
import { type GroupListing, listGroups } from "../client/groups";
import { isRestricted } from "../client/metadata";
import { type GroupResponses, readGroups } from "../lag/groups";
import type { KafkaEditContext } from "./context";
import { isIdle } from "./offsets/commit-offsets";
import { indexCommits } from "./offsets/reset-plan";

/** The commits of one group in one topic. */
export interface TopicGroup {
  /** as shown to the user */
  readonly name: string;
  readonly topic: string;
  /** by partition */
  readonly offsets: ReadonlyMap<number, bigint>;
  readonly isActive: boolean;
}

export interface TopicGroups {
  /** sorted by name */
  readonly groups: readonly TopicGroup[];
  /** true if there may be more groups: a broker did not answer, or a group may not be seen */
  readonly partial: boolean;
}

/** The groups with commits in some topics. A user who may change a topic may lack the permission to list them. */
export async function topicGroups(context: KafkaEditContext, topics: readonly string[]): Promise<TopicGroups> {
  const found = await context
    .look((cluster) => fetchTopicGroups(cluster, new Set(topics)))
    .catch(orFailure(context.signal));
  return isFailure(found) ? { groups: [], partial: true } : found;
}

async function fetchTopicGroups(cluster: Cluster, topics: ReadonlySet<string>): Promise<TopicGroups> {
  const [listed, isLimited] = await Promise.all([listGroups(cluster), isRestricted(cluster)]);
  const groups: TopicGroup[] = [];
  let partial = isLimited || listed.failures.size > 0;
  for (const { listing, commits } of await readCommits(cluster, listed.groups, new Set())) {
    if (!commits || !("commits" in commits)) {
      partial = true;
      continue;
    }
    const isActive = listing.state !== undefined && !isIdle(listing.state);
    for (const [topic, offsets] of indexCommits(commits.commits.filter(({ topic }) => topics.has(topic))))
      groups.push({ name: shown(listing.id), topic, offsets, isActive });
  }
  return { groups, partial };
}

/** @param describe the groups whose members are read as well */
export const readCommits = (
  cluster: Cluster,
  groups: readonly GroupListing[],
  describe: "all" | ReadonlySet<string>,
): Promise<readonly GroupResponses[]> =>
  readGroups(cluster, groups, {
    describe,
    loadingTimeout: cluster.nodeTimeout * 0.5,
    brokerTimeout: () => cluster.nodeTimeout * 0.6,
  });
