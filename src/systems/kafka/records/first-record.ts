import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Cluster } from "../client/cluster";
import { type PartitionName, withLeader } from "../client/metadata";
import { PartitionLog, type RecordEntry } from "../client/records/log";

/** Bytes of the first read, and of those after it. The broker returns at least one batch, whatever its size. */
const FIRST_READ_BYTES = 16 * 1024;
const READ_BYTES = 1024 * 1024;
const MAX_OFFSET = 2n ** 63n - 1n;

export interface FirstRecord {
  /** absent: only markers, gaps and aborted records are left */
  readonly entry?: RecordEntry;
  /** the first of the aborted records before it, and their number */
  readonly firstAborted?: RecordEntry;
  readonly aborted: number;
}

/**
 * Finds the first record at or after an offset that is not aborted, past transaction markers and compacted offsets.
 * Rejects if the offset is outside of the log, or a batch on the way cannot be read.
 */
export function findFirstRecord(cluster: Cluster, name: PartitionName, from: bigint): Promise<FirstRecord> {
  return withLeader(cluster, name, async (leader) => {
    const log = new PartitionLog(cluster, leader, { topic: name.topic, partition: name.partition });
    const passed: { firstAborted?: RecordEntry; aborted: number } = { aborted: 0 };
    for (let offset = from; ;) {
      const piece = await log.read(offset, MAX_OFFSET, offset === from ? FIRST_READ_BYTES : READ_BYTES);
      if (!piece) throw outsideLog(name, offset);
      for (const entry of piece.entries) {
        if (entry.is === "unreadable") throw entry.failure;
        if (entry.is === "mark") continue;
        if (entry.outcome !== "aborted") return { entry, ...passed };
        passed.firstAborted ??= entry;
        passed.aborted++;
      }
      if (piece.next <= offset) return passed;
      offset = piece.next;
    }
  });
}

const outsideLog = ({ topic, partition }: PartitionName, offset: bigint): Failure =>
  new Failure({
    code: "notFound",
    what: text("There is no record at offset {0} of {1}, partition {2}.", offset, topic, partition),
    fix: text("It was deleted by retention or compaction, or not written yet. Check the partition's offsets."),
  });
