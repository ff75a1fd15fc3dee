import { Decimal, type Decoded, Tagged } from "./decoded";

/** Estimates the bytes of memory that a value takes. */
export function estimateMemory(value: Decoded | undefined): number {
  if (typeof value === "string" || value instanceof Uint8Array) return 16 + value.length;
  if (typeof value !== "object" || value === null) return 8;
  if (value instanceof Decimal) return 16 + value.digits.length;
  if (value instanceof Tagged) return 16 + estimateMemory(value.value);
  let weight = 16;
  if (value instanceof Map) for (const [key, item] of value) weight += 16 + estimateMemory(key) + estimateMemory(item);
  else for (const item of value as readonly Decoded[]) weight += estimateMemory(item);
  return weight;
}
