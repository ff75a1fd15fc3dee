import { shown } from "../../../../core/bytes";
import { getOrCreate } from "../../../../core/collections/group-by";
import { type Text, text } from "../../../../core/text";
import type { Cluster } from "../../client/cluster";
import { listGroups } from "../../client/groups";
import type { ClusterMetadata } from "../../client/metadata";
import { responseFailure } from "../../client/protocol/errors";
import { type GroupResponses, givenTopics, readGroups } from "../../lag/groups";

/** The consumer groups that have commits or assigned partitions in each topic. */
export interface Readers {
  /** the groups' names as shown, by topic */
  readonly groups: ReadonlyMap<string, readonly string[]>;
  /** why there may be more groups */
  readonly reasons: readonly Text[];
}

export async function readReaders(cluster: Cluster, metadata: ClusterMetadata): Promise<Readers> {
  // The list and the commits share the time of one broker, so that a frozen one only costs its own groups.
  const options = { loadingTimeout: cluster.nodeTimeout * 0.4, brokerTimeout: () => cluster.nodeTimeout * 0.5 };
  const listed = await listGroups(cluster, metadata, options);
  const describe = new Set(listed.groups.filter(({ state }) => state !== "Empty").map(({ id }) => id));
  const readings = await readGroups(cluster, listed.groups, { ...options, describe });
  const groups = new Map<string, string[]>();
  for (const reading of readings)
    for (const topic of listTopics(reading)) getOrCreate(groups, topic, () => []).push(shown(reading.listing.id));
  const reasons = [...listed.failures.values()].map(({ what }) => what);
  // One group stands for all that could not be read, of which there may be thousands.
  return { groups, reasons: [...reasons, ...readings.flatMap(explainUnread).slice(0, 1)] };
}

function listTopics(reading: GroupResponses): ReadonlySet<string> {
  const commits = reading.commits && "commits" in reading.commits ? reading.commits.commits : [];
  const committed = commits.filter(({ offsets }) => offsets.some((offset) => offset >= 0n));
  const assigned = givenTopics(reading).filter(({ partitions }) => partitions.length);
  return new Set([...committed, ...assigned].map(({ topic }) => topic));
}

const explainUnread = ({ listing, commits, described }: GroupResponses): readonly Text[] =>
  [commits, described].flatMap((response) => {
    if (response && "failure" in response) return response.failure.what;
    if (!response || !("error" in response)) return [];
    return responseFailure(response.error, text("The consumer group {0}", shown(listing.id))).what;
  });
