import { Decimal, type Decoded } from "./decoded";
import { decodedLine } from "./decoded-json";

/** A value as it is copied, searched and exported: texts and numbers as they are, the others as JSON. */
export function formatValue(value: Decoded | undefined, maxLength?: number): string {
  if (value === undefined || value === null) return "";
  if (typeof value === "string") return value;
  if (typeof value === "bigint" || (typeof value === "number" && value !== 0)) return `${value}`;
  return value instanceof Decimal ? value.digits : decodedLine(value, maxLength);
}
