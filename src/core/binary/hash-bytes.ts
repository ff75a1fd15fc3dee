/** A hash for tables. It mixes in four bytes at a time, and ends with the final mixing of MurmurHash3. */
export function hashBytes(seed: number, view: DataView, start: number, end: number): number {
  let hash = seed;
  let at = start;
  for (; at + 4 <= end; at += 4) {
    hash = Math.imul(hash, 0x9e3779b1);
    hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b) ^ view.getInt32(at, true);
  }
  for (; at < end; at++) hash = Math.imul(hash ^ (hash >>> 15), 0x01000193) ^ view.getUint8(at);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35);
  return hash ^ (hash >>> 16);
}

/** One step of a hash. It spreads 32 bits, and gives different results for different inputs. */
export function mix(bits: number): number {
  const product = Math.imul(bits ^ (bits >>> 16), 0x2c1b3c6d);
  return product ^ (product >>> 15);
}
