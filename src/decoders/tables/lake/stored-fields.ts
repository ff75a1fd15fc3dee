import { isRecord } from "../../../core/collections/is-record";
import { Budget } from "../../budget";
import type { StoredField } from "../../table";
import type { Fields } from "../orc/fields";
import type { Field } from "../parquet/schema";

export const parquetFields = (fields: readonly Field[]): readonly StoredField[] =>
  fields.map((field) => {
    const [repeated] = field.fields;
    const isWrapper = repeated && (field.shape === "map" || (field.shape === "list" && repeated.bare));
    const inner = isWrapper ? repeated.fields : field.fields;
    return { name: field.name, id: field.element.field_id, fields: parquetFields(inner) };
  });

/** field numbers of ORC's messages Type and StringPair */
const ORC = { subtypes: 2, fieldNames: 3, attributes: 7, key: 1, value: 2 } as const;

/** @param types the Type messages of the footer */
export function orcFields(types: readonly Fields[], parent = 0, budget = new Budget()): readonly StoredField[] {
  const names = types[parent]?.texts(ORC.fieldNames) ?? [];
  return (types[parent]?.numbers(ORC.subtypes) ?? []).map((type, index) => {
    const pair = types[type]?.messages(ORC.attributes).find((one) => one.texts(ORC.key)[0] === "iceberg.id");
    const fields = budget.nest(orcFields, types, type, budget);
    return { name: names[index] ?? "", id: pair && Number(pair.texts(ORC.value)[0]), fields };
  });
}

/** @param schema as parsed from JSON */
export function avroFields(schema: unknown, budget = new Budget()): readonly StoredField[] {
  const type: unknown = Array.isArray(schema) ? schema.find((branch) => branch !== "null") : schema;
  if (!isRecord(type)) return [];
  const field = (name: unknown, inner: unknown, id?: unknown): StoredField => ({
    name: String(name),
    id: typeof id === "number" ? id : undefined,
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
