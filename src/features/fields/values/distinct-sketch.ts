/** 2^14 registers give a standard error of 0.8%. */
const INDEX_BITS = 14;
const REGISTERS = 2 ** INDEX_BITS;
const MAX_RANK = 33;

/** Estimates the number of different hashes in 16 KB. It is a HyperLogLog with the estimator of Otmar Ertl (2017). */
export class DistinctSketch {
  private readonly ranks = new Uint8Array(REGISTERS);
  /** The number of registers with each rank, which makes an estimate cheap. */
  private readonly counts = new Int32Array(MAX_RANK + 1).fill(REGISTERS, 0, 1);
  /** The lowest rank of any register. Most hashes have no higher one, and so need no look at theirs. */
  private lowest = 0;

  /** Takes the two halves of a hash of 64 bits. */
  add(high: number, low: number): void {
    const rank = Math.clz32(low) + 1;
    if (rank <= this.lowest) return;
    const index = high >>> (32 - INDEX_BITS);
    const before = this.ranks[index] as number;
    if (rank <= before) return;
    this.ranks[index] = rank;
    (this.counts[before] as number)--;
    (this.counts[rank] as number)++;
    while (this.counts[this.lowest] === 0) this.lowest++;
  }

  estimate(): number {
    let sum = 0;
    for (let rank = MAX_RANK; rank > 0; rank--) sum = (sum + (this.counts[rank] as number)) / 2;
    sum += REGISTERS * correctForEmpty((this.counts[0] as number) / REGISTERS);
    return Math.round(REGISTERS ** 2 / (2 * Math.LN2 * sum));
  }
}

/** The series that the paper calls sigma, for the share of empty registers. */
function correctForEmpty(share: number): number {
  let sum = share;
  for (let power = share ** 2, weight = 1; power > 1e-20 && power < 1; power *= power, weight *= 2)
    sum += power * weight;
  return sum;
}
