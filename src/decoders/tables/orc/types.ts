import { text } from "../../../core/text";
import { DecodeError } from "../../budget";
import type { Fields } from "./fields";

/** The kinds of a type by their numbers in the footer, in Hive's words. */
const KINDS = [
  ...["boolean", "tinyint", "smallint", "int", "bigint", "float", "double", "string", "binary", "timestamp"],
  ...["array", "map", "struct", "uniontype", "decimal", "date", "varchar", "char", "timestamp with local time zone"],
] as const;

export interface OrcType {
  /** Spark stores its `timestamp_ntz` as a `bigint` of microseconds, and names the type in an attribute. */
  readonly kind: (typeof KINDS)[number] | "timestamp_ntz";
  /** numbers of the columns inside it */
  readonly inner: readonly number[];
  /** of a struct: the names of those */
  readonly names: readonly string[];
  /** of text: characters at most; of a decimal: digits, and those behind the point */
  readonly size: readonly number[];
}

export function readType(fields: Fields): OrcType {
  const stored = KINDS[fields.number(1)];
  const isNtz = stored === "bigint" && readAttribute(fields, "spark.sql.catalyst.type") === "timestamp_ntz";
  const kind = isNtz ? "timestamp_ntz" : stored;
  if (!kind) throw new DecodeError(text("Unknown ORC type: {0}.", fields.number(1)));
  return { kind, inner: fields.numbers(2), names: fields.texts(3), size: readTypeSize(kind, fields) };
}

/** @param type a Type message, whose field 7 has pairs of a key and a value */
export const readAttribute = (type: Fields, key: string): string | undefined =>
  type
    .messages(7)
    .find((pair) => pair.texts(1)[0] === key)
    ?.texts(2)[0];

/** Some writers give a length to all types, which means nothing but for two. */
function readTypeSize(kind: OrcType["kind"], fields: Fields): OrcType["size"] {
  if (kind === "decimal") return [fields.number(5), fields.number(6)];
  return kind === "varchar" || kind === "char" ? [fields.number(4)] : [];
}

/** A type as Hive writes it: `struct<id:bigint,tags:array<string>>`. */
export function typeText(types: readonly OrcType[], id: number, depth = 0): string {
  const type = types[id];
  if (!type || depth > MAX_DEPTH) return "…";
  const inner = type.inner.map((one) => typeText(types, one, depth + 1));
  if (type.kind === "struct") return `struct<${inner.map((one, index) => `${type.names[index]}:${one}`).join(",")}>`;
  if (inner.length) return `${type.kind}<${inner.join(",")}>`;
  return type.size.length ? `${type.kind}(${type.size.join(",")})` : type.kind;
}

/** @limit Schemas | Nesting in an ORC schema | {count} levels */
export const MAX_DEPTH = 100;

/** Columns with those inside them. */
export function withInner(types: readonly OrcType[], columns: readonly number[]): readonly number[] {
  const all = new Set(columns);
  for (const id of all) for (const inner of types[id]?.inner ?? []) all.add(inner);
  return [...all];
}

/** The members of a struct. */
export const listMembers = ({ inner, names }: OrcType): readonly { readonly id: number; readonly name: string }[] =>
  inner.map((id, index) => ({ id, name: names[index] ?? `${index}` }));
