import { hash } from "node:crypto";
import type { ItemState } from "../../core/contract/changes";

/** Limits of one mark, for all its locations together. */
export const MAX_MARKED_ITEMS = 2_000_000;
export const MAX_KEPT_BYTES = 64 * 1024 * 1024;
/** Limit of one comparison. It is lower, because a change takes about ten times the memory of a marked item. */
export const MAX_CHANGES = 500_000;

/** What is left of the limits of a mark, or of one comparison. */
export class MarkBudget {
  constructor(
    public items = MAX_MARKED_ITEMS,
    public bytes = MAX_KEPT_BYTES,
  ) {}

  /** The state itself if its value fits, and otherwise the state with the value's hash. */
  keep(state: ItemState): ItemState {
    const { type, value, size, expiresAt } = state;
    if (!value || value.length <= HASH_BYTES) return state;
    if (value.length > this.bytes) return { type, digest: hashValue(value), size: size ?? value.length, expiresAt };
    this.bytes -= value.length;
    return state;
  }
}

const HASH_BYTES = 16;

export const hashValue = (value: Uint8Array): Uint8Array => hash("sha256", value, "buffer").subarray(0, HASH_BYTES);

/** An entry is a header, followed by the value or digest. These are the offsets of the header's fields. */
const TYPE = 0;
const CONTENT = 2;
const LENGTH = 3;
const SIZE = 7;
const EXPIRY = 15;
const SCHEMA = 23;
const HEADER_BYTES = 27;

const NO_CONTENT = 0;
const VALUE = 1;
const DIGEST = 2;

const FIRST_BLOCK_BYTES = 16 * 1024;
const MAX_BLOCK_BYTES = 1024 * 1024;

/** The items of one scan by their IDs. States are packed into blocks, since an object for each would take 300 bytes. */
export class Copy {
  private readonly indexes = new Map<string, number>();
  private readonly blocks: Buffer[] = [];
  /** for each item: its block × `MAX_BLOCK_BYTES` + its offset */
  private readonly positions: number[] = [];
  private readonly types: string[] = [];
  private readonly schemas: (string | undefined)[] = [];
  private used = 0;

  get size(): number {
    return this.positions.length;
  }

  indexOf(id: string): number | undefined {
    return this.indexes.get(id);
  }

  /** The IDs with their indexes, in the order of the scan. */
  entries(): Iterable<readonly [string, number]> {
    return this.indexes.entries();
  }

  /** Like `entries`, for the items of one type. */
  *entriesOfType(type: string): Iterable<readonly [string, number]> {
    const wanted = this.types.indexOf(type);
    if (wanted < 0) return;
    for (const entry of this.indexes) {
      const position = this.positions[entry[1]] as number;
      const block = this.blocks[Math.floor(position / MAX_BLOCK_BYTES)] as Buffer;
      if (block.readUInt16LE((position % MAX_BLOCK_BYTES) + TYPE) === wanted) yield entry;
    }
  }

  add(id: string, { type, value, digest, size, expiresAt, schema }: ItemState): void {
    const content = value ?? digest;
    const length = content?.length ?? 0;
    const block = this.reserve(HEADER_BYTES + length);
    const at = this.used;
    if (!this.types.includes(type)) this.types.push(type);
    block.writeUInt16LE(this.types.indexOf(type), at + TYPE);
    block[at + CONTENT] = value ? VALUE : digest ? DIGEST : NO_CONTENT;
    block.writeUInt32LE(length, at + LENGTH);
    block.writeDoubleLE(size ?? Number.NaN, at + SIZE);
    block.writeDoubleLE(expiresAt === null ? Number.POSITIVE_INFINITY : (expiresAt ?? Number.NaN), at + EXPIRY);
    // Items with the same schema follow each other.
    if (!this.schemas.length || this.schemas.at(-1) !== schema) this.schemas.push(schema);
    block.writeUInt32LE(this.schemas.length - 1, at + SCHEMA);
    if (content) block.set(content, at + HEADER_BYTES);
    this.used += HEADER_BYTES + length;
    this.indexes.set(id, this.positions.push((this.blocks.length - 1) * MAX_BLOCK_BYTES + at) - 1);
  }

  at(index: number): ItemState {
    const position = this.positions[index] as number;
    const block = this.blocks[Math.floor(position / MAX_BLOCK_BYTES)] as Buffer;
    const at = position % MAX_BLOCK_BYTES;
    const content = block.subarray(at + HEADER_BYTES, at + HEADER_BYTES + block.readUInt32LE(at + LENGTH));
    const [size, expiry] = [block.readDoubleLE(at + SIZE), block.readDoubleLE(at + EXPIRY)];
    const schema = this.schemas[block.readUInt32LE(at + SCHEMA)];
    return {
      ...(schema !== undefined && { schema }),
      type: this.types[block.readUInt16LE(at + TYPE)] as string,
      value: block[at + CONTENT] === VALUE ? content : undefined,
      digest: block[at + CONTENT] === DIGEST ? content : undefined,
      size: Number.isNaN(size) ? undefined : size,
      expiresAt: Number.isNaN(expiry) ? undefined : Number.isFinite(expiry) ? expiry : null,
    };
  }

  /** The last block, which has this many free bytes. An entry that is larger than a block gets one of its own. */
  private reserve(bytes: number): Buffer {
    const last = this.blocks.at(-1);
    if (last && this.used + bytes <= last.length) return last;
    const usual = Math.min(last ? last.length * 2 : FIRST_BLOCK_BYTES, MAX_BLOCK_BYTES);
    const block = Buffer.allocUnsafeSlow(Math.max(bytes, usual));
    this.blocks.push(block);
    this.used = 0;
    return block;
  }
}
