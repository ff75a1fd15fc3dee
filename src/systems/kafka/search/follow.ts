import type { SearchRequest } from "../../../core/contract/search";
import { gap, mergeGaps } from "../../../core/coverage";
import { text } from "../../../core/text";
import type { Cluster } from "../client/cluster";
import { fetchLogs } from "../client/fetch";
import { fetchMetadata } from "../client/metadata";
import { LATEST, lesser, listOffsets } from "../client/offsets";
import type { KafkaTarget } from "../target";
import { markUnavailable } from "./coverage";
import { resolveRanges, resolveTopics, selectTopics } from "./plan";
import { isLeft, isUnknown, type SearchRange, type SearchState } from "./ranges";

/** Extends the ranges of a search that follows by what was written since its last step. */
export async function extendRanges(
  cluster: Cluster,
  state: SearchState,
  target: KafkaTarget,
  request: SearchRequest,
): Promise<void> {
  const { ranges } = state;
  await takeNewEnds(cluster, state);
  if (!("topic" in target)) return addNewPartitions(cluster, state, target, request);
  const [topic] = (await fetchMetadata(cluster, [target.topic])).topics;
  if (!topic?.partitions.length) return;
  const known = new Set(ranges.map(({ partition }) => partition));
  const isReplaced = state.topicId !== undefined && topic.id !== undefined && topic.id !== state.topicId;
  const takesAdded = target.is === "topic" && !request.partitions;
  const partitions = topic.partitions.filter(({ index }) => (known.has(index) ? isReplaced : takesAdded));
  if (!partitions.length) return;
  // All records of an added partition are new, and so are those of a topic that was created again.
  const added = await resolveRanges(cluster, [{ ...topic, partitions }], { ...request, from: { offset: 0n } });
  if (isReplaced) reportLostLog(state, topic.name);
  // A leader may not be ready yet. Left out, its partition is tried again from its start in the next step.
  if (isReplaced && added.some(isUnknown)) return;
  if (isReplaced) ranges.length = 0;
  state.topicId = topic.id;
  ranges.push(...added.filter((range) => !isUnknown(range)));
}

/** Adds the topics and partitions that have appeared since a search of several topics began. All their records are new. */
async function addNewPartitions(
  cluster: Cluster,
  { ranges }: SearchState,
  target: KafkaTarget,
  request: SearchRequest,
): Promise<void> {
  const known = Map.groupBy(ranges, ({ topic }) => topic);
  const topics = selectTopics(await resolveTopics(cluster, target, undefined), request).flatMap((topic) => {
    const own = known.get(topic.name) ?? [];
    // A topic whose metadata could not be read has one range in place of all its partitions.
    if (own.length === 1 && own.every(isUnknown)) return [];
    const indexes = new Set(own.map(({ partition }) => partition));
    const partitions = topic.partitions.filter(({ index }) => !indexes.has(index));
    return partitions.length ? { ...topic, partitions } : [];
  });
  if (!topics.length) return;
  const added = await resolveRanges(cluster, topics, { ...request, from: { offset: 0n } });
  for (const range of added) if (!isUnknown(range)) ranges.push(range);
}

/** Lets the leaders tell a search that follows when records arrive, with the long poll that consumers use. */
export class RecordWatch {
  /** The leaders that hold a request. A second one would queue behind it on the same connection. */
  private readonly holding = new Set<number>();

  /** Resolves when a record has arrived after the ranges, or after `waitMs`. The step that follows reports any failure. */
  async wait(cluster: Cluster, ranges: readonly SearchRange[], waitMs: number): Promise<void> {
    if (ranges.some((range) => isLeft(range) || range.problem)) return;
    const limits = { bytes: 1, isolation: 0, waitMs: Math.floor(Math.min(waitMs, cluster.timeout / 4)) } as const;
    const polls = [...Map.groupBy(ranges, ({ leader = -1 }) => leader)].flatMap(([leader, own]) => {
      if (leader < 0 || this.holding.has(leader)) return [];
      this.holding.add(leader);
      const positions = own.map(({ topic, partition, end }) => ({ topic, partition, offset: end }));
      return fetchLogs(cluster, leader, positions, limits)
        .catch(() => {})
        .finally(() => this.holding.delete(leader));
    });
    if (polls.length) await Promise.race(polls);
  }
}

async function takeNewEnds(cluster: Cluster, state: SearchState): Promise<void> {
  const { ranges } = state;
  const topics = [...new Set(ranges.map(({ topic }) => topic))].map((name) => ({
    name,
    partitions: ranges
      .filter((range) => range.topic === name && !isUnknown(range))
      .map(({ partition, leader }) => ({ index: partition, leader: leader ?? -1 })),
  }));
  const { found } = await listOffsets(cluster, topics, LATEST, 0);
  // The next step looks up their leaders again.
  markUnavailable(
    ranges.filter(
      (range) => !range.problem && !isLeft(range) && found.get(range.topic)?.get(range.partition)?.offset === undefined,
    ),
  );
  for (const range of ranges) {
    const end = found.get(range.topic)?.get(range.partition)?.offset;
    if (end === undefined) continue;
    // New records reuse the offsets of a log that has become shorter, so waiting for the old end would skip them.
    if (end < range.low) reportLostLog(state, range.topic);
    else if (end <= range.end) continue;
    Object.assign(range, { start: lesser(range.start, end), low: lesser(range.low, end), high: end, end });
  }
}

function reportLostLog(state: SearchState, topic: string): void {
  const why = text(
    "The topic {0} was truncated or created again, so rows may be outdated or missing. Search again.",
    topic,
  );
  state.skipped = mergeGaps([...state.skipped, gap(why)]);
}
