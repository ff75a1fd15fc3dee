import type { Address } from "../address";

/** Measures directories. Each method sends one request, and rejects with a `Failure`. */
export interface DiskUsageSource {
  /** One page of a directory. @param cursor of the previous page */
  list(directory: Address, cursor: string | undefined, signal: AbortSignal): Promise<DiskPage>;
  /**
   * The totals of a file or a whole directory, which may be expensive for the server. Undefined after a timeout.
   * Rejects with "denied" if any directory below is closed to the user.
   */
  measure(address: Address, signal: AbortSignal): Promise<DiskTotals | undefined>;
}

export interface DiskPage {
  readonly entries: readonly DiskEntry[];
  /** absent on the last page */
  readonly cursor?: string;
  /** number of entries on later pages, if known */
  readonly left?: number;
}

export interface DiskEntry {
  readonly name: string;
  readonly isDirectory: boolean;
  /** calculated from the listing, and never more than `measure` returns */
  readonly totals: DiskTotals;
  /** true: `totals` is only a lower bound, as for directories and erasure-coded files */
  readonly needsMeasuring: boolean;
}

export interface DiskTotals {
  readonly bytes: bigint;
  /** bytes on disk, with all replicas */
  readonly consumed: bigint;
  readonly files: bigint;
  /** includes the directory itself */
  readonly directories: bigint;
}
