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
  return { fields: parseFields(schema, readNameMapping(metadata)), schema: decodedJson(schema) };
}

/**
 * For each field ID, its column with only the structs that lead to it. An equality delete still applies after its column
 * was dropped, so the latest schema with that field counts.
 */
export function findKeyFields(metadata: Decoded, ids: readonly number[]): readonly SchemaField[] {
  const current = currentSchema(metadata).fields;
  const findDropped = (id: number): SchemaField => {
    const mapping = readNameMapping(metadata);
    for (const schema of listIn(metadata, "schemas").toReversed()) {
      const field = selectField(parseFields(schema, mapping), id);
      // Its name may be that of another column now, whose partition values are not its own.
      if (field) return { ...field, name: "" };
    }
    return missing("equality_ids");
  };
  return ids.map((id) => selectField(current, id) ?? findDropped(id));
}

function selectField(fields: readonly SchemaField[], id: number): SchemaField | undefined {
  for (const field of fields) {
    if (field.id === id && field.fields.length === 0) return field;
    const inner = field.type === "struct" ? selectField(field.fields, id) : undefined;
    if (inner)
      return {
        ...field,
        fields: [inner],
        initial: field.initial instanceof Map ? (field.initial.get(`${inner.id}`) ?? inner.initial) : null,
      };
  }
  return undefined;
}

const readNameMapping = (metadata: Decoded): NameMapping =>
  new Map(mappedNames(parseJson(stringIn(member(metadata, "properties"), "schema.name-mapping.default") ?? "[]")));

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
