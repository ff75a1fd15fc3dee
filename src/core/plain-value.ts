import { Decimal, type Decoded, NumberLiteral, Tagged } from "./decoded";

/** Max lists and maps in a result, and max levels of nesting. Values may share parts and contain themselves. */
const MAX_COLLECTIONS = 1_000_000;
const MAX_DEPTH = 200;

/**
 * Converts a decoded value to JavaScript's own types, for programs. Integers beyond 2^53 are `bigint`, bytes a
 * `Uint8Array`, decimals their digits as text. A map is an object, or a list of pairs if not all keys are text. A part
 * that is too large, too deep or contains itself is `{ $omitted: <why> }`.
 */
export const plainValue = (value: Decoded, maxCollections = MAX_COLLECTIONS): unknown =>
  new Plain(maxCollections, false).of(value);

/** Like `plainValue`, for a result that is written as JSON: a `NumberLiteral` stays, so that it gets no quotes. */
export const jsonValue = (value: Decoded): unknown => new Plain(MAX_COLLECTIONS, true).of(value);

class Plain {
  private readonly above = new Set<object>();

  constructor(
    private left: number,
    private readonly keepsNumbers: boolean,
  ) {}

  of(value: Decoded): unknown {
    if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
    if (value instanceof Decimal) return this.keepsNumbers && value instanceof NumberLiteral ? value : value.digits;
    if (--this.left < 0) return omitted("too long");
    if (this.above.has(value)) return omitted("contains itself");
    if (this.above.size >= MAX_DEPTH) return omitted("too deep");
    this.above.add(value);
    const parts = this.convertParts(value);
    this.above.delete(value);
    return parts;
  }

  private convertParts(value: Tagged | readonly Decoded[] | ReadonlyMap<Decoded, Decoded>): unknown {
    if (value instanceof Tagged) return { [`$${value.tag}`]: this.of(value.value) };
    if (!(value instanceof Map)) return [...value].map((item) => this.of(item as Decoded));
    const entries = [...(value as ReadonlyMap<Decoded, Decoded>)];
    const isNamed = entries.every(([key]) => typeof key === "string");
    const pairs = entries.map(([key, item]) => [isNamed ? key : this.of(key), this.of(item)] as const);
    // Unlike an assignment, it creates an own property for every name, even `__proto__`.
    return isNamed ? Object.fromEntries(pairs) : pairs;
  }
}

const omitted = (why: string) => ({ $omitted: why });
