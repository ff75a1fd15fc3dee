import { type Decoded, exactInteger, Tagged } from "../../core/values/decoded";
import type { Budget } from "../budget";
import { Reader } from "../reader";
import { className, isArrayKey, propertyName } from "./php";

/** The type bytes. Where a type has three, for a length or index of 8, 16 and 32 bits, this is the first. */
const NULL = 0x00;
const ARRAY_REFERENCE = 0x01;
const FALSE = 0x04;
const TRUE = 0x05;
/** six types: positive and negative, for each size */
const INTEGER = 0x06;
const DOUBLE = 0x0c;
const EMPTY_STRING = 0x0d;
const STRING_ID = 0x0e;
const STRING = 0x11;
const ARRAY = 0x14;
const OBJECT = 0x17;
const OBJECT_ID = 0x1a;
const SERIALIZED = 0x1d;
/** two types: positive and negative */
const INTEGER_64 = 0x20;
const OBJECT_REFERENCE = 0x22;
const PHP_REFERENCE = 0x25;
const ENUM_CASE = 0x27;

const isSized = (type: number, first: number): boolean => type >= first && type < first + 3;

/** What PHP's igbinary writes, in the same shape as `decodePhp` gives. No class is looked up. */
export function decodeIgbinary(bytes: Uint8Array, budget: Budget): Decoded {
  const reader = new Reader(bytes, budget);
  const version = reader.uint32();
  if (version !== 1 && version !== 2) throw reader.error(0);
  const value = new Parser(reader).read();
  reader.end();
  return value;
}

class Parser {
  /** the strings and class names so far, since a repeated one is written as its index */
  private readonly strings: (string | Uint8Array)[] = [];
  /** likewise the arrays, objects and PHP references */
  private readonly shared: Decoded[] = [];

  constructor(private readonly reader: Reader) {}

  read = (): Decoded => {
    const { reader } = this;
    reader.budget.spend();
    const type = reader.uint8();
    if (type === NULL) return null;
    if (type === FALSE || type === TRUE) return type === TRUE;
    if (type === DOUBLE) return reader.float64();
    if (type === EMPTY_STRING) return "";
    if (type >= INTEGER && type < DOUBLE) return signed(this.size((type - INTEGER) >> 1), type);
    if (type === INTEGER_64 || type === INTEGER_64 + 1) return signed(reader.uint64(), type);
    if (isSized(type, STRING)) return this.string(type - STRING);
    if (isSized(type, STRING_ID)) return this.lookUp(this.strings, type - STRING_ID);
    if (isSized(type, ARRAY_REFERENCE)) return this.lookUp(this.shared, type - ARRAY_REFERENCE);
    if (isSized(type, OBJECT_REFERENCE)) return this.lookUp(this.shared, type - OBJECT_REFERENCE);
    if (isSized(type, ARRAY)) return this.fill(this.share(new Map()), type - ARRAY, false);
    if (isSized(type, OBJECT)) return this.object(this.string(type - OBJECT));
    if (isSized(type, OBJECT_ID)) return this.object(this.lookUp(this.strings, type - OBJECT_ID));
    if (type !== PHP_REFERENCE) throw reader.error(reader.at - 1);
    const value = reader.budget.nest(this.read);
    // Arrays and objects are shared already.
    return value instanceof Map || value instanceof Tagged ? value : this.share(value);
  };

  /** @param width 0, 1 or 2, for 8, 16 or 32 bits */
  private size(width: number): number {
    return width === 0 ? this.reader.uint8() : width === 1 ? this.reader.uint16() : this.reader.uint32();
  }

  private string(width: number): string | Uint8Array {
    const string = this.reader.text(this.size(width));
    this.strings.push(string);
    return string;
  }

  private share<T extends Decoded>(value: T): T {
    this.shared.push(value);
    return value;
  }

  private lookUp<T>(known: readonly T[], width: number): T {
    const { at } = this.reader;
    const found = known[this.size(width)];
    if (found === undefined) throw this.reader.error(at);
    return found;
  }

  private object(written: string | Uint8Array): Decoded {
    const name = className(written);
    const { reader } = this;
    const { at } = reader;
    const type = reader.uint8();
    if (isSized(type, SERIALIZED)) return this.share(new Tagged(name, reader.text(this.size(type - SERIALIZED))));
    if (type === ENUM_CASE) {
      const member = reader.budget.nest(this.read);
      if (typeof member !== "string") throw reader.error(at);
      return this.share(new Tagged("enum", `${name}:${member}`));
    }
    if (!isSized(type, ARRAY)) throw reader.error(at);
    const properties = new Map<Decoded, Decoded>();
    const object = this.share(new Tagged(name, properties));
    this.fill(properties, type - ARRAY, true);
    return object;
  }

  private fill(entries: Map<Decoded, Decoded>, width: number, isObject: boolean): Decoded {
    const { reader } = this;
    for (let left = this.size(width); left > 0; left--) {
      const { at } = reader;
      const key = reader.budget.nest(this.read);
      // A null without a value stands for a property that `__sleep` names, but the object lacks.
      if (key === null) continue;
      if (!isArrayKey(key)) throw reader.error(at);
      entries.set(isObject ? propertyName(key, (name) => entries.has(name)) : key, reader.budget.nest(this.read));
    }
    return entries;
  }
}

/** The types of negative integers are odd. */
const signed = (magnitude: number | bigint, type: number): number | bigint =>
  type % 2 ? exactInteger(-BigInt(magnitude)) : magnitude;
