import { toDataView } from "../../../core/bytes";
import { mix } from "../../../core/hash-bytes";
import { ReplyReader } from "../values/encoding";

/** Max names that are remembered. */
const MAX_NAMES = 1_000_000;
/** Unknown to those who choose the names. */
const SEEDS = crypto.getRandomValues(new Int32Array(2));

/**
 * The fields or members of a scan, which returns entries again if the server shrinks its hash table. It keeps 63 bits of
 * each. If two names should ever share them, the scan ends with too few entries, which it reports as a gap.
 */
export class SeenNames {
  /** A hash table with two numbers for each name. The second is 0 in a free slot. */
  private table = new Int32Array(1024);
  private size = 0;

  get isFull(): boolean {
    return this.size >= MAX_NAMES;
  }

  /**
   * The entries with new names. They count as seen only after `remember`, so that a failed step can be repeated.
   * @param starts see `listEntryStarts`
   */
  selectNew(value: Buffer, starts: readonly number[]): { readonly starts: readonly number[]; remember(): void } {
    const hashes = hashNames(value, starts);
    return {
      starts: starts.filter((_, at) => this.table[this.findSlot(hashes, 2 * at) + 1] === 0),
      remember: () => {
        if (!this.isFull) this.addAll(hashes);
      },
    };
  }

  private addAll(hashes: Int32Array): void {
    for (let at = 0; at < hashes.length; at += 2) {
      if (hashes[at + 1] === 0) continue;
      if (4 * this.size > this.table.length) this.grow();
      const slot = this.findSlot(hashes, at);
      if (this.table[slot + 1] === 0) this.size++;
      this.table[slot] = hashes[at] as number;
      this.table[slot + 1] = hashes[at + 1] as number;
    }
  }

  private grow(): void {
    const { table } = this;
    this.table = new Int32Array(4 * table.length);
    this.size = 0;
    this.addAll(table);
  }

  private findSlot(hashes: Int32Array, at: number): number {
    const { table } = this;
    const mask = table.length - 2;
    let slot = (hashes[at] as number) & mask;
    while (table[slot + 1] !== 0 && (table[slot] !== hashes[at] || table[slot + 1] !== hashes[at + 1]))
      slot = (slot + 2) & mask;
    return slot;
  }
}

function hashNames(value: Buffer, starts: readonly number[]): Int32Array {
  const hashes = new Int32Array(2 * starts.length);
  const reader = new ReplyReader(value);
  const view = toDataView(value);
  for (let index = 0; index < starts.length; index++) {
    reader.at = starts[index] as number;
    const length = reader.readLength();
    let one = SEEDS[0] as number;
    let other = mix((SEEDS[1] as number) ^ length);
    for (let at = reader.at, end = at + length; at < end; at += at + 4 <= end ? 4 : 1) {
      one = mix(one ^ (at + 4 <= end ? view.getInt32(at, true) : view.getUint8(at)));
      other = mix(other ^ one);
      one = (one + other) | 0;
    }
    hashes[2 * index] = one;
    hashes[2 * index + 1] = other | 1;
  }
  return hashes;
}
