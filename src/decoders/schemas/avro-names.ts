import { isRecord } from "../../core/collections/is-record";

export type AvroDefinition = Readonly<Record<string, unknown>>;

/** @limit Schemas | Nesting in an Avro schema | {count} levels */
export const MAX_SCHEMA_DEPTH = 100;

const PRIMITIVE = /^(null|boolean|int|long|float|double|bytes|string)$/;
const NAMED = /^(record|error|enum|fixed)$/;

export const qualified = (name: string, namespace: string): string =>
  name.includes(".") || !namespace ? name : `${namespace}.${name}`;

export const parseNamespace = (name: string): string => name.slice(0, Math.max(0, name.lastIndexOf(".")));

/** The full name that a record, enum or fixed defines; undefined for other types. */
export function definedName({ type, name, namespace }: AvroDefinition, outer: string): string | undefined {
  if (typeof type !== "string" || !NAMED.test(type) || typeof name !== "string") return undefined;
  return qualified(name, typeof namespace === "string" ? namespace : outer);
}

/** The named types that a schema defines, and those that it uses without defining them. */
export function avroNames(root: unknown) {
  const defined = new Map<string, AvroDefinition>();
  const used = new Set<string>();
  const visit = (schema: unknown, outer: string, depth: number): void => {
    if (depth > MAX_SCHEMA_DEPTH) return;
    if (typeof schema === "string") {
      if (!PRIMITIVE.test(schema) && !defined.has(schema)) used.add(qualified(schema, outer));
    } else if (Array.isArray(schema)) for (const branch of schema) visit(branch, outer, depth + 1);
    else if (isRecord(schema)) {
      const name = definedName(schema, outer);
      if (name === undefined) visit(schema.items ?? schema.values ?? schema.type, outer, depth + 1);
      else {
        defined.set(name, schema);
        for (const field of listFields(schema)) visit(field.type, parseNamespace(name), depth + 1);
      }
    }
  };
  visit(root, "", 0);
  return { defined, external: [...used].filter((name) => !defined.has(name)) };
}

/** Spells each name in full and each plain type as a string. Serializers and registries choose other spellings than people. */
export function withFullNames(schema: unknown, outer = "", depth = 0): unknown {
  const visit = (part: unknown, namespace = outer) => withFullNames(part, namespace, depth + 1);
  if (depth > MAX_SCHEMA_DEPTH) return schema;
  if (typeof schema === "string") return PRIMITIVE.test(schema) ? schema : qualified(schema, outer);
  if (Array.isArray(schema)) return schema.map((branch) => visit(branch));
  if (!isRecord(schema)) return schema;
  if (Object.keys(schema).join() === "type") return visit(schema.type);
  const name = definedName(schema, outer);
  if (name === undefined) return { ...schema, items: visit(schema.items), values: visit(schema.values) };
  const fields = listFields(schema).map((field) => ({ ...field, type: visit(field.type, parseNamespace(name)) }));
  return { ...schema, name, namespace: undefined, ...(fields.length > 0 && { fields }) };
}

export const listFields = ({ fields }: AvroDefinition): readonly AvroDefinition[] =>
  Array.isArray(fields) ? fields.filter(isRecord) : [];
