import type { PartitionSource } from "../../../core/contract/lag";
import { hasCode } from "../../../core/failure";
import type { ActivityLog } from "./activity-log";
import type { PartitionMoves } from "./partition-moves";

/** The partitions of a group whose newest records are read at the first look, and the requests of one sample. */
const MAX_READS = 12;
/** The bytes of one look. The first partition's response shows how many others fit. */
const MAX_BYTES = 1024 * 1024;
/** A group with more new offsets in a sample is busy. The times of samples are exact enough for its folded line. */
const MAX_NEW_OFFSETS = 10n;

/** Chooses the partitions whose records are worth reading for their times. */
export const listUnreadWrites = (logs: readonly ActivityLog[]): readonly PartitionMoves[] =>
  logs.flatMap(selectOfGroup).slice(0, MAX_READS);

function selectOfGroup({ partitions }: ActivityLog): readonly PartitionMoves[] {
  const unread = [...partitions.values()].filter((one) => one.unread && !one.isDenied);
  const added = unread.reduce((sum, { sample: { end = 0n }, readUntil = end }) => sum + end - readUntil, 0n);
  const chosen = unread
    .filter(({ readUntil }) => readUntil === undefined || added <= MAX_NEW_OFFSETS)
    .slice(0, MAX_READS);
  for (const one of unread) if (!chosen.includes(one)) one.readUntil = one.sample.end;
  return chosen;
}

/** A partition that is not read keeps the times of samples. The first one shows how large the batches are. */
export async function readWrites(
  [first, ...others]: readonly PartitionMoves[],
  source: PartitionSource,
  now: number,
  signal: AbortSignal,
): Promise<void> {
  if (!first) return;
  const bytes = await readPartition(first, source, now, signal);
  const affordable = Math.max(0, Math.floor(MAX_BYTES / bytes) - 1);
  for (const moves of others.slice(affordable)) moves.readUntil = moves.sample.end;
  await Promise.all(others.slice(0, affordable).map((moves) => readPartition(moves, source, now, signal)));
}

/** Returns the bytes that it has fetched. */
async function readPartition(
  moves: PartitionMoves,
  source: PartitionSource,
  now: number,
  signal: AbortSignal,
): Promise<number> {
  const { unread } = moves;
  const { topic, partition } = moves.sample;
  if (!unread) return 0;
  moves.readUntil = unread.to;
  try {
    const writes = await source.readWrites({ topic, partition, offset: unread.from }, unread.to, signal);
    moves.learnWrites(unread.from, unread.to, writes, now);
    return writes.bytes;
  } catch (error) {
    // A broker logs each denied request.
    moves.isDenied = hasCode(error, "denied");
    return 0;
  }
}
