import { hash } from "node:crypto";

/** A slot has both halves of a key's digest, and the value. */
const SLOT = 3;
/** Each grows by itself, so that the old and the new slots of the whole map are never in memory together. */
const SHARDS = 16;

/** Numbers by 96-bit digests of their keys. A million keys of any length take about 35 MB outside the heap. */
export class DigestMap {
  size = 0;
  private readonly shards = Array.from({ length: SHARDS }, () => new Shard());

  get(key: string | Uint8Array): number | undefined {
    const digest = hash("sha256", key, "binary");
    return this.findShard(digest).get(toNumber(digest, 0), toNumber(digest, 6));
  }

  /** Returns the previous value. */
  set(key: string | Uint8Array, value: number): number | undefined {
    const digest = hash("sha256", key, "binary");
    const previous = this.findShard(digest).put(toNumber(digest, 0), toNumber(digest, 6), value);
    if (previous === undefined) this.size++;
    return previous;
  }

  private findShard(digest: string): Shard {
    return this.shards[digest.charCodeAt(12) % SHARDS] as Shard;
  }
}

class Shard {
  private size = 0;
  private slots = new Float64Array(SLOT * 64);

  get(high: number, low: number): number | undefined {
    const at = this.findSlot(high, low);
    return this.slots[at] ? this.slots[at + 2] : undefined;
  }

  put(high: number, low: number, value: number): number | undefined {
    if (1.25 * SLOT * this.size > this.slots.length) this.grow();
    const { slots } = this;
    const at = this.findSlot(high, low);
    const previous = slots[at] ? slots[at + 2] : undefined;
    slots[at] = high;
    slots[at + 1] = low;
    slots[at + 2] = value;
    if (previous === undefined) this.size++;
    return previous;
  }

  private findSlot(high: number, low: number): number {
    const { slots } = this;
    let at = SLOT * ((low >>> 0) % (slots.length / SLOT));
    while (slots[at] && (slots[at] !== high || slots[at + 1] !== low)) at = (at + SLOT) % slots.length;
    return at;
  }

  private grow(): void {
    const old = this.slots;
    this.slots = new Float64Array(SLOT * Math.ceil((1.5 * old.length) / SLOT));
    this.size = 0;
    for (let at = 0; at < old.length; at += SLOT)
      if (old[at]) this.put(old[at] as number, old[at + 1] as number, old[at + 2] as number);
  }
}

/** A positive number that tells two versions of a value apart. */
export const digestValue = (value: string | Uint8Array): number => toNumber(hash("sha256", value, "binary"), 0);

/** Never 0, which marks an empty slot. */
function toNumber(digest: string, from: number): number {
  let number = 1;
  for (let at = from; at < from + 6; at++) number = 256 * number + digest.charCodeAt(at);
  return number;
}
