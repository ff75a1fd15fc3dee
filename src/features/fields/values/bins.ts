import { chooseStep } from "../../../core/time-bars";
import { DAY_MS, HOUR_MS, MINUTE_MS, SECOND_MS } from "../../../core/time-units";
import type { Bar } from "../summary";

const BINS = 256;
/** The values take at most half of the bins, so that a growing range seldom moves them. */
const MAX_USED_BINS = 126;
const MAX_BARS = 20;
/** A bound has at most about this many digits, which a double holds exactly. */
const MAX_DIGITS = 13;
/** 10^22 is the largest power of ten that a double holds exactly. */
const MAX_POWER = 22;

/** The widths that bins can have, by their level. Each is a multiple of the one before. */
export interface BinScale {
  /** The lowest level for values of this size. */
  findLowest(size: number): number;
  /** The start of a bin. */
  toBound(index: number, level: number): number;
  /** The number of bins that make one bar, at the least `min`. */
  chooseFactor(min: number, level: number): number;
}

export const NUMBER_SCALE: BinScale = {
  findLowest: (size) => Math.max(-300, Math.ceil(Math.log10(size)) - MAX_DIGITS),
  // It must be the double that a condition reads from the bound's digits.
  toBound: (index, level) =>
    Math.abs(level) > MAX_POWER ? Number(`${index}e${level}`) : level < 0 ? index / 10 ** -level : index * 10 ** level,
  chooseFactor(min) {
    const power = 10 ** Math.floor(Math.log10(Math.max(1, min)));
    return power * ([1, 2, 5].find((factor) => factor * power >= min) ?? 10);
  },
};

const TIME_WIDTHS = [1, 10, 100, SECOND_MS, 10 * SECOND_MS, MINUTE_MS, 10 * MINUTE_MS, HOUR_MS, 6 * HOUR_MS];
const toTimeWidth = (level: number): number => TIME_WIDTHS[level] ?? DAY_MS * 10 ** (level - TIME_WIDTHS.length);

export const TIME_SCALE: BinScale = {
  findLowest: () => 0,
  toBound: (index, level) => index * toTimeWidth(level),
  chooseFactor: (min, level) => Math.ceil(chooseStep(min * toTimeWidth(level), 1) / toTimeWidth(level)),
};

/**
 * Counts finite numbers exactly in bins with round bounds. The bins are joined as the range grows, so the result does
 * not depend on the order of the numbers.
 */
export class Bins {
  min = Number.POSITIVE_INFINITY;
  max = Number.NEGATIVE_INFINITY;
  total = 0;
  private counts = new Float64Array(BINS);
  private readonly bounds = new Float64Array(BINS + 1);
  private level = Number.NEGATIVE_INFINITY;
  /** The index of the first bin, counted from 0 on the scale. */
  private first = 0;
  private start = 0;
  private end = 0;
  private perUnit = 0;

  constructor(private readonly scale: BinScale) {}

  add(value: number, weight: number): void {
    if (value < this.min) this.min = value;
    if (value > this.max) this.max = value;
    if (!(value >= this.start && value < this.end)) this.fit();
    this.total += weight;
    (this.counts[this.findBin(value)] as number) += weight;
  }

  /** @param minWidth 1 for integers */
  listBars(minWidth = 0): readonly Bar[] {
    this.fit();
    const { counts, first, level, scale } = this;
    const low = this.findBin(this.min);
    const high = this.findBin(this.max);
    const wanted = Math.max((high - low + 1) / (MAX_BARS - 1), Math.round(minWidth / scale.toBound(1, level)));
    const factor = scale.chooseFactor(Math.min(wanted, 10 ** (MAX_DIGITS + 1)), level);
    const bars: { from: number; to: number; count: number }[] = [];
    for (let bin = low; bin <= high; bin++) {
      const index = Math.floor((first + bin) / factor) * factor;
      const from = scale.toBound(index, level) + 0;
      if (bars.at(-1)?.from !== from) bars.push({ from, to: scale.toBound(index + factor, level), count: 0 });
      (bars.at(-1) as { count: number }).count += counts[bin] as number;
    }
    return bars;
  }

  /** The numbers that are certainly below and above a range within `min` and `max`. */
  countOutside(from: number, to: number): { readonly below: number; readonly above: number } {
    const sum = (bins: Float64Array) => bins.reduce((total, count) => total + count, 0);
    return {
      below: sum(this.counts.subarray(0, this.findBin(from))),
      above: sum(this.counts.subarray(this.findBin(to) + 1)),
    };
  }

  private findBin(value: number): number {
    const { bounds } = this;
    const bin = Math.min(BINS - 1, (value * this.perUnit - this.first) | 0);
    if (value < (bounds[bin] as number)) return bin - 1;
    return value >= (bounds[bin + 1] as number) ? bin + 1 : bin;
  }

  /** Chooses the narrowest bins for `min` and `max`, and moves the counts to them. */
  private fit(): void {
    const { scale, min, max, counts, first, level: before } = this;
    let level = Math.max(before, scale.findLowest(Math.max(-min, max)));
    while (max / 2 - min / 2 > (MAX_USED_BINS / 2) * scale.toBound(1, level)) level++;
    const width = scale.toBound(1, level);
    if (level === before && min >= this.start && max < this.end) return;
    this.level = level;
    this.first = Math.round((min / 2 + max / 2) / width) - BINS / 2;
    this.perUnit = 1 / width;
    for (let bin = 0; bin <= BINS; bin++) this.bounds[bin] = scale.toBound(this.first + bin, level);
    this.start = this.bounds[0] as number;
    this.end = this.bounds[BINS] as number;
    this.counts = new Float64Array(BINS);
    for (const [bin, count] of counts.entries())
      if (count) (this.counts[this.findBin(scale.toBound(first + bin, before))] as number) += count;
  }
}
