// Finds where the values of records start, without decoding them. It accepts no record that the decoder would reject.

import { isUtf8 } from "node:buffer";
import { type AvroLayout, getLayout, type ReadAvro } from "../../schemas/avro-layout";

/** Named types can multiply the size and depth of a schema. */
const [MAX_STEPS, MAX_DEPTH] = [50_000, 100];
/** The values in the lists and maps of a record, well within the decoder's budget. */
export const MAX_ITEMS = 400_000;
/** A much longer decimal is shown as bytes. */
const MAX_DECIMAL_BYTES = 64;
const MAX_SIZE = 2 ** 27;
const MAX_VARINT_BYTES = 10;

const FIXED = 0;
const VARINT = 1;
const SIZED = 2;
const STRING = 3;
const BOOLEAN = 4;
const ENUM = 5;
const UNION = 6;
const RECORD = 7;
const ARRAY = 8;
const MAP = 9;

/** A position that is none: that of an invalid value, or of one that its record lacks. */
export const NOWHERE = -1;

/** One place in a schema. A named type has a step for each use. */
export interface Step {
  readonly read: ReadAvro;
  readonly code: number;
  /** the bytes of a fixed value, the most of a sized one, or the symbols of an enum */
  readonly size: number;
  /** the fields, the branches, or the item */
  readonly inner: readonly Step[];
  /** the number of steps in it, with itself */
  readonly weight: number;
  /** If set, it gets the offset of the value in each row, or in each item during `walkLists`. */
  starts: Int32Array | undefined;
}

/** Undefined if only the decoder can read these types. */
export function compileSteps(types: readonly ReadAvro[]): readonly Step[] | undefined {
  let total = 0;
  const compile = (reads: readonly ReadAvro[], depth: number): Step[] | undefined => {
    const steps: Step[] = [];
    for (const read of reads) {
      const layout = getLayout(read);
      const before = total++;
      if (!layout || total > MAX_STEPS || depth > MAX_DEPTH) return undefined;
      const max = layout.meaning?.kind === "decimal" ? MAX_DECIMAL_BYTES : MAX_SIZE;
      const { code, size = max, parts = [] } = describeStep(layout);
      const inner = compile(parts, depth + 1);
      if (!inner || !Number.isInteger(size) || size < 0 || size > max) return undefined;
      steps.push({ read, code, size: size | 0, inner, weight: total - before, starts: undefined });
    }
    return steps;
  };
  return compile(types, 0);
}

function describeStep(layout: AvroLayout): { code: number; size?: number; parts?: readonly ReadAvro[] } {
  switch (layout.kind) {
    case "fixed":
      return { code: FIXED, size: layout.size };
    case "varint":
      return { code: VARINT };
    case "sized":
      return { code: layout.meaning?.kind === "string" ? STRING : SIZED };
    case "boolean":
      return { code: BOOLEAN };
    case "enum":
      return { code: ENUM, size: layout.symbols.length };
    case "union":
      return { code: UNION, parts: layout.branches };
    case "record":
      return { code: RECORD, parts: layout.fields.map(({ read }) => read) };
    default:
      return { code: layout.kind === "array" ? ARRAY : MAP, parts: [layout.item] };
  }
}

export function isUtf8Range(bytes: Uint8Array, start: number, end: number): boolean {
  // Short text is mostly ASCII, which a loop tells faster than a call.
  let bits = end - start > 128 ? 0x80 : 0;
  if (bits === 0) for (let at = start; at < end; at++) bits |= bytes[at] as number;
  return bits < 0x80 || isUtf8(bytes.subarray(start, end));
}

/** What `readCount` gives for a number of more than four bytes. */
const TOO_LARGE = 2 ** 28;

export class Walker {
  /** about the values in the lists and maps of the last record */
  items = 0;
  /** whether the last record has a string that is not UTF-8, if strings are checked */
  hasInvalidText = false;
  private row = 0;
  /** the list whose items count as rows */
  private list: Step | undefined;
  private end = 0;
  /** the offset after the last count */
  private next = 0;

