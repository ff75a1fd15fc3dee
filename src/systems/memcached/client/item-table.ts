import type { DumpedItem } from "./dumped-items";

/** numbers of one item: the hash of its name in two parts, expiry, last use and memory */
const WIDTH = 5;
const FIRST = 1024;
/**
 * items that are kept; they take 20 to 60 bytes each
 * @limit Servers | Memcached items whose metadata is kept | {count}
 */
const MAX_ITEMS = 4_000_000;
const NEVER = 0xffff_ffff;
const SECONDS = 1_000;

/** What is known of an item without using it. Fields are absent where the server does not tell. */
export interface Item {
  /** milliseconds; -1: never expires */
  readonly ttl?: number;
  /** milliseconds since the last use */
  readonly idle?: number;
  /** size in memory in bytes, including the name and the server's overhead */
  readonly memory?: number;
  /** changes with every change of the value */
  readonly cas?: bigint;
  /** what clients note about the value, known once it has been read */
  readonly flags?: number;
  /** bytes of the value, if it has been read */
  readonly length?: number;
}

/** What the last list told about each item, for servers that tell it in no other way (before 1.6). */
export class ItemTable {
  private table = new Uint32Array(FIRST * WIDTH);
  private size = 0;

  /** @param now the time of the server, in milliseconds since 1970 */
  constructor(private readonly now: () => number) {}

  /** Returns false if the item was known already. */
  add({ name, expires, used, memory = 0 }: DumpedItem): boolean {
    if (this.size * WIDTH * 2 > this.table.length) this.grow();
    const hash = hashName(name);
    const at = this.slot(hash);
    const isNew = !this.table[at];
    if (this.size >= MAX_ITEMS) return isNew;
    if (isNew) this.size++;
    this.table.set([...hash, expires < 0 ? NEVER : expires, used, memory], at);
    return isNew;
  }

  /** undefined if it was not listed */
  get(name: Uint8Array): Item | undefined {
    const at = this.slot(hashName(name));
    const [first, , expires = 0, used = 0, memory = 0] = this.table.subarray(at, at + WIDTH);
    if (!first) return undefined;
    const now = this.now();
    return {
      ttl: expires === NEVER ? -1 : Math.max(0, expires * SECONDS - now),
      idle: Math.max(0, now - used * SECONDS),
      ...(memory ? { memory } : {}),
    };
  }

  clear(): void {
    this.table = new Uint32Array(FIRST * WIDTH);
    this.size = 0;
  }

  /** Where the item is, or where it belongs. */
  private slot([first, second]: Hash): number {
    const { table } = this;
    const slots = table.length / WIDTH;
    let slot = second % slots;
    while (table[slot * WIDTH] && (table[slot * WIDTH] !== first || table[slot * WIDTH + 1] !== second))
      slot = (slot + 1) % slots;
    return slot * WIDTH;
  }

  private grow(): void {
    const before = this.table;
    this.table = new Uint32Array(before.length * 2);
    for (let at = 0; at < before.length; at += WIDTH) {
      const [first = 0, second = 0] = before.subarray(at, at + 2);
      if (first) this.table.set(before.subarray(at, at + WIDTH), this.slot([first, second]));
    }
  }
}

type Hash = readonly [first: number, second: number];

/** 64 bits, so that two names have the same hash practically never. The first part is never 0. */
function hashName(name: Uint8Array): Hash {
  let [first, second] = [0x811c_9dc5, 0x9747_b28c];
  for (const byte of name) {
    first = Math.imul(first ^ byte, 0x0100_0193);
    second = Math.imul(second ^ byte, 0x85eb_ca6b) ^ (second >>> 15);
  }
  return [first >>> 0 || 1, second >>> 0];
}
