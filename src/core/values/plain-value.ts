import { Decimal, type Decoded, hasOnlyNames, NumberLiteral, Tagged } from "./decoded";

/** Max lists and maps in a result, and max levels of nesting. Values may share parts and contain themselves. */
const MAX_COLLECTIONS = 1_000_000;
const MAX_DEPTH = 200;

/**
 * Converts a decoded value to JavaScript's own types, for programs. Integers beyond 2^53 are `bigint`, bytes a
 * `Uint8Array`, decimals their digits as text. A map is an object, or a list of pairs if not all keys are text. A part
 * that is too large, too deep or contains itself is `{ $omitted: <why> }`.
 */
export const plainValue = (value: Decoded, maxCollections = MAX_COLLECTIONS): unknown =>
  typeof value === "object" ? new Plain(maxCollections, false).of(value) : value;

/** Like `plainValue`, for a result that is written as JSON: a `NumberLiteral` stays, so that it gets no quotes. */
export const jsonValue = (value: Decoded): unknown =>
  typeof value === "object" ? new Plain(MAX_COLLECTIONS, true).of(value) : value;

class Plain {
  private readonly above: object[] = [];

  constructor(
    private left: number,
    private readonly keepsNumbers: boolean,
  ) {}

  of(value: Decoded): unknown {
    if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value;
    if (value instanceof Decimal) return this.keepsNumbers && value instanceof NumberLiteral ? value : value.digits;
    if (--this.left < 0) return omitted("too long");
    if (this.above.includes(value)) return omitted("contains itself");
    if (this.above.length >= MAX_DEPTH) return omitted("too deep");
    this.above.push(value);
    const parts = this.convertParts(value);
    this.above.pop();
    return parts;
  }

  private convertParts(value: Tagged | readonly Decoded[] | ReadonlyMap<Decoded, Decoded>): unknown {
    if (value instanceof Tagged) return { [`$${value.tag}`]: this.of(value.value) };
    if (!(value instanceof Map)) return [...value].map((item) => this.of(item as Decoded));
    const entries: ReadonlyMap<Decoded, Decoded> = value;
    if (!hasOnlyNames(entries)) return [...entries].map(([key, item]) => [this.of(key), this.of(item)]);
    // An assignment to this name would create no property.
    if (entries.has("__proto__")) return Object.fromEntries([...entries].map(([name, item]) => [name, this.of(item)]));
    const members: Record<string, unknown> = {};
    entries.forEach((item, name) => {
      members[name] = this.of(item);
    });
    return members;
  }
}

const omitted = (why: string) => ({ $omitted: why });
