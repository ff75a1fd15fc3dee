// Reads a schema from Spark's `types.proto`, and writes it in the JSON that a read takes.

import type { SparkField, SparkScalar, SparkType } from "../../../core/contract/spark";
import type { Fields } from "./protobuf";

/** The cases of `DataType` without parameters. A `char` and a `varchar` are read as strings. */
const SCALARS: Readonly<Record<number, SparkScalar>> = {
  1: "void",
  2: "binary",
  3: "boolean",
  4: "byte",
  5: "short",
  6: "integer",
  7: "long",
  8: "float",
  9: "double",
  11: "string",
  12: "string",
  13: "string",
  14: "date",
  15: "timestamp",
  16: "timestamp_ntz",
  25: "variant",
};
const [DECIMAL, ARRAY, STRUCT, MAP] = [10, 20, 21, 22];
/** Deeper types are unknown, so that a server cannot exhaust the stack. */
const MAX_DEPTH = 100;

/** The fields of a `DataType` that is a struct. */
export const readFields = (type: Fields, depth = 0): readonly SparkField[] =>
  type
    .message(STRUCT)
    .messages(1)
    .map((field) => ({ name: field.string(1), type: readType(field.message(2), depth + 1) }));

function readType(type: Fields, depth: number): SparkType {
  const kind = depth > MAX_DEPTH ? 0 : type.firstField;
  const content = type.message(kind);
  const inner = (field: number) => readType(content.message(field), depth + 1);
  if (kind === DECIMAL) return { kind: "decimal", scale: content.number(1), precision: content.number(2) };
  if (kind === ARRAY) return { kind: "array", item: inner(1) };
  if (kind === MAP) return { kind: "map", key: inner(1), value: inner(2) };
  return kind === STRUCT ? { kind: "struct", fields: readFields(type, depth) } : { kind: SCALARS[kind] ?? "unknown" };
}

/** A column with an unknown type anywhere in it is left out, and so cannot be read. */
export const formatSchema = (fields: readonly SparkField[]): string =>
  JSON.stringify(toJson({ kind: "struct", fields: fields.filter(({ type }) => isKnown(type)) }));

function isKnown(type: SparkType): boolean {
  if (type.kind === "array") return isKnown(type.item);
  if (type.kind === "map") return isKnown(type.key) && isKnown(type.value);
  return type.kind === "struct" ? type.fields.every((field) => isKnown(field.type)) : type.kind !== "unknown";
}

function toJson(type: SparkType): unknown {
  switch (type.kind) {
    case "decimal":
      return `decimal(${type.precision},${type.scale})`;
    case "array":
      return { type: "array", elementType: toJson(type.item), containsNull: true };
    case "map":
      return { type: "map", keyType: toJson(type.key), valueType: toJson(type.value), valueContainsNull: true };
    case "struct":
      return {
        type: "struct",
        fields: type.fields.map((field) => ({
          name: field.name,
          type: toJson(field.type),
          nullable: true,
          metadata: {},
        })),
      };
    default:
      return type.kind;
  }
}
