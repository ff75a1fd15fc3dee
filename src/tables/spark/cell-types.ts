// What the values of a column mean to us, and how Spark holds them.

import { utf8 } from "../../core/bytes";
import type { SparkExpression, SparkType } from "../../core/contract/spark";
import { DAY_MS } from "../../core/time-units";
import { Decimal, type Decoded, exactInteger } from "../../core/values/decoded";
import { shortFloat } from "../../decoders/short-float";
import { zoneOffset } from "../../decoders/tables/calendar";
import { decimalDigits, isoDate, isoTime } from "../../decoders/times";
import { parseNonFiniteJson } from "../../decoders/values/json";
import { call, cast } from "./expressions";

export interface TimeType {
  readonly kind: "time";
  /**
   * How Spark holds it. It has no type for nanoseconds, and reads them as a long. It takes the wall-clock time of ORC
   * for an instant in the zone of its machine.
   */
  readonly held: "timestamp" | "timestamp_ntz" | "nanoseconds" | "wallClock";
  /** The suffix that we show. */
  readonly zone: "Z" | "";
}

export type CellType =
  | { readonly kind: "boolean" | "integer" | "float" | "double" | "text" | "bytes" | "date" }
  /** A value of a JSON line, which Spark holds as a variant, and the text of a whole line. */
  | { readonly kind: "json" | "line" }
  /** A type that Spark does not read as we do. */
  | { readonly kind: "other" }
  | { readonly kind: "decimal"; readonly precision: number; readonly scale: number }
  | TimeType
  | { readonly kind: "list"; readonly item: CellType }
  | { readonly kind: "map"; readonly key: CellType; readonly value: CellType }
  | { readonly kind: "struct"; readonly fields: ReadonlyMap<string, CellType> };

/** A column, or a value inside one. */
export interface Cell {
  readonly value: SparkExpression;
  readonly type: CellType;
}

export const TEXT: CellType = { kind: "text" };
const OTHER: CellType = { kind: "other" };

const PLAIN_TYPES: readonly (readonly [RegExp, CellType])[] = [
  [/^(?:u?int\d*|(?:tiny|small|big)int|byte|short|integer|long|duration\[\w+\])$/, { kind: "integer" }],
  [/^(?:text|string|enum|json|varchar(?:\(\d+\))?)$/, TEXT],
  [/^binary(?:\[\d+\])?$/, { kind: "bytes" }],
  [/^boolean$/, { kind: "boolean" }],
  [/^float$/, { kind: "float" }],
  [/^double$/, { kind: "double" }],
  [/^date$/, { kind: "date" }],
  [/^(?:timestamp\[[mu]s\]|timestamp_ntz)$/, { kind: "time", held: "timestamp_ntz", zone: "" }],
  [/^(?:timestamp\[[mu]s, UTC\]|timestamp with local time zone)$/, { kind: "time", held: "timestamp", zone: "Z" }],
  [/^timestamp$/, { kind: "time", held: "wallClock", zone: "" }],
];

/**
 * Reads a `Column.type` of Parquet or ORC.
 * @param hasInt96 True if the file has its nanoseconds in the old type that Spark reads as a timestamp.
 */
export function parseColumnType(written: string, hasInt96: boolean): CellType {
  const [, outer, content = ""] = /^(list|array|map|struct)<(.*)>$/s.exec(written) ?? [];
  const parts = splitAtCommas(content);
  const inner = (at: number) => parseColumnType(parts[at] ?? "", hasInt96);
  if (outer === "map") return { kind: "map", key: inner(0), value: inner(1) };
  if (outer === "struct") {
    const fields = parts.map((part) => /^(.*?): ?(.*)$/s.exec(part) ?? []);
    return {
      kind: "struct",
      fields: new Map(fields.map(([, name = "", type = ""]) => [name, parseColumnType(type, hasInt96)])),
    };
  }
  if (outer) return { kind: "list", item: inner(0) };
  const [, precision, scale] = /^decimal\((\d+), ?(\d+)\)$/.exec(written) ?? [];
  if (precision) return { kind: "decimal", precision: Number(precision), scale: Number(scale) };
  if (written.startsWith("timestamp[ns"))
    return { kind: "time", held: hasInt96 ? "timestamp" : "nanoseconds", zone: written.includes("UTC") ? "Z" : "" };
  return PLAIN_TYPES.find(([pattern]) => pattern.test(written))?.[1] ?? OTHER;
}

