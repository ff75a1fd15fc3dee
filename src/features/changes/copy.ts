import { hash } from "node:crypto";
import type { Address } from "../../core/address";
import type { ItemState } from "../../core/contract/changes";
import { type ByteCursor, measurePart } from "./packed/packed-list";
import { ABSENT, beginKey, PackedTable } from "./packed/packed-table";

/** Limits of one mark, for all its places together. */
export const MAX_MARKED_ITEMS = 2_000_000;
export const MAX_KEPT_BYTES = 64 * 1024 * 1024;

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

/** The detour through text saves allocating a buffer outside of the pool, which costs more than the hash. */
export const hashValue = (value: Uint8Array): Uint8Array =>
  Buffer.from(hash("sha256", value, "binary").slice(0, HASH_BYTES), "binary");

/** An entry has these flags, the index of its type, and then the members that the flags announce, in this order. */
const HAS = {
  smallSize: 1,
  size: 2,
  expiry: 4,
  noExpiry: 8,
  schema: 16,
  value: 32,
  digest: 64,
  sequence: 128,
} as const;
const MAX_HEADER_BYTES = 48;
const SLASH = 0x2f;

/** The items of one scan by their paths, in its order. They are packed, since objects would take 400 bytes for each. */
export class Copy {
  private readonly table = new PackedTable();
  private readonly types: string[] = [];
  private readonly schemas: string[] = [];

  get size(): number {
    return this.table.size;
  }

  /** `ABSENT` if there is no such item. */
  indexOf(path: Address["path"]): number {
    return this.table.find(toKey(path));
  }

  /** Adds an item, with its value if that fits the budget. Returns its index, or `ABSENT` if it was there already. */
  add(path: Address["path"], state: ItemState, budget: MarkBudget): number {
    const { table, types, schemas } = this;
    const key = toKey(path);
    if (table.find(key) !== ABSENT) return ABSENT;
    const { type, value, digest, size, expiresAt, schema } = budget.keep(state);
    const content = value ?? digest ?? null;
    const sequence = content ? undefined : state.sequence;
    const flags =
      (size === undefined ? 0 : (size & 0x7fffffff) === size ? HAS.smallSize : HAS.size) |
      (expiresAt === undefined ? 0 : expiresAt === null ? HAS.noExpiry : HAS.expiry) |
      (schema === undefined ? 0 : HAS.schema) |
      (sequence === undefined ? 0 : HAS.sequence) |
      (value ? HAS.value : digest ? HAS.digest : 0);
    const entry = table.begin(key, MAX_HEADER_BYTES + measurePart(content));
    entry.writeCount(flags);
    entry.writeCount(types.includes(type) ? types.indexOf(type) : types.push(type) - 1);
    if (flags & HAS.smallSize) entry.writeCount(size as number);
    if (flags & HAS.size) entry.writeDouble(size as number);
    if (flags & HAS.expiry) entry.writeDouble(expiresAt as number);
    if (sequence !== undefined) entry.writeDouble(Number(sequence));
    // Items with the same schema follow each other.
    if (schema !== undefined) entry.writeCount((schemas.at(-1) === schema ? schemas.length : schemas.push(schema)) - 1);
    entry.writePart(content);
    return table.commit(entry);
  }

  /** The segments of an item's path, joined by slashes, which they never contain. */
  readId(index: number): string {
    return this.table.readKeyText(index);
  }

  readPath(index: number): Address["path"] {
    const id = this.readId(index);
    const slash = id.indexOf("/");
    // For the usual database and key, this is several times faster than `split`.
    return slash >= 0 && !id.includes("/", slash + 1) ? [id.slice(0, slash), id.slice(slash + 1)] : id.split("/");
  }

  hasType(type: string): boolean {
    return this.types.includes(type);
  }

  readType(index: number): string {
    const entry = this.table.seekValue(index);
    entry.readCount();
    return this.types[entry.readCount()] as string;
  }

  readState(index: number): ItemState {
    const entry = this.table.seekValue(index);
    const flags = entry.readCount();
    const type = this.types[entry.readCount()] as string;
    const size = flags & HAS.smallSize ? entry.readCount() : flags & HAS.size ? entry.readDouble() : undefined;
    const expiresAt = flags & HAS.expiry ? entry.readDouble() : flags & HAS.noExpiry ? null : undefined;
    const sequence = flags & HAS.sequence ? BigInt(entry.readDouble()) : undefined;
    const schema = flags & HAS.schema ? this.schemas[entry.readCount()] : undefined;
    const content = entry.readPart() ?? undefined;
    const value = flags & HAS.value ? content : undefined;
    return {
      type,
      value,
      digest: value ? undefined : content,
      size,
      expiresAt,
      schema,
      ...(sequence !== undefined && { sequence }),
    };
  }
}

/** The ID of a path as UTF-8. */
function toKey(path: Address["path"]): ByteCursor {
  let length = path.length;
  for (const segment of path) length += segment.length;
  const key = beginKey(3 * length);
  const { bytes } = key;
  let [end, allBits] = [0, 0];
  for (const segment of path) {
    for (let at = 0; at < segment.length; at++) {
      const code = segment.charCodeAt(at);
      allBits |= code;
      bytes[end++] = code;
    }
    bytes[end++] = SLASH;
  }
  key.at = allBits < 0x80 ? Math.max(0, end - 1) : bytes.write(path.join("/"));
  return key;
}
