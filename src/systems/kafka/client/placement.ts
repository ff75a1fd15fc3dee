import { withDeadline } from "../../../core/deadline";
import { isFailure, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Cluster } from "./cluster";
import { type ConfigEntry, fetchTopicConfigs } from "./configs";
import { isUnderReplicated, type Topic } from "./metadata";

/** The topic setting of Confluent's multi-region clusters. Apache Kafka ignores a request for it. */
export const PLACEMENT = "confluent.placement.constraints";

/** The replicas of each partition that copy the leader without joining the ISR. */
export interface Observers {
  readonly count: number;
  /** Whether an observer joins the ISR when too few replicas are in sync. */
  readonly arePromoted: boolean;
}

/**
 * Parses a placement such as `{"version":2,"replicas":[…],"observers":[{"count":2,…}]}`. Returns undefined if it has no
 * observers.
 */
export function parseObservers(config: readonly ConfigEntry[]): Observers | undefined {
  const setting = config.find(({ name }) => name === PLACEMENT)?.value;
  if (!setting) return undefined;
  try {
    const { version, observers, observerPromotionPolicy } = JSON.parse(setting);
    const counts: unknown[] = observers.map(({ count }: { readonly count: unknown }) => count);
    const count = counts.reduce<number>((sum, one) => sum + Number(one), 0);
    const policy = observerPromotionPolicy ?? (version === 1 ? "leader-is-observer" : "under-min-isr");
    return Number.isInteger(count) && count > 0 ? { count, arePromoted: policy !== "leader-is-observer" } : undefined;
  } catch {
    return undefined;
  }
}

/** Sets `observers` in the partitions. It sends a request only if a topic seems under-replicated. */
export async function withObservers(cluster: Cluster, topics: readonly Topic[]): Promise<readonly Topic[]> {
  const names = topics.filter(({ partitions }) => partitions.some(isUnderReplicated)).map(({ name }) => name);
  if (!names.length) return topics;
  // A broker may be frozen, and the rows must not wait for it.
  const configs = await withDeadline(
    text("The configuration of the topics"),
    cluster.timeout / 8,
    cluster.signal,
    (signal) => fetchTopicConfigs(cluster.with(signal), names, [PLACEMENT]),
  ).catch(orFailure(cluster.signal));
  if (isFailure(configs)) return topics;
  return topics.map((topic) => {
    const observers = parseObservers(configs.get(topic.name) ?? [])?.count;
    return observers ? { ...topic, partitions: topic.partitions.map((one) => ({ ...one, observers })) } : topic;
  });
}

export const topicWithObservers = async (cluster: Cluster, topic: Topic): Promise<Topic> =>
  (await withObservers(cluster, [topic]))[0] ?? topic;
