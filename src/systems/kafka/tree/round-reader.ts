import type { ShownLevel } from "../../../core/contract/system";
import { orUnknown } from "../../../core/failure";
import { RecentCache } from "../../kit/recent-cache";
import type { CallContext } from "../call-context";
import { addController, addFencedBrokers } from "../client/brokers";
import type { Cluster } from "../client/cluster";
import { fetchTopicConfigs, POLICY } from "../client/configs";
import { describeGroups } from "../client/group-details";
import { listGroups } from "../client/groups";
import { type ClusterMetadata, fetchMetadata, GROUPS_TOPIC, type Topic } from "../client/metadata";
import { withObservers } from "../client/placement";
import type { ItemCache } from "../client/protocol/decode";
import type { Round } from "../live/round";
import type { KafkaTarget } from "../target";
import { PolledExtents } from "./polled-extents";
import { sliceTopics } from "./topic-nodes";

export interface KafkaLevel extends ShownLevel {
  readonly target: KafkaTarget | undefined;
}

/** The most partitions of a cluster whose whole metadata is polled: about 2 MB. */
const MAX_CLUSTER_PARTITIONS = 50_000;
/** The most partitions whose offsets are polled. */
const MAX_SHOWN_PARTITIONS = 20_000;
const MAX_GROUPS = 10_000;
/** For what rarely changes, or was too large or denied: a broker logs each denial. */
const RECHECK_MS = 300_000;
/** Compaction moves no offset, so it is assumed to happen this often. */
const COMPACTION_MS = 60_000;

/** Reads what the shown levels of a session need, with requests whose number depends only on the brokers. */
export class RoundReader {
  private readonly items: ItemCache = {};
  private readonly extents = new PolledExtents();
  private readonly tooLarge = new RecentCache<true>(RECHECK_MS, 2);
  private readonly compacted = new RecentCache<boolean>(RECHECK_MS, 1_000);
  private readonly noController = new RecentCache<true>(60_000);

  async read(call: CallContext, levels: readonly KafkaLevel[]): Promise<Round> {
    const { cluster } = call;
    const targets = levels.flatMap(({ target }) => target ?? []);
    const shows = (...kinds: readonly KafkaTarget["is"][]) => targets.some(({ is }) => kinds.includes(is));
    const expanded = new Set(targets.flatMap((target) => ("topic" in target ? target.topic : [])));
    const isWhole = shows("root", "topics", "brokers") && !this.tooLarge.get("topics");
    const hasGroups = shows("root", "groups", "group") && !this.tooLarge.get("groups");
    const names = hasGroups ? new Set([...expanded, GROUPS_TOPIC]) : expanded;
    const metadata = await fetchMetadata(cluster, isWhole ? "all" : [...names], this.items);
    if (countPartitions(metadata.topics) > MAX_CLUSTER_PARTITIONS) this.tooLarge.set("topics", true);
    const lists = isWhole ? levels.filter(({ target }) => target?.is === "topics") : [];
    const shown = selectTopics([
      ...metadata.topics.filter(({ name }) => expanded.has(name)).map((topic) => [topic]),
      ...lists.map((level) => sliceTopics(call, metadata.topics, level).items),
    ]);
    const [extents, topics, compactedAt, groups, brokers] = await Promise.all([
      this.extents.fetch(cluster, shown),
      withObservers(cluster, shown),
      this.readCompaction(cluster, targets),
      hasGroups ? this.readGroups(cluster, metadata, targets) : { described: new Map() },
      isWhole && shows("root", "brokers") ? this.readBrokers(cluster, metadata, shows("brokers")) : undefined,
    ]);
    return {
      metadata: isWhole ? metadata : undefined,
      topics: new Map(topics.map((topic) => [topic.name, topic])),
      extents,
      compactedAt,
      ...brokers,
      ...groups,
    };
  }

  private async readGroups(cluster: Cluster, metadata: ClusterMetadata, targets: readonly KafkaTarget[]) {
    const groups = await listGroups(cluster, metadata);
    if (groups.groups.length > MAX_GROUPS) this.tooLarge.set("groups", true);
    const ids = new Set(targets.flatMap((target) => (target.is === "group" ? target.group : [])));
    const expanded = Map.groupBy(
      groups.groups.filter(({ id }) => ids.has(id)),
      ({ coordinator }) => coordinator,
    );
    const { responses } = await cluster.each(expanded.keys(), (id, inner) =>
      describeGroups(inner, id, expanded.get(id) ?? []),
    );
    return { groups, described: new Map([...responses.values()].flatMap((found) => [...found])) };
  }

  private async readBrokers(
    cluster: Cluster,
    metadata: ClusterMetadata,
    isExpanded: boolean,
  ): Promise<Pick<Round, "registered" | "brokers">> {
    const registered = await addFencedBrokers(cluster, metadata);
    if (!isExpanded) return { registered };
    // The request is denied, or blocks the connection while the controllers are down.
    const key = cluster.brokers.join();
    if (this.noController.get(key)) return { registered, brokers: registered };
    const brokers = await addController(cluster, registered);
    if (brokers.controller === undefined) this.noController.set(key, true);
    return { registered, brokers };
  }

  private async readCompaction(cluster: Cluster, targets: readonly KafkaTarget[]): Promise<Round["compactedAt"]> {
    const names = [...new Set(targets.flatMap((target) => (target.is === "partition" ? target.topic : [])))];
    const known = new Map(names.map((name) => [name, this.compacted.get(name)]));
    const missing = names.filter((name) => known.get(name) === undefined);
    const configs = missing.length ? await fetchTopicConfigs(cluster, missing, [POLICY]).catch(orUnknown) : undefined;
    for (const name of missing) {
      const mayBeCompacted = configs?.get(name)?.find((entry) => entry.name === POLICY)?.value !== "delete";
      known.set(name, mayBeCompacted);
      this.compacted.set(name, mayBeCompacted);
    }
    const at = Math.floor(performance.now() / COMPACTION_MS) * COMPACTION_MS;
    return new Map(names.filter((name) => known.get(name)).map((name) => [name, at]));
  }
}

const countPartitions = (topics: readonly Topic[]): number =>
  topics.reduce((sum, { partitions }) => sum + partitions.length, 0);

/** The topics of the levels that fit into the limit. */
function selectTopics(levels: readonly (readonly Topic[])[]): readonly Topic[] {
  const selected = new Set<Topic>();
  let left = MAX_SHOWN_PARTITIONS;
  for (const topics of levels) {
    const added = topics.filter((topic) => !selected.has(topic));
    const partitions = countPartitions(added);
    if (partitions > left) continue;
    left -= partitions;
    for (const topic of added) selected.add(topic);
  }
  return [...selected];
}
