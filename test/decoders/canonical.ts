import { Decimal, type Decoded, Tagged } from "../../src/core/values/decoded";

/** A decoded value as vectors/canonical.py writes one: JSON without spaces, with every digit, bytes in hex. */
export function canonical(value: Decoded): string {
  // Of what is no number, JSON would make null.
  if (typeof value === "bigint" || typeof value === "number") return value.toString();
  if (typeof value !== "object" || value === null) return JSON.stringify(value);
  if (value instanceof Decimal) return value.digits;
  if (value instanceof Uint8Array) return `"0x${Buffer.from(value).toString("hex")}"`;
  if (value instanceof Tagged) return `{"$${value.tag}":${canonical(value.value)}}`;
  if (isMap(value)) return `{${[...value].map(([key, item]) => `${canonical(key)}:${canonical(item)}`).join()}}`;
  return `[${value.map(canonical).join()}]`;
}

const isMap = (value: object): value is ReadonlyMap<Decoded, Decoded> => value instanceof Map;
