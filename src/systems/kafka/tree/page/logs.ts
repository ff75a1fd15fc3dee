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
  /** Undefined if the user may not read them. */
  readonly sizes: Sizes | undefined;
  /** Empty if it could not be read. */
  readonly retention: readonly ConfigEntry[];
}

/** Permissions are asked for first, because a broker logs each denied request. */
export async function readLogs(call: CallContext, name: string): Promise<TopicLogs> {
  const { cluster } = call;
  const [listed, isLimited] = await Promise.all([needTopic(cluster, name), isRestricted(cluster)]);
  const [topic, extents, sizes, { configs }] = await Promise.all([
    topicWithObservers(cluster, listed),
    fetchExtents(cluster, [listed]),
    isLimited ? undefined : readSizes(cluster, [listed]),
    readRetention(call, [listed]),
  ]);
  return { ...extents, topic, sizes, retention: configs.get(name)?.entries ?? [] };
}
