import type { CallContext } from "../../call-context";
import type { ConfigEntry } from "../../client/configs";
import { isRestricted, needTopic, type Topic } from "../../client/metadata";
import { type Extents, fetchExtents } from "../../client/offsets";
import { topicWithObservers } from "../../client/placement";
import { readRetention } from "../table/read-table";
import { readSizes, type Sizes } from "../table/sizes";

/** The state of a topic's partitions. */
export interface TopicLogs extends Extents {
  readonly topic: Topic;
  /** True: the offsets give the exact number of records. */
  readonly isGapless: boolean;
  /** Undefined if the user may not read them. */
  readonly sizes: Sizes | undefined;
  /** Empty if it could not be read. */
  readonly retention: readonly ConfigEntry[];
}

/** Permissions are asked for first, because a broker logs each denied request. */
export async function readLogs(call: CallContext, name: string): Promise<TopicLogs> {
  const { cluster, caches } = call;
  const [listed, isLimited] = await Promise.all([needTopic(cluster, name), isRestricted(cluster)]);
  const [topic, extents, sizes, { configs }] = await Promise.all([
    topicWithObservers(cluster, listed),
    fetchExtents(cluster, [listed]),
    isLimited ? undefined : readSizes(cluster, [listed]),
    readRetention(call, [listed]),
  ]);
  const gapless = await caches.gaps.findGapless(cluster, [topic], extents.extent);
  return { ...extents, topic, isGapless: gapless.has(name), sizes, retention: configs.get(name)?.entries ?? [] };
}
