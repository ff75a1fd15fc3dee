import type { UsageEntry } from "../../core/contract/usage";

/** The totals of several entries. */
export interface UsageSum {
  count: number;
  /** the sum of the known sizes */
  bytes: number;
  /** entries whose size is known, and those whose TTL is */
  withSize: number;
  withTtl: number;
  /** those that never expire */
  lasting: number;
  /** the longest, in milliseconds; absent if none is known */
  idle?: number;
}

export const emptySum = (): UsageSum => ({ count: 0, bytes: 0, withSize: 0, withTtl: 0, lasting: 0 });

export const toSum = ({ bytes, ttl, idle }: UsageEntry): UsageSum => ({
  count: 1,
  bytes: bytes ?? 0,
  withSize: bytes === undefined ? 0 : 1,
  withTtl: ttl === undefined ? 0 : 1,
  lasting: ttl === -1 ? 1 : 0,
  idle,
});

export function addSum(sum: UsageSum, added: UsageSum): void {
  sum.count += added.count;
  sum.bytes += added.bytes;
  sum.withSize += added.withSize;
  sum.withTtl += added.withTtl;
  sum.lasting += added.lasting;
  if (added.idle !== undefined) sum.idle = Math.max(sum.idle ?? 0, added.idle);
}
