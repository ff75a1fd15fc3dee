import { toDataView } from "../../core/bytes";

const PRIME_1 = 0x9e3779b1 | 0;
const PRIME_2 = 0x85ebca77 | 0;
const PRIME_3 = 0xc2b2ae3d | 0;
const PRIME_4 = 0x27d4eb2f;
const PRIME_5 = 0x165667b1;
const STRIPE_BYTES = 16;
const EMPTY = new Uint8Array();

const rotate = (value: number, bits: number): number => (value << bits) | (value >>> (32 - bits));
const round = (lane: number, word: number): number =>
  Math.imul(rotate((lane + Math.imul(word, PRIME_2)) | 0, 13), PRIME_1);

/** XXH32, the checksum of LZ4, over bytes that arrive in parts. */
export class XxHash32 {
  private lanes: readonly [number, number, number, number];
  /** the bytes after the last complete stripe */
  private tail: Uint8Array = EMPTY;
  private length = 0;

  constructor(private readonly seed = 0) {
    this.lanes = [(seed + PRIME_1 + PRIME_2) | 0, (seed + PRIME_2) | 0, seed | 0, (seed - PRIME_1) | 0];
  }

  /** Keeps a view of the last bytes, which must not change before the next call. */
  update(part: Uint8Array): this {
    this.length += part.length;
    const bytes = this.tail.length > 0 ? Buffer.concat([this.tail, part]) : part;
    this.tail = bytes;
    if (bytes.length < STRIPE_BYTES) return this;
    const view = toDataView(bytes);
    const end = bytes.length - (bytes.length % STRIPE_BYTES);
    let [a, b, c, d] = this.lanes;
    for (let at = 0; at < end; at += STRIPE_BYTES) {
      a = round(a, view.getInt32(at, true));
      b = round(b, view.getInt32(at + 4, true));
      c = round(c, view.getInt32(at + 8, true));
      d = round(d, view.getInt32(at + 12, true));
    }
    this.lanes = [a, b, c, d];
    this.tail = bytes.subarray(end);
    return this;
  }

  digest(): number {
    const { tail, length, seed } = this;
    const [a, b, c, d] = this.lanes;
    const merged = length < STRIPE_BYTES ? seed + PRIME_5 : rotate(a, 1) + rotate(b, 7) + rotate(c, 12) + rotate(d, 18);
    let hash = (merged + length) | 0;
    let at = 0;
    for (; at + 4 <= tail.length; at += 4)
      hash = Math.imul(rotate(hash + Math.imul(toDataView(tail).getInt32(at, true), PRIME_3), 17), PRIME_4);
    for (; at < tail.length; at++) hash = Math.imul(rotate(hash + Math.imul(tail[at] ?? 0, PRIME_5), 11), PRIME_1);
    hash = Math.imul(hash ^ (hash >>> 15), PRIME_2);
    hash = Math.imul(hash ^ (hash >>> 13), PRIME_3);
    return (hash ^ (hash >>> 16)) >>> 0;
  }
}

export const xxHash32 = (bytes: Uint8Array, seed = 0): number => new XxHash32(seed).update(bytes).digest();
