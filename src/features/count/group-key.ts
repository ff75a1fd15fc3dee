import { hash } from "node:crypto";
import { Decimal, type Decoded, exactInteger, NumberLiteral, Tagged } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";
import { isNumberObject } from "../search/unwrap";
import { parseAmount } from "./amount";

/** The first byte of each value in a key. With the last three, its low six bits are the length of the content. */
export const TAG = { null: 0, false: 1, true: 2, double: 3, digest: 4, digits: 0x40, text: 0x80, bytes: 0xc0 } as const;
/** Two of 5,000,000 different values have the same digest in one of 10^15 counts. */
const DIGEST_BYTES = 12;
/** Max bytes of one value that a key holds as they are. Longer values are replaced by their digest. */
const MAX_VALUE_BYTES = 0x3f;
const MAX_JSON_LENGTH = 32 * 1024 * 1024;
/** A number in JSON that has a plainer form: `1.50`, `1e3`, `-0`, `{"$numberLong":"5"}`. It may match in text, too. */
const NUMBER_VARIANT = /(?:\.\d*0|\d[eE][+-]?\d+|-0)[,\]}]|"\$number/;
/** Max characters that a number in a collection is expanded to, since `1e999` would multiply its size. */
const MAX_NORMALIZED_LENGTH = 80;

/** One character for each byte: a buffer for each of millions of values would cost more than the hashing. */
const digest = (content: string | Uint8Array): string => hash("sha256", content, "binary");

/**
 * Writes the values of an item as the bytes that identify its group. Numbers are equal by their value, so 12.50 and
 * 12.5 are one group, while the text "12.5" is another.
 */
export class GroupKey {
  bytes = Buffer.alloc(0);
  length = 0;
  /** what `readKey` gives back: the values as they were written, their numbers in another form, or nothing */
  readsBack: "exact" | "normalized" | "never" = "exact";

  /** @param maxBytes a longer key is replaced by its digest */
  constructor(private readonly maxBytes = Number.POSITIVE_INFINITY) {}

  /** Returns false if a value is too large or too deep to be told from others. */
  write(values: readonly Decoded[]): boolean {
    const capacity = values.length * (MAX_VALUE_BYTES * 3 + 2);
    if (this.bytes.length < capacity) this.bytes = Buffer.alloc(capacity);
    this.length = 0;
    this.readsBack = "exact";
    for (const value of values) if (!this.add(value)) return false;
    if (this.length > this.maxBytes) this.shorten();
    return true;
  }

  /** Replaces the key by its digest, if that is shorter. */
  shorten(): void {
    if (this.length <= DIGEST_BYTES + 1) return;
    const whole = digest(this.bytes.subarray(0, this.length));
    this.length = 0;
    this.addDigest(whole);
  }

  private add(value: Decoded): boolean {
    if (typeof value === "string") this.addText(TAG.text, value);
    else if (typeof value === "number") {
      this.bytes[this.length] = TAG.double;
      // Adding 0 turns -0 into 0. NaN has many bit patterns.
      this.length = this.bytes.writeDoubleLE(Number.isNaN(value) ? Number.NaN : value + 0, this.length + 1);
    } else if (value === null || typeof value === "boolean") this.bytes[this.length++] = TAG[`${value}`];
    else if (typeof value === "bigint") {
      const exact = exactInteger(value);
      if (typeof exact === "number") this.add(exact);
      else this.addText(TAG.digits, `${exact}`);
    } else if (value instanceof Uint8Array) this.addBytes(value);
    else return this.addObject(value);
    return true;
  }

  private addObject(value: Decoded): boolean {
    if (this.readsBack === "exact") this.readsBack = "normalized";
    const amount = isNumberObject(value) ? parseAmount(value) : undefined;
    if (amount) {
      const digits = amount.normalized();
      if (!digits.includes(".")) return this.add(BigInt(digits));
      if (`${Number(digits)}` === digits) return this.add(Number(digits));
      this.addText(TAG.digits, digits);
      return true;
    }
    let json = decodedLine(value, MAX_JSON_LENGTH);
    if (NUMBER_VARIANT.test(json) && !json.includes('"$omitted": '))
      json = decodedLine(normalizeNumbers(value), MAX_JSON_LENGTH);
    this.addDigest(digest(`j${json}`));
    return !/"\$omitted": "(?:too |\d+ more)/.test(json);
  }

