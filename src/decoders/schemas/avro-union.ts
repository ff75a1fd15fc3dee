import { isRecord } from "../../core/collections/is-record";
import { Tagged } from "../../core/values/decoded";
import { convertAvro, type ReadAvro, withLayout } from "./avro-layout";

export interface Branch {
  /** `long`, or the full name of a record, enum or fixed */
  readonly name: string;
  /** the Avro type whose values this branch's look like, which is `string` for a date */
  readonly shownAs: string;
  readonly fields?: unknown;
  readonly read: ReadAvro;
}

/** Values are shown without their branch, unless another branch could produce the same text. */
export function readUnion(branches: readonly Branch[]): ReadAvro {
  const groups = Map.groupBy(branches, appearance);
  const fractional = branches.filter(({ shownAs }) => FRACTIONAL.has(shownAs));
  const readers = branches.map((branch) => {
    const alike = groups.get(appearance(branch)) ?? [];
    if (branch.fields) return alike.length > 1 || groups.has("map") ? withTypeField(branch) : branch.read;
    return alike[0] === branch ? branch.read : withTag(branch, fractional[0] === branch);
  });
  return withLayout({ kind: "union", branches: readers }, (reader) => {
    const at = reader.at;
    const read = readers[Number(reader.zigzag())];
    if (!read) throw reader.error(at);
    return read(reader);
  });
}

const FRACTIONAL: ReadonlySet<string> = new Set(["float", "double"]);

function appearance({ shownAs, fields }: Branch): string {
  if (Array.isArray(fields)) return JSON.stringify(fields.map((field) => isRecord(field) && field.name).sort());
  if (shownAs === "int" || shownAs === "long" || FRACTIONAL.has(shownAs)) return "number";
  return shownAs === "enum" ? "string" : shownAs === "fixed" ? "bytes" : shownAs;
}

/** A field instead of a wrapper, so that paths to the record's fields stay the same. No Avro name contains `$`. */
const withTypeField = ({ name, read }: Branch): ReadAvro =>
  convertAvro(read, (value) => (value instanceof Map ? new Map([["$type", name], ...value]) : new Tagged(name, value)));

/** @param ownsFractions no earlier branch can hold a fraction, so only whole numbers are ambiguous */
const withTag = ({ name, read }: Branch, ownsFractions: boolean): ReadAvro =>
  convertAvro(read, (value) =>
    ownsFractions && typeof value === "number" && !Number.isInteger(value) ? value : new Tagged(name, value),
  );
