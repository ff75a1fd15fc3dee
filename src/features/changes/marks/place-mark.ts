import type { Address } from "../../../core/address";
import type { ItemPage, ItemSource } from "../../../core/contract/changes";
import type { Coverage, Gap } from "../../../core/contract/coverage";
import type { DocumentPart } from "../../../core/contract/document";
import type { Change, MarkedItem, Side } from "../change";
import type { MarkBudget } from "../copy";

/** What a mark keeps of one connection or place. */
export interface PlaceMark {
  readonly address: Address;
  /** milliseconds since 1970 */
  readonly takenAt: number;
  readonly coverage: Coverage;
  /**
   * What existed at the mark. There may be millions, so callers iterate in time slices.
   * @param type items of other types may be left out
   */
  listMarked(type?: string): Iterable<MarkedItem>;
  /** True for a copy of items whose values may be read. */
  readonly readsValues?: boolean;
  /** Only of a copy of items. */
  readonly nameItem?: ItemSource["nameItem"];
  readonly root?: ItemSource["root"];
  readonly caveat?: ItemPage["caveat"];
  readonly blindSpot?: ItemPage["blindSpot"];
  /** The first marked items whose last name passes a test. It is much faster than `listMarked`. */
  findKeys?(test: (name: string) => boolean, max: number, signal: AbortSignal): Promise<readonly MarkedItem[]>;
  /** Marks the same place as it is now. It reads values only if this mark did, and never the contents of files. */
  markAgain?(reading: Reading): Promise<PlaceMark>;
  /** Rejects with a `Failure` if nothing can be read. */
  compare(reading: Reading): Promise<Comparison>;
  /** The value of a change as `decode` would have read it; undefined if it was not read or not kept. */
  readDocument(change: Change, side: Side, signal: AbortSignal): Promise<DocumentPart | undefined>;
}

/** What the places of one mark, or of one comparison, share. */
export interface Reading {
  readonly budget: MarkBudget;
  readonly signal: AbortSignal;
  /** true: the mark has a time limit */
  readonly isUrgent?: boolean;
  /** Reports the number of items that were read since the last report. */
  onRead(items: number): void;
  /** Announces items that will count against the budget; infinitely many if it is used up. Absent if nobody listens. */
  readonly expect?: (items: number, limit: Gap) => void;
}

export interface Comparison {
  readonly changes: readonly Change[];
  /** of this reading only */
  readonly coverage: Coverage;
}