function splitAtCommas(content: string): readonly string[] {
  const parts = [""];
  let depth = 0;
  for (const character of content) {
    depth += Number("<([".includes(character)) - Number(">)]".includes(character));
    if (character === "," && depth === 0) parts.push("");
    else parts[parts.length - 1] += character;
  }
  return parts.map((part, at) => (at > 0 ? part.replace(/^ /, "") : part));
}

/**
 * The meaning of a type that Spark has found in the files.
 * @param ours The type in the file that we have opened, if it has the column.
 */
export function readSparkType(type: SparkType, ours?: CellType): CellType {
  if (ours?.kind === "other") return OTHER;
  switch (type.kind) {
    case "array":
      return { kind: "list", item: readSparkType(type.item, ours?.kind === "list" ? ours.item : undefined) };
    case "map": {
      const own = ours?.kind === "map" ? ours : undefined;
      return { kind: "map", key: readSparkType(type.key, own?.key), value: readSparkType(type.value, own?.value) };
    }
    case "struct": {
      const own = ours?.kind === "struct" ? ours.fields : undefined;
      return {
        kind: "struct",
        fields: new Map(type.fields.map(({ name, type: inner }) => [name, readSparkType(inner, own?.get(name))])),
      };
    }
    case "decimal":
      // Spark has no unsigned long.
      return ours?.kind === "integer" ? ours : type;
    case "long":
      return ours?.kind === "time" ? { ...ours, held: "nanoseconds" } : { kind: "integer" };
    case "timestamp":
      if (ours?.kind !== "time") return { kind: "time", held: "timestamp", zone: "Z" };
      return ours.held === "wallClock" ? ours : { ...ours, held: "timestamp" };
    default:
      return parseColumnType(type.kind, false);
  }
}

/** The types of the scalars in a type. */
export function listScalarTypes(type: CellType): readonly CellType[] {
  if (type.kind === "list") return listScalarTypes(type.item);
  if (type.kind === "map") return [type.key, type.value].flatMap(listScalarTypes);
  return type.kind === "struct" ? [...type.fields.values()].flatMap(listScalarTypes) : [type];
}

/** A cell that Spark compares and sorts as we do. */
export const toComparable = ({ value, type }: Cell): Cell =>
  type.kind === "time" && type.held === "wallClock"
    ? { value: cast(value, "timestamp_ntz"), type: { ...type, held: "timestamp_ntz" } }
    : { value, type };

/** A cell as Spark is to send it. Text travels as bytes, since Arrow's reader would replace those that are no UTF-8. */
export function toSent({ value, type }: Cell): SparkExpression {
  if (type.kind === "json") return call("to_json", value);
  return type.kind === "text" ? cast(value, "binary") : value;
}

/**
 * Converts what Spark has sent to the value that our own reader gives.
 * @param machineZone The zone of Spark's JVM.
 */
export function decodeCell(sent: unknown, type: CellType, machineZone: string): Decoded {
  if (sent === null || sent === undefined) return null;
  const decode = (part: unknown, inner: CellType) => decodeCell(part, inner, machineZone);
  switch (type.kind) {
    case "integer":
      return exactInteger(BigInt(sent as number | bigint));
    case "float":
      return shortFloat(sent as number);
    case "decimal":
      return new Decimal(decimalDigits(sent as bigint, type.scale));
    case "date":
      return isoDate((sent as number) / DAY_MS);
    case "time":
      return formatTime(sent as bigint, type, machineZone);
    case "text":
      return sent instanceof Uint8Array ? (utf8(sent) ?? sent.slice()) : (sent as string);
    case "bytes":
      return (sent as Uint8Array).slice();
    case "json":
    case "line":
      return parseNonFiniteJson(sent as string);
    case "list":
      return Array.from(sent as ArrayLike<unknown>, (item) => decode(item, type.item));
    case "map":
      return new Map(
        (sent as [unknown, unknown][]).map(([key, value]) => [decode(key, type.key), decode(value, type.value)]),
      );
    case "struct":
      return new Map(
        [...type.fields].map(([name, inner]) => [name, decode((sent as Record<string, unknown>)[name], inner)]),
      );
    default:
      return sent as boolean | number;
  }
}

function formatTime(units: bigint, { held, zone }: TimeType, machineZone: string): string {
  if (held === "nanoseconds") return isoTime(units, 9, zone);
  const offset = held === "wallClock" ? zoneOffset(machineZone, Math.floor(Number(units / 1_000n) / 1_000)) : 0;
  return isoTime(units + BigInt(offset) * 1_000_000n, 6, zone);
}
