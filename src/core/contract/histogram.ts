// The records of a place over time, which its server counts without sending them.
import type { Text } from "../text";

export interface HistogramScope {
  /** Milliseconds since 1970; `to` is exclusive. Absent: from the first record, or up to the last. */
  readonly from?: number;
  readonly to?: number;
  readonly partitions?: readonly number[];
}

export interface Histogram {
  /** Absent if there is nothing to draw, or if the counts would be wrong, which a note then explains. */
  readonly bars?: HistogramBars;
  /** What the bars leave out, and why some are uncertain. */
  readonly notes: readonly Text[];
}

export interface HistogramBars {
  /** The time at which the first bar begins, and the width of each, in milliseconds. */
  readonly from: number;
  readonly step: number;
  readonly counts: readonly number[];
  /** The indexes of the bars whose true count is unknown. */
  readonly partial: readonly number[];
  /** True: the counts may include positions that hold no record. */
  readonly isUpperBound: boolean;
}
