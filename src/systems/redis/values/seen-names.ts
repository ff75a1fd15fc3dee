import { toDataView } from "../../../core/bytes";
import { mix } from "../../../core/hash-bytes";
import { ReplyReader } from "./encoding";
import type { EncodedEntries } from "./entries";

/** Max names that are remembered. They take 96 MB. */
const MAX_NAMES = 6_000_000;
/** Words of a slot. The last is 0 in a free one. */
const WIDTH = 3;
/** Unknown to those who choose the names. */
const [SEED_A = 0, SEED_B = 0, SEED_C = 0] = crypto.getRandomValues(new Int32Array(WIDTH));

/** The fields or members that a read has returned, as a hash table with 95 bits of each. It makes no strings. */
export class SeenNames {
  private table = new Int32Array(WIDTH * 256);
  private size = 0;

  /** Whether further names are not remembered. */
  get isFull(): boolean {
    return this.size >= MAX_NAMES;
  }

  /** Remembers the names of entries, and returns the starts of those that are new. */
  addAll({ value, starts }: EncodedEntries): readonly number[] {
    const reader = new ReplyReader(value);
    const view = toDataView(value);
    return starts.filter((start) => {
      reader.at = start;
      const length = reader.readLength();
      let a = SEED_A;
      let b = mix(SEED_B ^ length);
      let c = SEED_C;
      for (let at = reader.at, end = at + length; at < end; at += at + 4 <= end ? 4 : 1) {
        a = mix(a ^ (at + 4 <= end ? view.getInt32(at, true) : view.getUint8(at)));
        b = mix(b ^ a);
        c = mix(c ^ b);
        a = (a + c) | 0;
      }
      return this.add(a, b, c | 1);
    });
  }

  private add(a: number, b: number, c: number): boolean {
    const { table } = this;
    let at = WIDTH * (a & (table.length / WIDTH - 1));
    for (; table[at + 2] !== 0; at = at + WIDTH < table.length ? at + WIDTH : 0)
      if (table[at] === a && table[at + 1] === b && table[at + 2] === c) return false;
    if (this.isFull) return true;
    table[at] = a;
    table[at + 1] = b;
    table[at + 2] = c;
    if (WIDTH * ++this.size > 0.75 * table.length) this.grow();
    return true;
  }

  private grow(): void {
    const old = this.table;
    this.table = new Int32Array(2 * old.length);
    this.size = 0;
    for (let at = 0; at < old.length; at += WIDTH)
      if (old[at + 2] !== 0) this.add(old[at] as number, old[at + 1] as number, old[at + 2] as number);
  }
}
