import type { Decoded } from "../../core/values/decoded";
import type { Reader } from "../reader";
import type { TimeType } from "../times";

/** Reads one value of a schema. */
export type ReadAvro = (reader: Reader) => Decoded;

export interface AvroField {
  readonly name: string;
  readonly read: ReadAvro;
}

/** What the bytes of a scalar stand for. */
export type AvroMeaning =
  | { readonly kind: "null" | "string" | "integer" | "float" | "double" | "uuid" }
  | { readonly kind: "decimal"; readonly scale: number }
  | TimeType;

/** How a type is stored, so that its values can be skipped or used without decoding them. */
export type AvroLayout = (
  | { readonly kind: "boolean" | "varint" | "sized" }
  | { readonly kind: "fixed"; readonly size: number }
  | { readonly kind: "enum"; readonly symbols: readonly string[] }
  | { readonly kind: "record"; readonly fields: readonly AvroField[] }
  | { readonly kind: "union"; readonly branches: readonly ReadAvro[] }
  | { readonly kind: "array" | "map"; readonly item: ReadAvro }
) & {
  readonly meaning?: AvroMeaning;
  /** true: the value is changed after it is read, so the layout only serves to skip it */
  readonly isConverted?: boolean;
};

const layouts = new WeakMap<ReadAvro, AvroLayout | undefined>();

/** Undefined for a name that is used before its definition ends, and for `big-decimal`. */
export const getLayout = (read: ReadAvro): AvroLayout | undefined => layouts.get(read);

export function withLayout(layout: AvroLayout | undefined, read: ReadAvro): ReadAvro {
  layouts.set(read, layout);
  return read;
}

export function convertAvro(read: ReadAvro, convert: (value: Decoded) => Decoded): ReadAvro {
  const layout = getLayout(read);
  return withLayout(layout && { ...layout, isConverted: true }, (reader) => convert(read(reader)));
}

/** The layout of a type whose values are shown as they are stored. */
export function getPlainLayout(read: ReadAvro): AvroLayout | undefined {
  const layout = getLayout(read);
  return layout?.isConverted ? undefined : layout;
}

/** The fields of a record, if each is a member of the decoded value. */
export function listPlainFields(read: ReadAvro): readonly AvroField[] | undefined {
  const layout = getPlainLayout(read);
  if (layout?.kind !== "record") return undefined;
  return new Set(layout.fields.map(({ name }) => name)).size === layout.fields.length ? layout.fields : undefined;
}
