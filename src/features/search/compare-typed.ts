// The order of values that are shown as text, but that their databases do not order like that text or like a number.
import { parseUuid } from "../../core/binary/uuid";
import { isNumber } from "../../core/values/compare-numbers";
import { type Decoded, Tagged } from "../../core/values/decoded";
import type { Printed } from "./forms/parse-printed";
import { readBytes } from "./forms/printed-value";
import { typeOf, unwrap } from "./unwrap";

/** Negative if a value comes before the operand. Undefined if the usual rules for numbers, times and text apply. */
export type TypedOrder = (value: Decoded) => number | "unordered" | undefined;

const OBJECT_ID = /^[\da-f]{24}$/i;

/** Compares as UTF-8 does. JavaScript's `<` compares code units, and so puts an emoji before U+E000 to U+FFFF. */
export function compareCodePoints(one: string, other: string): number {
  let at = 0;
  while (at < one.length && one.charCodeAt(at) === other.charCodeAt(at)) at++;
  return (one.codePointAt(at) ?? -1) - (other.codePointAt(at) ?? -1);
}

/** Whether an operand may be a UUID or an IP address, whose order depends on the declared type of a column. */
export const mayHaveDeclaredOrder = (wanted: string): boolean =>
  parseUuid(wanted) !== undefined || /^\d+(?:\.\d+){3}$|::|^(?:[\da-f]{1,4}:){6}/i.test(wanted);

/**
 * Undefined for an operand that is no ID, bytes or collection.
 * @param wanted the operand, or the argument of its call
 */
export function compileTypedOrder(wanted: string, printed: Printed | undefined): TypedOrder | undefined {
  if (printed?.is === "bytes") return compileBytesOrder(printed.bytes, isNumber(wanted));
  if (printed && printed.is !== "word")
    // A text may begin with a bracket, too.
    return (value) => (typeof value === "string" && value[0] === wanted[0] ? undefined : "unordered");
  if (OBJECT_ID.test(wanted))
    // The digits of an ObjectId can look like a number, with or without an exponent.
    return (value) =>
      readTag(value) === "$oid" ? compareCodePoints(`${unwrap(value)}`, wanted.toLowerCase()) : undefined;
  const uuid = parseUuid(wanted);
  if (!uuid) return undefined;
  return (value) => {
    const stored = readTag(value) === "$uuid" && parseUuid(`${unwrap(value)}`);
    // The byte order of a legacy UUID is unknown.
    return stored ? Buffer.compare(stored, uuid) : readBytes(unwrap(value)) && "unordered";
  };
}

/** @param isAlsoNumber true for `0x10` */
const compileBytesOrder =
  (bytes: Buffer, isAlsoNumber: boolean): TypedOrder =>
  (wrapped) => {
    const value = unwrap(wrapped);
    const stored = readBytes(value);
    // MongoDB orders by length and subtype first, and a decoded field does not tell which database it is from.
    if (stored) return value instanceof Map && value.has("subType") ? "unordered" : Buffer.compare(stored, bytes);
    return isAlsoNumber && (value === wrapped || typeOf(wrapped) === "number") ? undefined : "unordered";
  };

function readTag(value: Decoded): Decoded | undefined {
  if (value instanceof Tagged) return `$${value.tag}`;
  return value instanceof Map && value.size === 1 ? value.keys().next().value : undefined;
}
