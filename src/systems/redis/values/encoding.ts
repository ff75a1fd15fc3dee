// A collection is kept as the server sends it: an array in RESP. Most responses can then be kept without parsing them.
// A second array may follow: the fields of a hash that expire, or the length and the first ID of a long stream.
import { ByteList, copyBytes } from "../../kit/names/byte-list";
import { type Reply, unexpected } from "../client/replies";

const [RETURN, DOLLAR, STAR, MINUS, ZERO] = [0x0d, 0x24, 0x2a, 0x2d, 0x30];

/** Reads encoded replies, one after another. */
export class ReplyReader {
  private readonly bytes: Buffer;
  /** see `convertUpTo` */
  private text = "";
  private textStart = 0;

  constructor(
    bytes: Uint8Array,
    public at = 0,
  ) {
    this.bytes = Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** The next reply; an empty array after the last one. */
  read(): Reply {
    if (this.at >= this.bytes.length) return [];
    const isArray = this.bytes[this.at] === STAR;
    const length = this.readLength();
    if (length < 0) return null;
    if (isArray) return Array.from({ length }, () => this.read());
    this.at += length + 2;
    return this.bytes.subarray(this.at - length - 2, this.at - 2);
  }

  /** The length of the array that begins here; 0 for a null. */
  readArrayLength(): number {
    if (this.bytes[this.at] !== STAR && this.bytes[this.at + 1] !== MINUS) throw unexpected("an array");
    return Math.max(0, this.readLength());
  }

  /** Converts the next bytes at once, so that `readLatin1` only has to slice them. */
  convertUpTo(end: number): void {
    this.text = this.bytes.toString("latin1", this.at, end);
    this.textStart = this.at;
  }

  /** The next string with one character for each byte; undefined for a null. */
  readLatin1(): string | undefined {
    const start = this.passString();
    if (start < 0) return undefined;
    const { text, textStart, at } = this;
    if (at - textStart > text.length) return this.bytes.toString("latin1", start, at - 2);
    return text.slice(start - textStart, at - 2 - textStart);
  }

  /** Adds the strings of the next array to a list over the same bytes. */
  listStrings(list = new ByteList(this.bytes)): ByteList {
    for (let left = this.readArrayLength(); left > 0; left--) {
      const start = this.passString();
      if (start < 0) throw unexpected("a string");
      list.push(start, this.at - 2);
    }
    return list;
  }

  /** Whether all further strings pass a test, also those in nested arrays. */
  everyString(test: (bytes: Uint8Array, start: number, end: number) => boolean): boolean {
    const { bytes } = this;
    while (this.at < bytes.length) {
      if (bytes[this.at] === STAR) this.readLength();
      else {
        const start = this.passString();
        if (start >= 0 && !test(bytes, start, this.at - 2)) return false;
      }
    }
    return true;
  }

  /** Passes this many replies, and returns where the next one begins. */
  skip(replies: number): number {
    for (let left = replies; left > 0; left--) {
      if (this.bytes[this.at] === STAR) left += this.readArrayLength();
      else this.passString();
    }
    return this.at;
  }

  /** Returns where the content of the string begins; -1 for a null. */
  private passString(): number {
    if (this.bytes[this.at] !== DOLLAR) throw unexpected("a string");
    const length = this.readLength();
    if (length < 0) return -1;
    this.at += length + 2;
    return this.at - length - 2;
  }

  /** Reads the line that begins an array or a string; -1 for a null. */
  readLength(): number {
    const { bytes } = this;
    const isNull = bytes[this.at + 1] === MINUS;
    let length = 0;
    let at = this.at + 1;
    for (; bytes[at] !== RETURN; at++) {
      if (at >= bytes.length) throw unexpected("an array");
      length = length * 10 + (bytes[at] as number) - ZERO;
    }
    this.at = at + 2;
    return isNull ? -1 : length;
  }
}

/**
 * Sorts an encoded array of strings, so that its order does not depend on the server's encoding.
 * @param width number of strings in an entry, of which the first is its name
 */
export function sortEntries(bytes: Buffer, start: number, width: number): Buffer {
  const reader = new ReplyReader(bytes, start);
  const count = Math.floor(reader.readLength() / width);
  /** for each entry: its start, and the start and end of its name; then the end of the last entry */
  const bounds: number[] = [];
  const order: number[] = [];
  for (let entry = 0; entry < count; entry++) {
    order.push(bounds.length);
    bounds.push(reader.at);
    for (let part = 0; part < width; part++) {
      const length = reader.readLength();
      if (part === 0) bounds.push(reader.at, reader.at + length);
      reader.at += length + 2;
    }
  }
  bounds.push(reader.at);
  const bound = (index: number) => bounds[index] as number;
  const compare = (one: number, other: number): number => {
    const [length, otherLength] = [bound(one + 2) - bound(one + 1), bound(other + 2) - bound(other + 1)];
    for (let at = 0; at < length && at < otherLength; at++) {
      const difference = (bytes[bound(one + 1) + at] as number) - (bytes[bound(other + 1) + at] as number);
      if (difference) return difference;
    }
    return length - otherLength;
  };
  if (order.every((entry) => entry === 0 || compare(entry - 3, entry) < 0)) return bytes.subarray(start, reader.at);
  const sorted = Buffer.allocUnsafe(reader.at - start);
  let at = copyBytes(bytes, start, bound(0), sorted, 0);
  for (const entry of order.sort(compare)) at = copyBytes(bytes, bound(entry), bound(entry + 3), sorted, at);
  return sorted;
}
