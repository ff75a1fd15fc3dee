import { MalformedError } from "../client/protocol/schema";
import type { RecordBatch } from "../client/records/batch";
import type { Outcome } from "../client/records/log";
import type { RecordCursor } from "../client/records/record-cursor";

/** number of records that are located before the event loop gets its turn */
const RUN = 65_536;

/** A decompressed batch with the positions of its records, so that it can be searched from either end and over several steps. */
export class OpenBatch {
  /** the position of each intact record, and the end of the last one */
  readonly starts = [0];
  /** the indexes of the records that are left, from `low` to `high` (exclusive) */
  low = 0;
  high = 0;
  /** why the offsets after `lastDelta` cannot be read */
  damage: unknown;
  /** the offset of the last intact record, relative to the batch */
  lastDelta = -1;
  /** the offset after the batch */
  readonly endOffset: bigint;

  constructor(
    readonly batch: RecordBatch,
    readonly outcome: Outcome,
    public bytes: Uint8Array,
  ) {
    this.endOffset = batch.lastOffset + 1n;
  }

  /** An offset relative to the batch. One beyond it gives the nearer end, which needs no slow conversion. */
  toDelta(offset: bigint): number {
    const { firstOffset, lastOffsetDelta } = this.batch;
    return offset <= firstOffset ? 0 : offset >= this.endOffset ? lastOffsetDelta + 1 : Number(offset - firstOffset);
  }

  /** Locates further records. Returns true at the end of the batch, or of its intact part. */
  locate(cursor: RecordCursor): boolean {
    const { bytes, starts } = this;
    const { count, lastOffsetDelta } = this.batch;
    try {
      for (const end = Math.min(count, this.high + RUN); this.high < end; this.high++) {
        const { offsetDelta } = cursor.read(bytes, starts[this.high] as number);
        const maxDelta = this.high < count - 1 ? lastOffsetDelta - 1 : lastOffsetDelta;
        if (offsetDelta <= this.lastDelta || offsetDelta > maxDelta) throw new MalformedError("an offset out of order");
        this.lastDelta = offsetDelta;
        starts.push(cursor.end);
      }
    } catch (error) {
      this.damage = error;
      return true;
    }
    return this.high === count;
  }
}
