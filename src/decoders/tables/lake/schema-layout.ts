import { formatUuid } from "../../../core/binary/uuid";
import { text } from "../../../core/text";
import { Decimal, type Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { DecodeError } from "../../budget";
import { findMember } from "../../struct-paths";
import type { StoredField, Table } from "../../table";
import { isoTimeOfDay } from "../../times";
import type { CellSource, Convert, Layout, LeafSource } from "../directory/layout";
import type { Part } from "../parts";
import type { SchemaField, Snapshot } from "./snapshot";

const NUMERIC = /^(byte|short|int|integer|long|float|double|decimal\(.*)$/;

/** Projects files that were written with any earlier schema onto the schema of a snapshot. */
export function schemaLayout({ fields, schema, facts, remarks }: Snapshot): Layout {
  const hasVariants = fields.some(hasVariant);
  return {
    columns: fields.map((field) => ({ name: field.name, type: typeText(field), numeric: NUMERIC.test(field.type) })),
    schema: { text: schema, language: "json" },
    facts,
    remarks,
    adopt: (file) => file.inSnapshot?.(hasVariants) ?? file,
    findPartitionCells({ keys }, columns) {
      const cells = new Map<number, Decoded>();
      for (const column of columns) {
        const field = fields[column];
        const value = field && keys.get(field.name);
        if (field && value !== undefined && equalsCells(field, value)) cells.set(column, value);
      }
      return cells;
    },
    bind: (file, { keys }) => bindFields(file, fields, keys),
  };
}

/** Where a file has these fields of its table. @param keys The values of its partition. */
export function bindFields(file: Table, fields: readonly SchemaField[], keys?: Part["keys"]): readonly CellSource[] {
  const stored = file.storedFields?.();
  if (!stored) throw new DecodeError(text("This is not a supported table format."));
  if (!hasIds(stored) && fields.every(({ storedNames }) => storedNames.length === 0))
    throw new DecodeError(text("It has no field ids, and the table has no name mapping."));
  return fields.map(sourceIn(stored, keys));
}

/**
 * Whether a partition value is exactly what the rows have. Iceberg's files store the column too, and a manifest may
 * spell a time, a decimal or a UUID in another way than they do.
 */
function equalsCells({ id, storedNames, type }: SchemaField, value: Decoded): boolean {
  if (value === null || (id === undefined && storedNames.length === 0)) return true;
  return typeof value === "string" ? /^(string|date)$/.test(type) : /^(int|long|boolean)$/.test(type);
}

function typeText({ type, fields }: SchemaField): string {
  const inner = fields.map((field) => (type === "struct" ? `${field.name}: ${typeText(field)}` : typeText(field)));
  return inner.length > 0 ? `${type}<${inner.join(", ")}>` : type;
}

const hasVariant = ({ type, fields }: SchemaField): boolean => type === "variant" || fields.some(hasVariant);

const hasIds = (stored: readonly StoredField[]): boolean => stored.some(({ id }) => id !== undefined);

/** Where ids exist, names do not count: a column that was dropped and added again must not show its old values. */
function sourceIn(stored: readonly StoredField[], keys?: Part["keys"]): (field: SchemaField) => CellSource {
  const byId = hasIds(stored) && new Map(stored.map(({ id }, index) => [id, index]));
  const byName = new Map(stored.map(({ name }, index) => [name, index]));
  const byFoldedName = new Map(stored.map(({ name }, index) => [name.toLowerCase(), index]));
  const named = (name: string) => byName.get(name) ?? byFoldedName.get(name.toLowerCase()) ?? [];
  return (field) => {
    const [index = -1] = byId && field.id !== undefined ? [byId.get(field.id)] : field.storedNames.flatMap(named);
    if (index < 0) return { value: keys?.has(field.name) ? keys.get(field.name) : (field.initial ?? null) };
    const convert = converter(field, stored[index]);
    if (convert === unchanged) return { index };
    return { index, convert, findLeaf: (path) => findLeaf(field, stored[index]?.fields ?? [], path) };
  };
}

function findLeaf({ type, fields }: SchemaField, stored: readonly StoredField[], path: string): LeafSource | undefined {
  const found = type === "struct" ? findMember(fields, path) : undefined;
  if (typeof found !== "object") return undefined;
  const { member, rest } = found;
  const isLeaf = rest === "" && member.fields.length === 0;
  const source = sourceIn(stored)(member);
  if ("value" in source) {
    const sibling = isLeaf ? stored.find((one) => one.fields.length === 0) : undefined;
    return sibling && { path: `.${sibling.name}`, value: source.value ?? null };
  }
  const own = stored[source.index] as StoredField;
  const below = isLeaf ? { path: "", convert: source.convert } : findLeaf(member, own.fields, rest);
  return below && { ...below, path: `.${own.name}${below.path}` };
}

const unchanged: Convert = (value) => value;

function converter(field: SchemaField | undefined, stored: StoredField | undefined): Convert {
  if (!field || !stored) return unchanged;
  const inner = (index: number) => converter(field.fields[index], stored.fields[index]);
  switch (field.type) {
    case "struct":
      return structConverter(field.fields, stored.fields);
    case "array":
    case "list": {
      const element = inner(0);
      return (value) => (Array.isArray(value) ? value.map(element) : value);
    }
    case "map":
      return mapConverter(inner(0), inner(1));
    case "uuid":
      return (value) => (value instanceof Uint8Array && value.length === 16 ? formatUuid(value) : value);
    case "time":
      // ORC has no such type, and stores microseconds.
      return (value) => (typeof value === "number" ? isoTimeOfDay(value, 6) : value);
    case "double":
      // A float is shown with its fewest digits, which would be another double.
      return stored.type === "float" ? (value) => (typeof value === "number" ? Math.fround(value) : value) : unchanged;
    default:
      return field.zone === undefined ? scaleConverter(field.type, stored.type) : timeConverter(field.zone);
  }
}

/**
 * INT96 does not say that a time is in UTC, and Iceberg's Avro says so of all times, so the table's column decides.
 * A date is from before the column was widened.
 */
const timeConverter =
  (zone: string): Convert =>
  (value) =>
    typeof value === "string"
      ? value.replace(/(?<=-\d\d)(?:(T[\d:.]+)Z?)?$/, (_, clock = "T00:00:00") => clock + zone)
      : value;

const readScale = (type: string): number => Number(/^decimal\(\d+, ?(\d\d?)\)$/.exec(type)?.[1] ?? 0);

/** Adds the decimal places that an integer or a decimal has gained by widening. */
function scaleConverter(type: string, storedType = ""): Convert {
  const [scale, storedScale] = [readScale(type), readScale(storedType)];
  if (scale <= storedScale || !/^(int\d+|decimal\(.*)$/.test(storedType)) return unchanged;
  const added = (storedScale === 0 ? "." : "") + "0".repeat(scale - storedScale);
  return (value) => (value === null ? value : new Decimal(decodedJson(value) + added));
}

function structConverter(fields: readonly SchemaField[], stored: readonly StoredField[]): Convert {
  const findSource = sourceIn(stored);
  const members = fields.map((field) => ({ name: field.name, source: findSource(field) }));
  const isAsStored = members.every(
    ({ name, source }, at) => "index" in source && source.index === at && !source.convert && name === stored[at]?.name,
  );
  if (isAsStored && members.length === stored.length) return unchanged;
  const read = (struct: ReadonlyMap<Decoded, Decoded>, source: CellSource): Decoded => {
    if ("value" in source) return source.value ?? null;
    const { index, convert = unchanged } = source;
    return convert(struct.get(stored[index]?.name ?? "") ?? null);
  };
  return (value) =>
    value instanceof Map ? new Map(members.map(({ name, source }) => [name, read(value, source)])) : value;
}

function mapConverter(convertKey: Convert, convertItem: Convert): Convert {
  return (value) => {
    if (!(value instanceof Map) && !Array.isArray(value)) return value;
    const pairs: readonly (readonly Decoded[])[] =
      value instanceof Map ? [...value] : value.filter((pair) => pair instanceof Map).map((pair) => [...pair.values()]);
    const map = new Map(pairs.map(([key = null, item = null]) => [convertKey(key), convertItem(item)]));
    // A list of pairs with a repeated key stays a list.
    return Array.isArray(value) && map.size < value.length ? value : map;
  };
}
