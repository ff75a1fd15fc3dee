import { isUtf8 } from "node:buffer";
import type { Encoding, SchemaElement } from "hyparquet";
import { toDataView } from "../../../core/bytes";
import type { Decoded } from "../../../core/values/decoded";
import { endsEarly } from "../../budget";
import type { Numbers, TextRanges, Values } from "../../column-scan";
import { Output } from "../../compression/output";
import { Reader } from "../../reader";
import { type Arrays, NEW_ARRAYS } from "../../scratch";
import { fixedWidth, type NextValue, plainReader, type Stored, valueReader } from "./encodings";
import { interpretField } from "./meaning";
import { compileNumbers } from "./numbers";
import type { Field } from "./schema";

const MAX_CACHED_BYTES = 128 * 1024;
const TEXT_TYPES: ReadonlySet<string> = new Set(["string", "enum", "json"]);

/** The values of a page or a dictionary in the PLAIN encoding. Nothing is converted until it is requested. */
export class PageValues implements Values {
  readonly numbers?: () => Numbers;
  private readonly bytes: Buffer;
  private readonly width: number;
  /** of values that start with their length: where each one ends */
  private readonly ends: Int32Array | undefined;
  private readonly reader: Reader;
  private readonly next: NextValue;
  private readonly meaning: (stored: Stored) => Decoded;
  private readonly isText: boolean;
  /** the decoded values of a small page, which usually is a dictionary */
  private readonly strings: (string | undefined)[] | undefined;
  private longest: number | undefined;
  private ranges: TextRanges | undefined;

  constructor(
    bytes: Uint8Array,
    readonly count: number,
    private readonly field: Field,
    readonly arrays = NEW_ARRAYS,
  ) {
    const { element } = field;
    const { type, of } = interpretField(field);
    this.bytes = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    this.width = element.type === "BOOLEAN" ? 1 / 8 : (fixedWidth(element) ?? 0);
    if (count * (this.width || 4) > bytes.length) throw endsEarly(bytes.length);
    this.ends = this.width === 0 ? findEnds(toDataView(bytes), arrays.int32(count)) : undefined;
    this.reader = new Reader(new Uint8Array(bytes.buffer, bytes.byteOffset, bytes.length));
    this.next = plainReader(this.reader, element);
    this.meaning = of;
    this.isText = this.width === 0 && TEXT_TYPES.has(type);
    this.strings = this.isText && bytes.length <= MAX_CACHED_BYTES ? new Array(count) : undefined;
    const compute = compileNumbers(field, type);
    let numbers: Numbers | undefined;
    if (compute)
      this.numbers = () => {
        numbers ??= compute(toDataView(bytes), arrays.float64(count), this.ends);
        return numbers;
      };
  }

  /** bytes in memory, with what is computed later */
  get kept(): number {
    return this.bytes.length + 8 * this.count;
  }

  /** the bytes of the longest value */
  get maxLength(): number {
    this.longest ??= this.ends?.reduce((max, end, slot, ends) => Math.max(max, end - (ends[slot - 1] ?? 0)), 0);
    return this.longest ?? this.width;
  }

  get text(): TextRanges | undefined {
    if (this.isText && this.ends) this.ranges ??= findText(this.bytes, this.ends, this.arrays);
    return this.ranges;
  }

  value(slot: number): Decoded {
    const { ends, bytes, strings } = this;
    if (this.isText && ends) {
      const known = strings?.[slot];
      if (known !== undefined) return known;
      const string = bytes.toString(undefined, slot === 0 ? 4 : (ends[slot - 1] as number) + 4, ends[slot]);
      // Invalid bytes become this character.
      const isValid = !string.includes("\ufffd");
      if (isValid && strings) strings[slot] = string;
      if (isValid) return string;
    }
    if (this.field.element.type === "BOOLEAN") return (((bytes[slot >> 3] as number) >> (slot & 7)) & 1) === 1;
    this.reader.at = ends ? (slot === 0 ? 0 : (ends[slot - 1] as number)) : slot * this.width;
    return this.meaning(this.next());
  }
}

function findEnds(view: DataView, ends: Int32Array): Int32Array {
  const count = ends.length;
  const size = view.byteLength;
  for (let slot = 0, at = 0; slot < count; slot++) {
    const length = at + 4 <= size ? view.getInt32(at, true) : -1;
    if (length < 0 || length > size - at - 4) throw endsEarly(size);
    at += 4 + length;
    ends[slot] = at;
  }
  return ends;
}

function findText(bytes: Buffer, ends: Int32Array, arrays: Arrays): TextRanges {
  const starts = arrays.int32(ends.length);
  let lengths = 0;
  for (let slot = 0, at = 0; slot < ends.length; slot++) {
    starts[slot] = at + 4;
    lengths |= (ends[slot] as number) - at - 4;
    at = ends[slot] as number;
  }
  // One check covers all values if the lengths between them are ASCII.
  const whole = lengths & 0x80808080 ? new Uint8Array(bytes) : bytes;
  if (whole !== bytes) for (const start of starts) whole.fill(0, start - 4, start);
  if (isUtf8(whole)) return { bytes, starts, ends };
  const irregular = Uint8Array.from(starts, (start, slot) => +!isUtf8(bytes.subarray(start, ends[slot])));
  return { bytes, starts, ends, irregular };
}

/** The values of a page in any encoding without a dictionary, as PLAIN stores them. */
export function toPlain(
  reader: Reader,
  encoding: Encoding | undefined,
  element: SchemaElement,
  count: number,
): Uint8Array {
  if (encoding === "PLAIN" || count === 0) return reader.bytes;
  const next = valueReader(reader, encoding, element, false);
  const width = fixedWidth(element);
  const output = new Output(reader.budget, count * (width ?? 4));
  for (let left = count; left > 0; left--) {
    const stored = next();
    output.reserve(width ?? 4);
    const { view, length: at } = output;
    if (stored instanceof Uint8Array) {
      if (width === undefined) view.setUint32(at, stored.length, true);
      else if (stored.length !== width) throw reader.error();
      output.length += width === undefined ? 4 : 0;
      output.copy(stored, 0, stored.length);
      continue;
    }
    if (element.type === "INT64") view.setBigInt64(at, BigInt(stored), true);
    else if (element.type === "INT32") view.setInt32(at, Number(stored), true);
    else if (element.type === "FLOAT") view.setFloat32(at, Number(stored), true);
    else if (element.type === "DOUBLE") view.setFloat64(at, Number(stored), true);
    else throw reader.error();
    output.length += width ?? 0;
  }
  return output.take();
}
