import type { Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { parseJson } from "../../values/json";
import { parseLiteral } from "./literal";
import { listIn, member, missing, numberIn, requireString, stringIn } from "./metadata";
import type { SchemaField, Snapshot } from "./snapshot";

/** The names of each field id in imported files, which have no ids. */
type NameMapping = ReadonlyMap<number | undefined, readonly string[]>;

export function currentSchema(metadata: Decoded): Pick<Snapshot, "fields" | "schema"> {
  const id = numberIn(metadata, "current-schema-id");
  const schema =
    listIn(metadata, "schemas").find((one) => numberIn(one, "schema-id") === id) ?? member(metadata, "schema");
  if (!(schema instanceof Map)) return missing("current-schema-id");
  const mapping = parseJson(stringIn(member(metadata, "properties"), "schema.name-mapping.default") ?? "[]");
  return { fields: parseFields(schema, new Map(mappedNames(mapping))), schema: decodedJson(schema) };
}

function* mappedNames(mapping: unknown): Generator<readonly [number | undefined, readonly string[]]> {
  for (const field of Array.isArray(mapping) ? mapping : []) {
    yield [numberIn(field, "field-id"), listIn(field, "names").map(String)];
    yield* mappedNames(member(field, "fields"));
  }
}

function parseFields(parent: unknown, mapping: NameMapping): readonly SchemaField[] {
  const parseField = (name: string, inner: unknown, declaration?: unknown): SchemaField => {
    const type = typeof inner === "string" ? inner : requireString(inner, "type");
    const id = declaration ? (numberIn(declaration, "id") ?? missing("id")) : undefined;
    return {
      name,
      type,
      id,
      fields: parseFields(inner, mapping),
      storedNames: mapping.get(id) ?? [],
      ...(declaration instanceof Map && { initial: defaultValue(declaration.get("initial-default"), type) }),
      ...(type.startsWith("timestamp") && { zone: type.startsWith("timestamptz") ? "Z" : "" }),
    };
  };
  return [
    ...["element", "key", "value"]
      .filter((name) => member(parent, name))
      .map((name) => parseField(name, member(parent, name))),
    ...listIn(parent, "fields").map((one) => parseField(requireString(one, "name"), member(one, "type"), one)),
  ];
}

function defaultValue(written: Decoded | undefined, type: string): Decoded | undefined {
  if (typeof written !== "string") return written;
  return /^(binary|fixed)/.test(type) ? new Uint8Array(Buffer.from(written, "hex")) : parseLiteral(written, type);
}
