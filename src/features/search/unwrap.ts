import type { ValueType } from "../../core/expression/grammar";
import { Decimal, type Decoded, Tagged } from "../../core/values/decoded";
import { formatLongDate } from "../../core/values/extended-dates";
import { openWrapper } from "./wrappers";

/** The most wrappers around a scalar, such as `{ "$date": { "$numberLong": … } }`. */
const MAX_WRAPPERS = 4;
/** Extended JSON gives these types the content 1 or true, which they do not stand for. */
const WITHOUT_CONTENT: ReadonlySet<string> = new Set(["$minKey", "$maxKey", "$undefined"]);
/** The types of Extended JSON that are written as objects, and stand for no number, time or text. */
const OBJECT_TYPES = [...WITHOUT_CONTENT, "$binary", "$regularExpression", "$timestamp", "$dbPointer"];

export const hasObjectType = (value: Decoded): boolean =>
  value instanceof Tagged
    ? OBJECT_TYPES.includes(`$${value.tag}`)
    : value instanceof Map && value.size === 1 && OBJECT_TYPES.some((name) => value.has(name));

/** Removes the wrappers around a scalar, so that a date or number is compared by its content, also in Extended JSON. */
export function unwrap(value: Decoded, left = MAX_WRAPPERS): Decoded {
  if (typeof value !== "object" || left === 0) return value;
  const content = openWrapper(value);
  if (content !== undefined) return unwrap(content, left - 1);
  if (value instanceof Tagged)
    return (value.tag === "date" && readLongDate(value.value)) || unwrap(value.value, left - 1);
  if (!(value instanceof Map) || value.size !== 1) return value;
  const [[name, inner] = []] = value;
  if (typeof name !== "string" || !name.startsWith("$") || WITHOUT_CONTENT.has(name)) return value;
  return (name === "$date" && readLongDate(inner)) || unwrap(inner, left - 1);
}

/**
 * Converts a date in milliseconds to ISO 8601. Extended JSON writes dates before 1970 like that, and its canonical form
 * all dates.
 */
function readLongDate(content: Decoded): string | undefined {
  const digits = content instanceof Map ? content.get("$numberLong") : undefined;
  return typeof digits === "string" ? formatLongDate(digits) : undefined;
}

/** Whether a value is a decimal, or a number in MongoDB's Extended JSON, such as `{ "$numberLong": "5" }`. */
export function isNumberObject(value: Decoded): boolean {
  if (value instanceof Map) return value.size === 1 && `${value.keys().next().value}`.startsWith("$number");
  return value instanceof Decimal || (value instanceof Tagged && value.tag.startsWith("number"));
}

/** The type by which a count tells 7 from "7". Undefined for objects, lists and bytes. */
export function typeOf(value: Decoded): ValueType | undefined {
  if (typeof value === "string") return "text";
  if (typeof value === "boolean") return "boolean";
  if (value === null) return "null";
  return typeof value !== "object" || isNumberObject(value) ? "number" : undefined;
}
