import { mix } from "../search/seen-names";

/** Unknown to those who choose the names. */
const [SEED_A = 0, SEED_B = 0, SEED_C = 0] = crypto.getRandomValues(new Int32Array(3));
/** Three numbers of a hash, and a value, which is 0 in a free slot. */
const WIDTH = 4;

/** A positive number for each key. It keeps 96 bits of a name, so a million keys of any length take 32 MB. */
export class KeyIndex {
  private table = new Int32Array(256 * WIDTH);
  private size = 0;

  /** 0 for an unknown key. */
  get(db: number, key: string): number {
    return this.add(db, key, 0);
  }

  /** Keeps and returns the value of a known key. For a new one, returns 0. */
  add(db: number, key: string, value = 1): number {
    let a = SEED_A;
    let b = mix(SEED_B ^ key.length);
    let c = mix(SEED_C ^ db);
    for (let at = 0; at < key.length; at += 2) {
      a = mix(a ^ key.charCodeAt(at) ^ (at + 1 < key.length ? key.charCodeAt(at + 1) << 8 : 0));
      b = mix(b ^ a);
      c = mix(c ^ b);
      a = (a + c) | 0;
    }
    if (this.size * WIDTH > 0.7 * this.table.length) this.grow();
    return this.put(a, b, c, value);
  }

  private put(a: number, b: number, c: number, value: number): number {
    const { table } = this;
    const mask = table.length - WIDTH;
    let slot = a & mask;
    for (; table[slot + 3] !== 0; slot = (slot + WIDTH) & mask)
      if (table[slot] === a && table[slot + 1] === b && table[slot + 2] === c) return table[slot + 3] as number;
    table[slot] = a;
    table[slot + 1] = b;
    table[slot + 2] = c;
    table[slot + 3] = value;
    if (value) this.size++;
    return 0;
  }

  private grow(): void {
    const old = this.table;
    this.table = new Int32Array(2 * old.length);
    this.size = 0;
    for (let at = 0; at < old.length; at += WIDTH)
      if (old[at + 3]) this.put(old[at] as number, old[at + 1] as number, old[at + 2] as number, old[at + 3] as number);
  }
}
