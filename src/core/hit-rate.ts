/** Percent, rounded down, so that 100 means that there was no miss. Null if there was no read. */
export function computeHitRate(hits: bigint | undefined, misses: bigint | undefined): number | null | undefined {
  if (hits === undefined || misses === undefined) return undefined;
  return hits + misses === 0n ? null : Number((hits * 1_000n) / (hits + misses)) / 10;
}
