// Decides where each group goes. Kafka keeps the records since a checkpoint, so a group must either read or skip them.
import { greater, lesser } from "../client/offsets";
import type { Move } from "../edits/offsets/reset-plan";
import type { SavedPartition } from "./offset-lines";

/** A partition at the checkpoint and now. */
export interface LogPair {
  readonly saved: SavedPartition;
  readonly current: SavedPartition;
}

/** A group's position after the restore, which may be its present one. */
export interface RestoredPosition extends Move {
  readonly group: string;
  /** Offsets that were waiting at the checkpoint, and have been read since. */
  readonly repeated: bigint;
  /** Offsets since the checkpoint that are ahead of the new position. */
  readonly newAhead: bigint;
  /** Offsets since the checkpoint that are behind it. */
  readonly newBehind: bigint;
  readonly hadCommit: boolean;
}

export interface MoveOptions {
  /** false: a commit that one of the two exports lacks may exist nevertheless */
  readonly isComplete: boolean;
  /** Whether a group that had this offset at the checkpoint goes past the newer records. */
  skips(saved: SavedPartition, offset: bigint): Promise<boolean>;
}

type Partitions = ReadonlyMap<string, SavedPartition>;

/** `lost` has the topics in which the saved offsets have no meaning, or are unknown. */
export function pairLogs(before: Partitions, now: Partitions, isSavedComplete: boolean) {
  const pairs: LogPair[] = [];
  const lost = new Set([...before].filter(([name]) => !now.has(name)).map(([, { topic }]) => topic));
  for (const [name, current] of now) {
    const empty = { ...current, start: 0n, end: 0n, commits: new Map<string, bigint>() };
    const saved = before.get(name) ?? (isSavedComplete ? empty : undefined);
    const isOther = saved?.topicId && current.topicId && saved.topicId !== current.topicId;
    if (!saved || isOther || current.end < saved.end) lost.add(current.topic);
    else pairs.push({ saved, current });
  }
  return { pairs: pairs.filter(({ current }) => !lost.has(current.topic)), lost: [...lost] };
}

/**
 * Whether the checkpoint has topic IDs, and none of them exists now. A cluster ID is no proof of the same cluster: the
 * image `apache/kafka` gives all its clusters the same one by default. Topic IDs are random.
 */
export function hasLostAllTopics(before: Partitions, now: Partitions): boolean {
  const saved = new Set([...before.values()].flatMap(({ topicId }) => topicId ?? []));
  return saved.size > 0 && ![...now.values()].some(({ topicId }) => topicId !== undefined && saved.has(topicId));
}

export async function planPositions(
  pairs: readonly LogPair[],
  options: MoveOptions,
): Promise<readonly RestoredPosition[]> {
  const positions: RestoredPosition[] = [];
  for (const logs of Map.groupBy(pairs, ({ current }) => current.topic).values())
    for (const group of new Set(
      logs.flatMap(({ saved, current }) => [...saved.commits.keys(), ...current.commits.keys()]),
    ))
      for (const pair of logs) {
        const position = await planPosition(group, pair, options);
        if (position) positions.push(position);
      }
  return positions;
}

async function planPosition(
  group: string,
  { saved, current }: LogPair,
  { isComplete, skips }: MoveOptions,
): Promise<RestoredPosition | undefined> {
  const { topic, topicId, partition, start, end } = current;
  const [before, now] = [saved.commits.get(group), current.commits.get(group)];
  if (!isComplete && (before === undefined || now === undefined)) return undefined;
  const from = before ?? saved.start;
  const isSkipping = end > saved.end && (await skips(saved, greater(from, saved.start)));
  if (!isSkipping && before === now && (now === undefined || end === saved.end)) return undefined;
  const then = isSkipping ? end : lesser(greater(from, start), end);
  return {
    group,
    topic,
    topicId,
    partition,
    now,
    then,
    bounded: !isSkipping && start > greater(from, saved.start),
    skipped: greater(then - greater(now ?? start, start), 0n),
    repeated: greater(lesser(now ?? then, saved.end) - then, 0n),
    newAhead: end - greater(then, saved.end),
    newBehind: isSkipping ? end - saved.end : 0n,
    hadCommit: before !== undefined,
  };
}