  private addText(tag: number, value: string): void {
    const { bytes } = this;
    const start = this.length + 1;
    let length = 0;
    if (value.length <= MAX_VALUE_BYTES) {
      // For short ASCII, this loop is several times faster than a call of `write`.
      for (; length < value.length && value.charCodeAt(length) < 0x80; length++)
        bytes[start + length] = value.charCodeAt(length);
      if (length < value.length) length = value.isWellFormed() ? bytes.write(value, start) : MAX_VALUE_BYTES + 1;
    }
    if (value.length > MAX_VALUE_BYTES || length > MAX_VALUE_BYTES)
      this.addDigest(digest(value.isWellFormed() ? `${tag}${value}` : `j${JSON.stringify(value)}`));
    else this.close(tag, length);
  }

  private addBytes(value: Uint8Array): void {
    if (value.length > MAX_VALUE_BYTES) this.addDigest(digest(`b${hash("sha256", value)}`));
    else {
      this.bytes.set(value, this.length + 1);
      this.close(TAG.bytes, value.length);
    }
  }

  /** Ends a value whose content was written behind its first byte. */
  private close(tag: number, length: number): void {
    this.bytes[this.length] = tag | length;
    this.length += length + 1;
  }

  private addDigest(whole: string): void {
    this.readsBack = "never";
    this.bytes[this.length] = TAG.digest;
    for (let at = 0; at < DIGEST_BYTES; at++) this.bytes[this.length + 1 + at] = whole.charCodeAt(at);
    this.length += DIGEST_BYTES + 1;
  }
}

/** Copies a value with one form for all equal numbers. The value must not contain itself. */
function normalizeNumbers(value: Decoded): Decoded {
  if (typeof value === "number" || isNumberObject(value)) {
    const digits = parseAmount(value)?.normalized();
    return digits && digits.length <= MAX_NORMALIZED_LENGTH ? new Decimal(digits) : value;
  }
  if (Array.isArray(value)) return value.map(normalizeNumbers);
  if (value instanceof Tagged) return new Tagged(value.tag, normalizeNumbers(value.value));
  return value instanceof Map ? new Map([...value].map(([name, item]) => [name, normalizeNumbers(item)])) : value;
}

/** The values of a key, with numbers in their shortest form. Undefined if it has a digest. */
export function readKey(key: Buffer): readonly Decoded[] | undefined {
  const values: Decoded[] = [];
  for (let at = 0; at < key.length;) {
    const first = key.readUInt8(at++);
    const tag = first < TAG.digits ? first : first & ~MAX_VALUE_BYTES;
    if (tag === TAG.digest) return undefined;
    if (tag === TAG.double) {
      values.push(key.readDoubleLE(at));
      at += 8;
    } else if (tag === TAG.digits || tag === TAG.text || tag === TAG.bytes) {
      const content = key.subarray(at, at + (first & MAX_VALUE_BYTES));
      at += content.length;
      if (tag === TAG.bytes) values.push(new Uint8Array(content));
      else if (tag === TAG.text) values.push(content.toString());
      else values.push(content.includes(".") ? new NumberLiteral(content.toString()) : BigInt(content.toString()));
    } else values.push(tag === TAG.null ? null : tag === TAG.true);
  }
  return values;
}

/** Identifies the group of these values in any count. Undefined if they cannot be grouped. */
export function identifyGroup(values: readonly Decoded[], key = new GroupKey()): string | undefined {
  return key.write(values) ? hash("sha256", key.bytes.subarray(0, key.length), "base64url").slice(0, 22) : undefined;
}
