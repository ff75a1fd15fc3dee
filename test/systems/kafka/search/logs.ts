import { type BatchOptions, batchOf, type Written } from "../client/records/written";
import type { MemoryPartition } from "./memory-cluster";

/** A log without gaps, in batches of one size. */
export function writeLog(
  records: readonly Omit<Written, "offset">[],
  batchSize: number,
  options?: BatchOptions,
): MemoryPartition {
  const batches = Array.from({ length: Math.ceil(records.length / batchSize) }, (_, index) => {
    const first = index * batchSize;
    const own = records.slice(first, first + batchSize).map((one, at) => ({ ...one, offset: BigInt(first + at) }));
    return { first: BigInt(first), last: BigInt(first + own.length - 1), bytes: batchOf(own, options), times: [] };
  });
  return { batches, start: 0n, end: BigInt(records.length) };
}
