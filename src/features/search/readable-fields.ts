// Documents and rows as people read them: without the wrappers of Extended JSON, and with a column for each field.
import type { SearchedItem } from "../../core/contract/search";
import { Decimal, type Decoded, Tagged } from "../../core/values/decoded";
import { decodedJson, decodedLine } from "../../core/values/decoded-json";
import { walkCells } from "../fields/walk";
import { formatRegex } from "./forms/printed-value";
import { unwrap } from "./unwrap";

/** Deeper levels keep their wrappers, and stay in one column. */
const MAX_DEPTH = 8;

const CONSTANTS: ReadonlyMap<string, string> = new Map([
  ["$minKey", "MinKey()"],
  ["$maxKey", "MaxKey()"],
  ["$undefined", "undefined"],
]);

const formatWhole = (value: Decoded = null): string => decodedLine(value, Number.POSITIVE_INFINITY);

/** A value in which a date is its ISO 8601 text, a decimal a number, and an ID its digits. */
export function toReadableValue(whole: Decoded, read = readWrapper): Decoded {
  // In a document of MongoDB, `base64` is a field like any other.
  const hasBlobs = !(whole instanceof Map && whole.has("_id"));
  const simplify = (value: Decoded, depth: number): Decoded => {
    if (typeof value !== "object" || depth >= MAX_DEPTH) return value;
    if (Array.isArray(value)) return value.map((item) => simplify(item, depth + 1));
    const plain = read(value) ?? (hasBlobs && depth > 0 ? readBlob(value) : undefined);
    if (plain !== undefined || !(value instanceof Map)) return plain ?? value;
    return new Map([...value].map(([name, member]) => [name, simplify(member, depth + 1)]));
  };
  return simplify(whole, 0);
}

const CONSTRUCTORS: ReadonlyMap<string, string> = new Map([
  ["$oid", "ObjectId"],
  ["$date", "ISODate"],
  ["$uuid", "UUID"],
  ["$numberDecimal", "Decimal128"],
  ["$numberLong", "Long"],
]);

/** A document of MongoDB with its types as the shell writes them, so that only a string looks like one. */
export const formatTypedDocument = (document: Decoded): string =>
  decodedJson(
    toReadableValue(document, (value) => {
      const plain = readWrapper(value);
      const written = plain instanceof Decimal ? plain.digits : plain;
      if (typeof written !== "string") return plain;
      const type = CONSTRUCTORS.get(getWrapperName(value));
      // The text of a `Decimal` is written without quotes.
      return new Decimal(type ? `${type}(${JSON.stringify(written)})` : written);
    }),
  );

/** The only name in a value, such as `$oid`; empty if it has none or several. */
function getWrapperName(value: Decoded): string {
  const [name] =
    value instanceof Tagged ? [`$${value.tag}`] : value instanceof Map && value.size === 1 ? value.keys() : [];
  return typeof name === "string" ? name : "";
}

/** The blob of a row as cqlsh writes it; undefined for any other value. */
function readBlob(value: Decoded): string | undefined {
  const base64 = value instanceof Map && value.size === 1 ? value.get("base64") : undefined;
  const bytes = typeof base64 === "string" ? Buffer.from(base64, "base64") : undefined;
  return bytes && bytes.toString("base64") === base64 ? `0x${bytes.toString("hex")}` : undefined;
}

/**
 * Unwraps one of MongoDB's types, and returns undefined for other values. The rare types are written as its shell
 * writes them.
 */
function readWrapper(value: Decoded): Decoded | undefined {
  if (value instanceof Map && value.size === 2 && value.has("$code") && value.has("$scope"))
    return `Code(${formatWhole(value.get("$code"))}, ${formatWhole(value.get("$scope"))})`;
  const name = getWrapperName(value);
  if (!name.startsWith("$")) return undefined;
  if (CONSTANTS.has(name)) return CONSTANTS.get(name);
  const inner = unwrap(value);
  if (typeof inner === "string") {
    if (/^\$number(?:Decimal|Long|Double)$/.test(name))
      return /^-?\d[\d.E+-]*$/.test(inner) ? new Decimal(inner) : inner;
    if (/^\$(?:oid|uuid|date)$/.test(name)) return inner;
  }
  // Any other wrapper, such as that of a decoded blob, is one value and no object with a field.
  if (!(inner instanceof Map))
    return value instanceof Tagged && typeof inner !== "string" ? value : new Tagged(name.slice(1), inner);
  if (name === "$timestamp") return `Timestamp({ t: ${inner.get("t")}, i: ${inner.get("i")} })`;
  if (name === "$binary")
    return `Binary.createFromBase64('${inner.get("base64")}', ${Number(`0x${inner.get("subType")}`)})`;
  return name === "$regularExpression" ? formatRegex(inner) : undefined;
}

export type FlatField = string | number | bigint | boolean | Decimal | null;

/** The fields of a value by their paths. A list is JSON, and a name with a dot is quoted, so that no field hides another. */
export function flattenFields(value: Decoded): ReadonlyMap<string, FlatField> {
  const fields = new Map<string, FlatField>();
  const take = (names: readonly string[], inner: Decoded) => {
    const path = names.map((name) => (/^$|[."]/.test(name) ? JSON.stringify(name) : name)).join(".");
    const isScalar = typeof inner !== "object" || inner === null || inner instanceof Decimal;
    fields.set(path || "value", isScalar ? inner : formatWhole(inner));
    return true;
  };
  // A projection leaves a document empty if it has none of the fields.
  if (!(value instanceof Map) || value.size > 0) walkCells(toReadableValue(value), MAX_DEPTH, take);
  return fields;
}

interface FieldTable {
  readonly header: readonly string[];
  /** The cells of each value. A cell is undefined if its value lacks the field. */
  readonly lines: readonly (readonly (FlatField | undefined)[])[];
}

/** A table with a line for each value, and a column for each field that any of them has. */
export function tabulateFields(values: readonly Decoded[]): FieldTable {
  const rows = values.map(flattenFields);
  const header = [...new Set(rows.flatMap((row) => [...row.keys()]))];
  return { header, lines: rows.map((row) => header.map((name) => row.get(name))) };
}

/** Whether an item is a document or a row of a database, whose value was generated from its fields. */
export const isDatabaseItem = (item: SearchedItem): boolean =>
  (item.address ?? item.table) !== undefined && !item.shape && !item.isEntry && !item.classify?.("value");
