import { Budget, blockTooLarge, doesNotFit } from "../../budget";
import { Reader } from "../../reader";
import type { Row } from "../../table";
import { type Block, BlockRows, MAX_BLOCK_BYTES, type Window } from "../blocks";

export const SYNC_BYTES = 16;
/** bytes of the two numbers before a block */
const HEAD_BYTES = 20;

export type Decompress = (bytes: Uint8Array, budget: Budget) => Uint8Array;
export type ReadRow = (reader: Reader) => Row;

export interface AvroBlock extends Block {
  /** The records. They are decompressed on the first call. */
  unpack(): Buffer;
}

/** The blocks of a container file. The last one is kept, since the next page of rows mostly starts in it. */
export class AvroBlocks {
  readonly index: BlockRows;
  private last: { readonly offset: number; readonly block: AvroBlock } | undefined;

  constructor(
    private readonly window: Window,
    private readonly header: { readonly sync: Uint8Array; readonly length: number },
    private readonly decompress: Decompress,
    readonly readRow: ReadRow,
  ) {
    this.index = new BlockRows(header.length, (offset, signal) => this.read(offset, signal));
  }

  /** A block has the number of its records and bytes, the bytes, and the sync marker. Undefined at the end of the file. */
  async read(offset: number, signal: AbortSignal): Promise<AvroBlock | undefined> {
    if (this.last?.offset === offset) return this.last.block;
    this.last = undefined;
    const { window, header } = this;
    if (await window.endsAt(offset, signal)) return undefined;
    const head = new Reader(await window.read(offset, HEAD_BYTES, signal));
    const [count, size] = [head.size(head.zigzag()), head.size(head.zigzag())];
    if (size > MAX_BLOCK_BYTES) throw blockTooLarge(MAX_BLOCK_BYTES);
    const begin = offset + head.at;
    const stored = await window.readExactly(begin, size + SYNC_BYTES, signal);
    if (!header.sync.every((byte, at) => stored[size + at] === byte)) throw doesNotFit(begin + size);
    const block = new StoredBlock(
      count,
      begin + stored.length,
      stored.subarray(0, size),
      this.decompress,
      this.readRow,
    );
    this.last = { offset, block };
    return block;
  }
}

class StoredBlock implements AvroBlock {
  private plain: Buffer | undefined;
  /** the record after those that were read last, and its offset */
  private position = { index: 0, at: 0 };

  constructor(
    readonly count: number,
    readonly next: number,
    private readonly stored: Uint8Array,
    private readonly decompress: Decompress,
    private readonly readRow: ReadRow,
  ) {}

  unpack(): Buffer {
    if (this.plain) return this.plain;
    const { buffer, byteOffset, length } = this.decompress(this.stored, new Budget({ unpacked: MAX_BLOCK_BYTES }));
    this.plain = Buffer.from(buffer, byteOffset, length);
    return this.plain;
  }

  *rows(from: number, limit: number): Generator<Row> {
    const end = Math.min(this.count, from + limit);
    let { index, at } = this.position.index <= from ? this.position : { index: 0, at: 0 };
    for (; index < end; index++) {
      // Each has a budget of its own: blocks of some writers hold millions of values.
      const reader = new Reader(this.unpack());
      reader.at = at;
      const row = this.readRow(reader);
      at = reader.at;
      if (index >= from) yield row;
      // Records without bytes are all the same, and a block may claim any number of them.
      else if (at === 0) index = from - 1;
    }
    this.position = { index, at };
  }
}
