// What a leader has said about the times in one partition. A log only grows at its end, so most answers stay true, and
// a page that follows a writer asks only about its newest bars.

/** A record's place in the log, and its timestamp in milliseconds since 1970. */
export interface Stamp {
  readonly offset: bigint;
  readonly time: number;
}

/** The first record of the log whose timestamp is `asked` or later. If there is none, the log's end at an infinite time. */
interface Answer extends Stamp {
  readonly asked: number;
}

/** Limits on what is carried over to the next read. */
const MAX_ANSWERS = 300;
const MAX_SAMPLES = 50;

/** Consecutive records that were fetched from an offset on. */
export interface Sample {
  readonly offset: bigint;
  readonly stamps: readonly Stamp[];
}

interface LogState {
  readonly partition: number;
  readonly leader: number;
  readonly leaderEpoch: number;
  readonly start: bigint;
  readonly end: bigint;
}

export class TimeIndex {
  readonly samples: Sample[] = [];
  /** The largest timestamp, if the leader has told it. */
  latest: number | undefined;
  private readonly answers: Answer[] = [];

  /** @param earlier the index of the previous read, of which it keeps what is still true */
  constructor(
    readonly log: LogState,
    earlier?: TimeIndex,
  ) {
    // Another leader may have truncated the log.
    if (!earlier || earlier.log.leaderEpoch !== log.leaderEpoch || earlier.log.end > log.end) return;
    const hasGrown = earlier.log.end < log.end;
    this.answers = earlier.answers
      .filter(({ offset, time }) => offset >= log.start && (Number.isFinite(time) || !hasGrown))
      .slice(-MAX_ANSWERS);
    this.samples = earlier.samples.filter(({ offset }) => offset >= log.start).slice(-MAX_SAMPLES);
    if (!hasGrown) this.latest = earlier.latest;
  }

  get size(): number {
    return Number(this.log.end - this.log.start);
  }

  /** An answer holds for every time from the one that was asked to that of its record. */
  find(time: number): Stamp | undefined {
    if (!this.size) return { offset: this.log.end, time: Number.POSITIVE_INFINITY };
    return this.answers.findLast((answer) => answer.asked <= time && time <= answer.time);
  }

  /** The number of offsets before the first record of a time, which must have been looked up. */
  countBefore(time: number): number {
    return Number((this.find(time)?.offset ?? this.log.end) - this.log.start);
  }

  add(asked: number, { offset, time }: Stamp): void {
    const { start, end } = this.log;
    // What was written during this read belongs to the next one.
    if (offset < 0n || offset >= end) this.answers.push({ asked, offset: end, time: Number.POSITIVE_INFINITY });
    else this.answers.push({ asked, offset: offset < start ? start : offset, time: Math.max(asked, time) });
  }
}

export const sumOver = (indexes: readonly TimeIndex[], measure: (index: TimeIndex) => number): number =>
  indexes.reduce((sum, index) => sum + measure(index), 0);
