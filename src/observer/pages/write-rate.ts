/** Milliseconds over which a rate is measured, at most and at least. */
const MAX_SPAN_MS = 60_000;
const MIN_SPAN_MS = 2_000;

/** Measures how fast a counter of written items grows. */
export class WriteRate {
  private samples: readonly { readonly at: number; readonly total: bigint }[] = [];

  /** Adds a sample, and returns the items per second; undefined without an earlier sample that is recent enough. */
  add(at: number, total: bigint): number | undefined {
    // The counter falls if its topic is created again.
    const continues = this.samples.every((sample) => sample.total <= total && sample.at <= at);
    const earlier = continues ? this.samples.filter((sample) => at - sample.at <= MAX_SPAN_MS) : [];
    this.samples = [...earlier, { at, total }];
    const [first] = earlier;
    return first && at - first.at >= MIN_SPAN_MS ? (Number(total - first.total) * 1_000) / (at - first.at) : undefined;
  }
}