  constructor(
    private readonly bytes: Buffer,
    private readonly checksText: boolean,
  ) {}

  /** The offset after a record, or `NOWHERE`. @param end of its block */
  walkRecord(fields: readonly Step[], at: number, end: number, row: number): number {
    this.row = row;
    this.end = end;
    this.items = 0;
    this.hasInvalidText = false;
    return this.walk(fields, at);
  }

  /**
   * Walks the lists of valid records again, so that the steps inside get their `starts` by item.
   * Returns for each list the number of items before it, and then that of all.
   */
  walkLists(list: Step, starts: Int32Array, offsets: Int32Array): Int32Array {
    this.list = list;
    this.row = 0;
    this.end = this.bytes.length;
    for (let at = 0; at < starts.length; at++) {
      this.items = 0;
      this.walkItems(list, starts[at] as number);
      offsets[at + 1] = this.row;
    }
    return offsets;
  }

  private walk(steps: readonly Step[], from: number): number {
    const { bytes, row, end } = this;
    let at = from;
    for (let index = 0; index < steps.length; index++) {
      let step = steps[index] as Step;
      if (step.starts !== undefined) step.starts[row] = at;
      while (step.code === UNION) {
        const branch = step.inner[this.readCount(at)];
        if (branch === undefined) return NOWHERE;
        step = branch;
        at = this.next;
        if (step.starts !== undefined) step.starts[row] = at;
      }
      switch (step.code) {
        case VARINT: {
          const limit = at + MAX_VARINT_BYTES;
          while ((bytes[at] as number) >= 0x80) at++;
          if (++at > limit) return NOWHERE;
          break;
        }
        case STRING:
        case SIZED:
          at = this.skipSized(at, step.size, step.code === STRING);
          break;
        case FIXED:
          at += step.size;
          break;
        case BOOLEAN:
          if ((bytes[at++] as number) > 1) return NOWHERE;
          break;
        case ENUM:
          at = this.readCount(at) >>> 0 < step.size ? this.next : NOWHERE;
          break;
        case RECORD:
          at = this.walk(step.inner, at);
          break;
        default:
          at = this.walkItems(step, at);
      }
      if (at < 0 || at > end) return NOWHERE;
    }
    return at;
  }

  private skipSized(at: number, max: number, isText: boolean): number {
    const length = this.readCount(at);
    const end = this.next + length;
    if (length < 0 || length > max || end > this.end) return NOWHERE;
    if (this.checksText && isText && !isUtf8Range(this.bytes, this.next, end)) this.hasInvalidText = true;
    return end;
  }

  private walkItems(step: Step, from: number): number {
    const { code, inner, weight } = step;
    for (let at = from; at >= 0 && at < this.end;) {
      const count = this.readCount(at);
      // A negative count is followed by the size of the items.
      if (count < 0 && this.readCount(this.next) === TOO_LARGE) break;
      at = this.next;
      if (count === 0) return at;
      this.items += Math.abs(count) * weight;
      if (this.items > MAX_ITEMS) break;
      for (let left = Math.abs(count); left > 0 && at >= 0; left--) {
        if (code === MAP) at = this.skipSized(at, MAX_SIZE, true);
        if (at >= 0) at = this.walk(inner, at);
        if (step === this.list) this.row++;
      }
    }
    return NOWHERE;
  }

  private readCount(from: number): number {
    const { bytes } = this;
    let at = from;
    let byte = bytes[at++] as number;
    let value = byte & 0x7f;
    for (let shift = 7; byte >= 0x80; shift += 7) {
      if (shift === 28) return TOO_LARGE;
      byte = bytes[at++] as number;
      value |= (byte & 0x7f) << shift;
    }
    this.next = at;
    return (value >> 1) ^ -(value & 1);
  }
}
