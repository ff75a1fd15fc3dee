import { hash } from "node:crypto";
import { mix } from "../../../core/binary/hash-bytes";

/** Unknown to those who choose the keys. */
const [SEED_A = 0, SEED_B = 0, SEED_C = 0] = crypto.getRandomValues(new Int32Array(3));
/** Words of a slot: three of a key's digest, one that is 0 in a free slot, and two with the value as a double. */
const WIDTH = 6;
/** Each grows by itself, so that the old and the new slots of the whole map are never in memory together. */
const SHARDS = 16;

/** A text and its bytes are different keys. */
type Key = string | Buffer;

/**
 * Numbers by 96-bit digests of their keys. A million keys of any length take about 35 MB outside the heap.
 * A `scope`, such as the number of a database, is a part of the key.
 */
export class DigestMap {
  private readonly shards = Array.from({ length: SHARDS }, () => new Shard());

  get(key: Key, scope = 0): number | undefined {
    return this.access(key, scope, undefined, false);
  }

  /** Returns the previous value. */
  set(key: Key, value: number, scope = 0): number | undefined {
    return this.access(key, scope, value, true);
  }

  /** Like `set`, but a known key keeps its value. */
  add(key: Key, value: number, scope = 0): number | undefined {
    return this.access(key, scope, value, false);
  }

  /** Frees the memory at once, which a collection would do only much later. The map must not be used afterwards. */
  release(): void {
    for (const shard of this.shards) shard.release();
  }

  private access(key: Key, scope: number, value: number | undefined, replaces: boolean): number | undefined {
    let a = SEED_A;
    let b = mix(SEED_B ^ key.length);
    let c = mix(SEED_C ^ scope);
    for (let at = 0; at < key.length;) {
      if (typeof key === "string") {
        // A step takes two characters of one byte each, or else one character with a mark.
        const one = key.charCodeAt(at++);
        const other = at < key.length ? key.charCodeAt(at) : 0;
        const isPair = (one | other) < 0x100;
        if (isPair) at++;
        a ^= one ^ (isPair ? other << 8 : 0x10000);
      } else for (let shift = 0; shift < 32 && at < key.length; shift += 8) a ^= (key[at++] as number) << shift;
      a = mix(a);
      b = mix(b ^ a);
      c = mix(c ^ b);
      a = (a + c) | 0;
    }
    return (this.shards[c & (SHARDS - 1)] as Shard).access(a, b, c, value, replaces);
  }
}

class Shard {
  private size = 0;
  /** Ten doublings of this make just enough room for a million keys in all shards. */
  private capacity = 88;
  private words = new Int32Array(WIDTH * this.capacity);
  private values = new Float64Array(this.words.buffer);

  /** Returns the previous value, and stores `value` if there is one. */
  access(a: number, b: number, c: number, value: number | undefined, replaces: boolean): number | undefined {
    const { words, values } = this;
    const at = this.findSlot(a, b, c);
    const previous = words[at + 3] ? values[(at + 4) >> 1] : undefined;
    if (value === undefined || (previous !== undefined && !replaces)) return previous;
    words[at] = a;
    words[at + 1] = b;
    words[at + 2] = c;
    words[at + 3] = 1;
    values[(at + 4) >> 1] = value;
    if (previous === undefined && ++this.size > 0.75 * this.capacity) this.grow();
    return previous;
  }

  release(): void {
    free(this.words);
  }

  private findSlot(a: number, b: number, c: number): number {
    const { words } = this;
    // Scaling keeps the order of the slots, so `grow` writes its memory in sequence.
    let at = WIDTH * (((a >>> 0) * 2 ** -32 * this.capacity) | 0);
    while (words[at + 3] && (words[at] !== a || words[at + 1] !== b || words[at + 2] !== c))
      at = at + WIDTH < words.length ? at + WIDTH : 0;
    return at;
  }

  private grow(): void {
    const old = this.words;
    this.capacity *= 2;
    const words = new Int32Array(WIDTH * this.capacity);
    this.words = words;
    this.values = new Float64Array(words.buffer);
    for (let from = 0; from < old.length; from += WIDTH) {
      if (!old[from + 3]) continue;
      const to = this.findSlot(old[from] as number, old[from + 1] as number, old[from + 2] as number);
      for (let word = 0; word < WIDTH; word++) words[to + word] = old[from + word] as number;
    }
    free(old);
  }
}

const free = ({ buffer }: Int32Array<ArrayBuffer>): void => void buffer.transfer(0);

/** A positive number that tells two versions of a value apart. */
export function digestValue(value: string | Uint8Array): number {
  const digest = hash("sha256", value, "binary");
  let number = 1;
  for (let at = 0; at < 6; at++) number = 256 * number + digest.charCodeAt(at);
  return number;
}
