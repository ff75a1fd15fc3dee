import { mix } from "../../../core/binary/hash-bytes";
import { toDataView } from "../../../core/bytes";
import { ByteList } from "../../kit/names/byte-list";
import { ReplyReader } from "./encoding";
import type { EncodedEntries } from "./entries";

/** Words of a slot. The last is 0 in a free one. */
const WIDTH = 3;
/** The share of used slots at which the table doubles. */
const MAX_LOAD = 0.75;
/** Unknown to those who choose the names. */
const [SEED_A = 0, SEED_B = 0, SEED_C = 0] = crypto.getRandomValues(new Int32Array(WIDTH));

/** The keys, fields or members that a read has returned, as a hash table with 95 bits of each. A million take 25 MB. */
export class SeenNames {
  private table: Int32Array<ArrayBuffer>;
  private size = 0;

  /** @param expected the number of names, if it is known. */
  constructor(
    expected = 0,
    private readonly maxNames = Number.POSITIVE_INFINITY,
  ) {
    this.table = new Int32Array(WIDTH * 2 ** Math.ceil(Math.log2(Math.min(expected, this.maxNames) / MAX_LOAD + 16)));
  }

  /** Whether further names are not remembered. */
  get isFull(): boolean {
    return this.size >= this.maxNames;
  }

  /** Remembers the names of entries, and returns the starts of those that are new. */
  addEntries({ value, starts }: EncodedEntries): readonly number[] {
    const reader = new ReplyReader(value);
    const view = toDataView(value);
    return starts.filter((start) => {
      reader.at = start;
      const length = reader.readLength();
      return this.addName(view, reader.at, reader.at + length);
    });
  }

  /** Remembers the names of keys, and returns those that are new. */
  addKeys(keys: ByteList): ByteList {
    const fresh = new ByteList(keys.bytes);
    const view = toDataView(keys.bytes);
    for (let at = 0; at < keys.length; at++)
      if (this.addName(view, keys.start(at), keys.end(at))) fresh.push(keys.start(at), keys.end(at));
    return fresh;
  }

  /** Frees the table at once, which the garbage collector would do much later. No name can be added afterwards. */
  release(): void {
    this.table.buffer.transfer(0);
  }

  private addName(view: DataView, start: number, end: number): boolean {
    let a = SEED_A;
    let b = mix(SEED_B ^ (end - start));
    let c = SEED_C;
    // Each word of the name enters one of the three, and reaches the others in the next two rounds.
    for (let at = start; at < end; at += at + 4 <= end ? 4 : 1) {
      const next = (mix(a ^ (at + 4 <= end ? view.getInt32(at, true) : view.getUint8(at))) + c) | 0;
      a = b;
      b = c;
      c = next;
    }
    return this.add(mix(c ^ b), a ^ c, c | 1);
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
    if (WIDTH * ++this.size > MAX_LOAD * table.length) this.grow();
    return true;
  }

  private grow(): void {
    const old = this.table;
    this.table = new Int32Array(2 * old.length);
    this.size = 0;
    for (let at = 0; at < old.length; at += WIDTH)
      if (old[at + 2] !== 0) this.add(old[at] as number, old[at + 1] as number, old[at + 2] as number);
    old.buffer.transfer(0);
  }
}
