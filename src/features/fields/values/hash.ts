// Hashes of 64 bits for the values of a field. Their seeds are fixed, so that the same data gives the same estimates.

const bits = new Float64Array(1);
const halves = new Int32Array(bits.buffer);

const [HIGH_PRIME, LOW_PRIME] = [0x01000193, 0x5bd1e995];

/** The final mixing of MurmurHash3. */
function finish(state: number): number {
  let hash = Math.imul(state ^ (state >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/** Has the hash of the last value in `high` and `low`. A `salt` tells equal contents of different types apart. */
export class ValueHash {
  high = 0;
  low = 0;

  ofNumber(value: number, salt: number): void {
    // Adding 0 turns -0 into 0.
    bits[0] = value + 0;
    this.set((halves[0] as number) ^ Math.imul(salt, 0x9e3779b1), halves[1] as number);
  }

  /** Returns the OR of all bytes. ASCII has the same hash here as in `ofText`. */
  ofBytes(bytes: Uint8Array, start: number, end: number, salt: number): number {
    let high = salt;
    let low = end - start;
    let all = 0;
    for (let at = start; at < end; at++) {
      const byte = bytes[at] as number;
      all |= byte;
      high = Math.imul(high ^ byte, HIGH_PRIME);
      low = Math.imul((low ^ (low >>> 15)) + byte, LOW_PRIME);
    }
    this.set(high, low);
    return all;
  }

  ofText(value: string, salt: number): void {
    let high = salt;
    let low = value.length;
    for (let at = 0; at < value.length; at++) {
      const unit = value.charCodeAt(at);
      high = Math.imul(high ^ unit, HIGH_PRIME);
      low = Math.imul((low ^ (low >>> 15)) + unit, LOW_PRIME);
    }
    this.set(high, low);
  }

  /** Different pairs give different results. */
  private set(first: number, second: number): void {
    this.high = finish(first ^ finish(second + 0x2c1b3c6d));
    this.low = finish(second ^ this.high);
  }
}
