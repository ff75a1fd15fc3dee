import { isRecord } from "../../../core/collections/is-record";
import { Budget } from "../../budget";
import type { StoredField } from "../../table";
import type { Fields } from "../orc/fields";
import { readAttribute, readType } from "../orc/types";
import { interpretField } from "../parquet/meaning";
import type { Field } from "../parquet/schema";

export const parquetFields = (fields: readonly Field[]): readonly StoredField[] =>
  fields.map((field) => {
    const [repeated] = field.fields;
    const isWrapper = repeated && (field.shape === "map" || (field.shape === "list" && repeated.bare));
    const inner = isWrapper ? repeated.fields : field.fields;
    const type = field.shape === "value" ? interpretField(field).type : undefined;
    return { name: field.name, id: field.element.field_id, type, fields: parquetFields(inner) };
  });

/** field numbers of ORC's message Type */
const ORC = { subtypes: 2, fieldNames: 3 } as const;

/** @param types the Type messages of the footer */
export function orcFields(types: readonly Fields[], parent = 0, budget = new Budget()): readonly StoredField[] {
  const names = types[parent]?.texts(ORC.fieldNames) ?? [];
  return (types[parent]?.numbers(ORC.subtypes) ?? []).map((type, index) => {
    const own = types[type];
    const id = own && readAttribute(own, "iceberg.id");
    const fields = budget.nest(orcFields, types, type, budget);
    return {
      name: names[index] ?? "",
      id: id === undefined ? id : Number(id),
      type: own && readType(own).kind,
      fields,
    };
  });
}

const withoutNull = (schema: unknown): unknown =>
  Array.isArray(schema) ? schema.find((branch) => branch !== "null") : schema;

/** @param schema as parsed from JSON */
export function avroFields(schema: unknown, budget = new Budget()): readonly StoredField[] {
  const type = withoutNull(schema);
  if (!isRecord(type)) return [];
  const field = (name: unknown, inner: unknown, id?: unknown): StoredField => ({
    name: String(name),
    id: typeof id === "number" ? id : undefined,
    type: withoutNull(inner) === "float" ? "float" : undefined,
    fields: budget.nest(avroFields, inner, budget),
  });
  if (type.type === "map") return [field("key", "string"), field("value", type.values)];
  if (type.type === "array") {
    const element = field("element", type.items);
    // Iceberg stores a map whose keys are not strings as an array of pairs.
    return type.logicalType === "map" ? element.fields : [element];
  }
  const fields = Array.isArray(type.fields) ? type.fields.filter(isRecord) : [];
  return fields.map((one) => field(one.name, one.type, one["field-id"]));
}
