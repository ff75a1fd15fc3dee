import type { Cluster } from "../client/cluster";
import { type PartitionName, withLeader } from "../client/metadata";
import { readBatches } from "../client/records/batch";
import { PartitionLog, type RecordEntry } from "../client/records/log";

/** Bytes of each read. Most transactions end within the first. */
const SIZES = [16 * 1024, 256 * 1024, 2 * 1024 * 1024];

/**
 * The time of the marker that has ended a record's transaction. If the marker is too far away, it is the time of the
 * last batch of the transaction that was read. Only the headers of batches are decoded.
 */
export function findTransactionEnd(
  cluster: Cluster,
  { topic, partition }: PartitionName,
  { offset, producerId, record }: RecordEntry,
): Promise<number> {
  return withLeader(cluster, { topic, partition }, async (leader) => {
    const log = new PartitionLog(cluster, leader, { topic, partition });
    let [next, time] = [offset, record.timestamp];
    for (const bytes of SIZES) {
      const fetched = await log.fetch(next, bytes, 0);
      if (!fetched?.records.length) break;
      for (const batch of readBatches(fetched.records)) {
        next = batch.lastOffset + 1n;
        if (batch.producerId !== producerId) continue;
        time = batch.maxTimestamp;
        if (batch.control) return Number(time);
      }
    }
    return Number(time);
  });
}
