import { gap } from "../../core/coverage";
import { TimeSlice, throwIfAborted } from "../../core/deadline";
import { DecodeError, endsEarly } from "../budget";
import { type ByteSource, type Row, type Rows, rowPage } from "../table";
import { RowBudget } from "./row-budget";

/** bytes that are asked for at a time, so that many small blocks do not become many small requests */
const AHEAD = 256 * 1024;

/**
 * of a block or record of Avro and SequenceFile, stored or decompressed
 * @limit Data files | An Avro or SequenceFile block | {size}
 */
export const MAX_BLOCK_BYTES = 128 * 1024 * 1024;

/** A source as a file of blocks sees it: what was read last is at hand. */
export class Window {
  private begin = 0;
  private bytes: Uint8Array = new Uint8Array();

  /** @param maxAhead what the requests grow to while the file is read from front to back */
  constructor(
    private readonly source: ByteSource,
    private readonly maxAhead = AHEAD,
  ) {}

  get size(): number {
    return this.source.size;
  }

  /** `length` bytes from `offset`, fewer only at the end of the file. */
  async read(offset: number, length: number, signal: AbortSignal): Promise<Uint8Array> {
    const end = Math.min(this.size, offset + length);
    if (offset < this.begin || end > this.begin + this.bytes.length) {
      const isNext = offset > this.begin && offset <= this.begin + this.bytes.length;
      const ahead = isNext ? Math.min(this.maxAhead, 2 * this.bytes.length) : 0;
      const wanted = Math.min(this.size - offset, Math.max(length, AHEAD, ahead));
      this.bytes = wanted > 0 ? await this.source.read(offset, wanted, signal) : new Uint8Array();
      this.begin = offset;
    }
    return this.bytes.subarray(offset - this.begin, offset - this.begin + length);
  }

  /** Like `read`, but rejects if the file ends first. */
  async readExactly(offset: number, length: number, signal: AbortSignal): Promise<Uint8Array> {
    if (offset + length > this.size) throw endsEarly(this.size);
    const bytes = await this.read(offset, length, signal);
    if (bytes.length < length) throw endsEarly(offset + bytes.length);
    return bytes;
  }

  /** Whether the file ends at `offset`. Rejects if it is compressed, and is truncated or corrupt there. */
  async endsAt(offset: number, signal: AbortSignal): Promise<boolean> {
    if (Number.isFinite(this.size)) return offset >= this.size;
    return (await this.read(offset, 1, signal)).length === 0;
  }
}

/** Some rows that stand together in a file, and where those after them begin. */
export interface Block {
  readonly count: number;
  /** offset of the next block */
  readonly next: number;
  /** The rows from the one with this index on, `limit` at most. Called only where they are wanted. */
  rows(from: number, limit: number): Iterable<Row>;
}

/** Rows of a file that can only be read from block to block. Remembers where blocks begin, so that going back is cheap. */
export class BlockRows {
  /** the first row of each block that was met, and the offset of the block */
  private readonly known: { readonly row: number; readonly offset: number }[];
  /** rows of the whole file, once its end was seen */
  total: number | undefined;

  /** @param read the block at an offset; undefined at the end of the file */
  constructor(
    begin: number,
    private readonly read: (offset: number, signal: AbortSignal) => Promise<Block | undefined>,
  ) {
    this.known = [{ row: 0, offset: begin }];
  }

  /** The nearest known start of a block at or before a row. */
  findBlock(first: number): { readonly row: number; readonly offset: number } {
    return this.known[this.search(first)] ?? { row: 0, offset: 0 };
  }

  /** Notes that a block can be read from this offset, and begins with this row. */
  remember(row: number, offset: number): void {
    const index = this.search(row);
    if (this.known[index]?.row !== row) this.known.splice(index + 1, 0, { row, offset });
  }

  /** The index of the last known block that begins at or before a row. */
  private search(row: number): number {
    let [low, high] = [0, this.known.length - 1];
    while (low < high) {
      const middle = (low + high + 1) >> 1;
      if ((this.known[middle]?.row ?? 0) <= row) low = middle;
      else high = middle - 1;
    }
    return low;
  }

  async rows(first: number, limit: number, signal: AbortSignal, only?: readonly number[]): Promise<Rows> {
    const rows: Row[] = [];
    const slice = new TimeSlice();
    const room = new RowBudget();
    let at = this.findBlock(first);
    try {
      while (rows.length < limit) {
        throwIfAborted(signal);
        if (slice.isOver) await slice.next(signal);
        const block = await this.read(at.offset, signal);
        if (!block) {
          this.total = at.row;
          return rowPage(rows, true);
        }
        const from = Math.max(0, first - at.row);
        // One by one, so that the rows before a damaged one are kept.
        if (from < block.count)
          for (const row of block.rows(from, limit - rows.length)) {
            const wanted = only?.map((index) => row[index]) ?? row;
            rows.push(wanted);
            room.take(wanted);
            if (room.isFull) return rowPage(rows, false);
          }
        at = { row: at.row + block.count, offset: block.next };
        this.remember(at.row, at.offset);
      }
      return rowPage(rows, false);
    } catch (error) {
      if (rows.length === 0 || !(error instanceof DecodeError)) throw error;
      return rowPage(rows, false, gap(error.why));
    }
  }
}
