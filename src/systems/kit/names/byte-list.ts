/** Byte strings in one buffer. A `Buffer` for each of a million names would cost more than reading the names does. */
export class ByteList {
  /** start and end of each item, ascending */
  private readonly bounds: number[] = [];

  constructor(public bytes: Buffer) {}

  /** Copies the items; undefined becomes an empty one. */
  static of(items: readonly (Uint8Array | undefined)[]): ByteList {
    const list = new ByteList(Buffer.concat(items.filter((item) => item !== undefined)));
    let start = 0;
    for (const item of items) {
      const end = start + (item?.length ?? 0);
      list.push(start, end);
      start = end;
    }
    return list;
  }

  /** Encodes the texts as UTF-8, all in one call. */
  static ofTexts(texts: readonly string[]): ByteList {
    const joined = texts.join("");
    const list = new ByteList(Buffer.from(joined));
    const isAscii = list.bytes.length === joined.length;
    let start = 0;
    for (const text of texts) {
      const end = start + (isAscii ? text.length : Buffer.byteLength(text));
      list.push(start, end);
      start = end;
    }
    return list;
  }

  /** Copies the items of several lists into one. */
  static concat(lists: readonly ByteList[]): ByteList {
    const all = new ByteList(Buffer.concat(lists.map(({ bytes }) => bytes)));
    let offset = 0;
    for (const { bounds, bytes } of lists) {
      for (const bound of bounds) all.bounds.push(offset + bound);
      offset += bytes.length;
    }
    return all;
  }

  get length(): number {
    return this.bounds.length >> 1;
  }

  push(start: number, end: number): void {
    this.bounds.push(start, end);
  }

  start(index: number): number {
    return this.bounds[2 * index] ?? 0;
  }

  end(index: number): number {
    return this.bounds[2 * index + 1] ?? 0;
  }

  size(index: number): number {
    return this.end(index) - this.start(index);
  }

  /** An item as a view, which keeps the whole buffer alive. */
  at(index: number): Buffer {
    return this.bytes.subarray(this.start(index), this.end(index));
  }

  /** The items with these indexes, which must ascend. Nothing is copied. */
  select(indexes: readonly number[]): ByteList {
    const list = new ByteList(this.bytes);
    for (const index of indexes) list.push(this.start(index), this.end(index));
    return list;
  }

  toArray(): Buffer[] {
    return Array.from({ length: this.length }, (_, index) => this.at(index));
  }
}

/** Copies a range, and returns where it ends in `to`. For short ranges, a loop is faster than `set`. */
export function copyBytes(from: Uint8Array, start: number, end: number, to: Uint8Array, at: number): number {
  if (end - start > 64) to.set(from.subarray(start, end), at);
  else for (let i = start, j = at; i < end; i++, j++) to[j] = from[i] ?? 0;
  return at + end - start;
}
