import type { SchemaElement } from "hyparquet";
import { text } from "../../../core/text";
import { type Budget, DecodeError } from "../../budget";
import type { Dialect } from "./dialect";

/** A field of the schema, with the levels by which Parquet says where a value is missing and where a list goes on. */
export interface Field {
  readonly name: string;
  readonly element: SchemaElement;
  readonly shape: "value" | "struct" | "list" | "map" | "variant";
  readonly dialect: Dialect;
  readonly repeated: boolean;
  /** how many fields from the top to this one may be missing, and how many of them repeat */
  readonly definition: number;
  readonly repetition: number;
  readonly fields: readonly Field[];
  /** of a list or map: the repeated field holds its one field as the item, not as a structure */
  readonly bare: boolean;
  /** its values stand in the columns of a row group from `first` on, before `end` */
  readonly first: number;
  readonly end: number;
}

/** The fields that have values of their own: each is a column of the row group. */
export const collectLeaves = (field: Field): readonly Field[] =>
  field.shape === "value" ? [field] : field.fields.flatMap(collectLeaves);

/** The columns of a table, from the list in which a footer has its schema: each group is followed by its fields. */
export function readFields(elements: readonly SchemaElement[], dialect: Dialect, budget: Budget): readonly Field[] {
  let at = 0;
  let leaf = 0;
  const next = (definition: number, repetition: number, listed: boolean): Field =>
    budget.nest(() => {
      const top = at === 0;
      const element = elements[at++];
      if (!element) throw new DecodeError(text("Unexpected end of data."));
      const repeated = element.repetition_type === "REPEATED" && !top;
      const level = definition + (element.repetition_type === "REQUIRED" || top ? 0 : 1);
      const depth = repetition + (repeated ? 1 : 0);
      const first = leaf;
      const fields: Field[] = [];
      while (fields.length < (element.num_children ?? 0))
        fields.push(next(level, depth, annotation(element) !== undefined));
      if (element.type) leaf++;
      const bare = listed && repeated && isBare(element, fields);
      const variant = !top && isVariant(element, fields, dialect);
      return {
        name: element.name,
        element,
        shape: variant ? "variant" : detectShape(element, fields),
        dialect,
        repeated,
        definition: level,
        repetition: depth,
        fields: variant ? fields.map(withoutDialect) : fields,
        bare,
        first,
        end: leaf,
      };
    });
  return next(0, 0, false).fields;
}

function isVariant(element: SchemaElement, fields: readonly Field[], { hasPlainVariants }: Dialect): boolean {
  if (element.logical_type?.type !== "VARIANT" && !hasPlainVariants) return false;
  const isPart = ({ name, element: { type, converted_type: converted } }: Field) =>
    name === "typed_value" || (["metadata", "value"].includes(name) && type === "BYTE_ARRAY" && !converted);
  return fields.length > 1 && fields.every(isPart) && fields.some(({ name }) => name === "metadata");
}

/** The bytes in a VARIANT must stay bytes, even if they are readable. */
const withoutDialect = (field: Field): Field => ({ ...field, dialect: {}, fields: field.fields.map(withoutDialect) });

function annotation(element: SchemaElement): "list" | "map" | undefined {
  const type = element.logical_type?.type ?? element.converted_type;
  if (type === "LIST") return "list";
  return type === "MAP" || type === "MAP_KEY_VALUE" ? "map" : undefined;
}

/** A list or map is a group with one field that repeats. A map without values is a list of its keys. */
function detectShape(element: SchemaElement, [item, ...others]: readonly Field[]): Field["shape"] {
  if (element.type) return "value";
  const annotated = annotation(element);
  if (!annotated || !item?.repeated || others.length > 0) return "struct";
  return item.fields.length === 2 ? annotated : annotated === "list" || item.fields.length === 1 ? "list" : "struct";
}

/** The format's rules for lists of older writers: their repeated field is the item itself. */
const isBare = (element: SchemaElement, fields: readonly Field[]): boolean =>
  fields.length === 1 && fields[0]?.repeated === false && element.name !== "array" && !element.name.endsWith("_tuple");

/** The schema as Parquet's own tools write it. */
export function schemaText(root: SchemaElement | undefined, fields: readonly Field[]): string {
  const lines = [`message ${root?.name ?? "schema"} {`];
  const write = (field: Field, indent: string): void => {
    const { element } = field;
    const repetition = (element.repetition_type ?? "OPTIONAL").toLowerCase();
    const annotated = annotationText(element);
    const id = element.field_id === undefined ? "" : ` = ${element.field_id}`;
    const head = `${indent}${repetition} ${physical(element)} ${field.name}${annotated && ` (${annotated})`}${id}`;
    if (element.type) {
      lines.push(`${head};`);
      return;
    }
    lines.push(`${head} {`);
    for (const child of field.fields) write(child, `${indent}  `);
    lines.push(`${indent}}`);
  };
  for (const field of fields) write(field, "  ");
  return [...lines, "}", ""].join("\n");
}

function physical({ type, type_length }: SchemaElement): string {
  if (!type) return "group";
  if (type === "BYTE_ARRAY") return "binary";
  return type === "FIXED_LEN_BYTE_ARRAY" ? `fixed_len_byte_array(${type_length})` : type.toLowerCase();
}

function annotationText({ logical_type: logical, converted_type, precision, scale }: SchemaElement): string {
  if (!logical?.type)
    return converted_type === "DECIMAL" ? `DECIMAL(${precision},${scale ?? 0})` : (converted_type ?? "");
  if (logical.type === "DECIMAL") return `DECIMAL(${logical.precision},${logical.scale})`;
  if (logical.type === "INTEGER") return `INTEGER(${logical.bitWidth},${logical.isSigned})`;
  if (logical.type === "TIME" || logical.type === "TIMESTAMP")
    return `${logical.type}(${logical.unit},${logical.isAdjustedToUTC})`;
  return logical.type;
}
