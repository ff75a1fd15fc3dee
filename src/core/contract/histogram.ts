// The records of a place over time, which its server counts without sending them.
import type { Text } from "../text";

export interface HistogramScope {
  /** The time range in milliseconds since 1970, where `to` is exclusive. An absent bound leaves that end open. */
  readonly from?: number;
  readonly to?: number;
  readonly partitions?: readonly number[];
}

export interface Histogram {
  /** The bars to draw. They are absent if there is nothing to draw, or if a note explains that they would be wrong. */
  readonly bars?: HistogramBars;
  /** What the bars leave out, and why some are uncertain. */
  readonly notes: readonly Text[];
}

export interface HistogramBars {
  /** The time at which the first bar begins, and the width of each, in milliseconds. */
  readonly from: number;
  readonly step: number;
  /** Upper bounds, since they count offsets, which may hold no record. */
  readonly counts: readonly number[];
  /** The indexes of the bars whose true count is unknown. */
  readonly partial: readonly number[];
}
