import { toDataView, utf8 } from "../core/bytes";
import { exactInteger } from "../core/decoded";
import { Budget, type DecodeError, doesNotFit, endsEarly } from "./budget";
import { shortFloat } from "./short-float";

/** characters of a text that is read one by one */
const SHORT = 24;

/** Reads from front to back, never beyond the end. A failure names the byte. */
export class Reader {
  at = 0;
  private ownView: DataView | undefined;

  /** @param begin where `bytes` begin in the whole, which failures name */
  constructor(
    readonly bytes: Uint8Array,
    readonly budget = new Budget(),
    private readonly begin = 0,
  ) {}

  /** Many values have no number of a fixed length. */
  private get view(): DataView {
    this.ownView ??= toDataView(this.bytes);
    return this.ownView;
  }

  get left(): number {
    return this.bytes.length - this.at;
  }

  /** A view of the next bytes, not a copy. */
  take(length: number): Uint8Array {
    const start = this.advance(length);
    return this.bytes.subarray(start, start + length);
  }

  /** The next bytes as text; as they are where they are not UTF-8. */
  text(length: number): string | Uint8Array {
    const start = this.advance(length);
    if (length <= SHORT) {
      // Of a short word, this takes a tenth of what a call of the decoder does.
      let ascii = "";
      let at = start;
      for (; at < this.at; at++) {
        const byte = this.bytes[at] ?? 0x80;
        if (byte >= 0x80) break;
        ascii += String.fromCharCode(byte);
      }
      if (at === this.at) return ascii;
    }
    const bytes = this.bytes.subarray(start, this.at);
    return utf8(bytes) ?? bytes;
  }

  /** Reads the next bytes as a whole of their own. */
  inner(length: number): Reader {
    const begin = this.begin + this.at;
    return new Reader(this.take(length), this.budget, begin);
  }

  /** Fails where bytes are left over. */
  end(): void {
    if (this.left > 0) throw this.error();
  }

  uint8(): number {
    return this.bytes[this.advance(1)] ?? 0;
  }

  int8(): number {
    return (this.uint8() << 24) >> 24;
  }

  uint16(little = false): number {
    return this.view.getUint16(this.advance(2), little);
  }

  int16(little = false): number {
    return this.view.getInt16(this.advance(2), little);
  }

  uint32(little = false): number {
    return this.view.getUint32(this.advance(4), little);
  }

  int32(little = false): number {
    return this.view.getInt32(this.advance(4), little);
  }

  uint64(little = false): number | bigint {
    return exactInteger(this.view.getBigUint64(this.advance(8), little));
  }

  int64(little = false): number | bigint {
    return exactInteger(this.view.getBigInt64(this.advance(8), little));
  }

  float32(little = false): number {
    return shortFloat(this.view.getFloat32(this.advance(4), little));
  }

  float64(little = false): number {
    return this.view.getFloat64(this.advance(8), little);
  }

  /** An unsigned number of up to 64 bits in groups of seven, the lowest first. */
  varint(): number | bigint {
    let low = 0;
    for (let scale = 1, index = 0; index < 7; index++, scale *= 128) {
      const byte = this.uint8();
      low += (byte & 0x7f) * scale;
      if (byte < 0x80) return low;
    }
    let value = BigInt(low);
    for (let shift = 49n; shift < 70n; shift += 7n) {
      const byte = this.uint8();
      value |= BigInt(byte & 0x7f) << shift;
      if (byte < 0x80) return exactInteger(BigInt.asUintN(64, value));
    }
    throw this.error();
  }

  /** A signed number of up to 64 bits: 0, -1, 1, -2, … are written 0, 1, 2, 3, … */
  zigzag(): number | bigint {
    const value = this.varint();
    if (typeof value === "number") return value % 2 === 0 ? value / 2 : -(value + 1) / 2;
    return exactInteger((value >> 1n) ^ -(value & 1n));
  }

  /** A length or a count as a number; fails where no memory could hold so much. */
  size(value: number | bigint): number {
    if (typeof value !== "number" || value < 0) throw this.error();
    return value;
  }

  error(at = this.at): DecodeError {
    return doesNotFit(this.begin + at);
  }

  private advance(length: number): number {
    if (!(length >= 0)) throw this.error();
    if (length > this.left) throw endsEarly(this.begin + this.bytes.length);
    const start = this.at;
    this.at += length;
    return start;
  }
}
