// Decides where the distance between two offsets is the number of records. Compaction and transaction markers leave gaps.
import { withDeadline } from "../../../core/deadline";
import { isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { RecentCache } from "../../kit/recent-cache";
import type { Cluster } from "../client/cluster";
import { describePermittedConfigs, type TopicConfigResult } from "../client/configs";
import { fetchUnsortedMetadata, isAbsent, type Topic } from "../client/metadata";
import { type Extents, maxRecordCount } from "../client/offsets";

/**
 * Kafka creates this topic before the first transactional producer can write. DescribeProducers and ListTransactions
 * would tell topics apart, but prove nothing: they forget a producer after a day or a week, while its markers stay.
 */
const TRANSACTIONS_TOPIC = "__transaction_state";

/** The form of Apache Kafka's cluster IDs. Other servers, such as Redpanda, have transactions without that topic. */
const APACHE_CLUSTER_ID = /^[\w-]{22}$/;

export const POLICY = "cleanup.policy";
const POLICY_LIFETIME_MS = 30_000;
const MAX_TOPICS = 100_000;

/** What a session knows about gaps. A reason to expect them is kept, because the gaps outlast their cause. */
export class OffsetGaps {
  private mayHaveTransactions = false;
  /** the keys of the topics that were seen with compaction */
  private readonly compacted = new Set<string>();
  /** by key of a topic: whether its policy could be read */
  private readonly isPolicyKnown = new RecentCache<boolean>(POLICY_LIFETIME_MS, MAX_TOPICS);

  /**
   * The names of the topics with records whose offsets have no gaps. Topics whose checks fail are left out.
   * @param extent read before this call, so that the checks cover all of its offsets
   */
  async findGapless(
    cluster: Cluster,
    topics: readonly Topic[],
    extent: Extents["extent"],
  ): Promise<ReadonlySet<string>> {
    if (this.mayHaveTransactions) return new Set();
    const candidates = topics.filter(
      (topic) =>
        !this.compacted.has(getKey(topic)) &&
        topic.partitions.some(({ index }) => maxRecordCount([extent(topic.name, index)])),
    );
    if (!candidates.length) return new Set();
    // A broker may be frozen, and the rows must not wait for it.
    const found = await withDeadline(
      text("The configuration of the topics"),
      Math.max(1, Math.min(cluster.timeout / 8, cluster.timeLeft / 2)),
      cluster.signal,
      (signal) => this.check(cluster.with(signal), candidates),
    ).catch(orFailure(cluster.signal));
    return new Set(isFailure(found) ? [] : found.map(({ name }) => name));
  }

  /** Takes the policies from configurations that were just read. */
  notePolicies(topics: readonly Topic[], configs: ReadonlyMap<string, TopicConfigResult>): void {
    for (const topic of topics) {
      const policy = configs.get(topic.name)?.entries.find(({ name }) => name === POLICY)?.value;
      if (policy?.includes("compact")) this.compacted.add(getKey(topic));
      this.isPolicyKnown.set(getKey(topic), policy !== undefined);
    }
  }

  /** Makes the next check read the policies again. */
  expirePolicies(): void {
    this.isPolicyKnown.clear();
  }

  private async check(cluster: Cluster, topics: readonly Topic[]): Promise<readonly Topic[]> {
    // The list of all topics silently omits those that the user may not describe; asking by name gives an error.
    const metadata = await fetchUnsortedMetadata(cluster, [TRANSACTIONS_TOPIC]);
    const state = metadata.topics.get(TRANSACTIONS_TOPIC);
    if (!state || !isAbsent(state) || !APACHE_CLUSTER_ID.test(metadata.clusterId ?? "")) {
      this.mayHaveTransactions = true;
      return [];
    }
    const due = topics.filter((topic) => this.isPolicyKnown.get(getKey(topic)) === undefined);
    const names = due.map(({ name }) => name);
    this.notePolicies(due, await describePermittedConfigs(cluster, names, [POLICY]));
    return topics.filter((topic) => this.isPolicyKnown.get(getKey(topic)) && !this.compacted.has(getKey(topic)));
  }
}

/** A topic that was deleted and created again has another ID. */
const getKey = ({ id, name }: Topic): string => id ?? name;
