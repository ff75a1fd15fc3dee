// The key of an equality delete, which is the same whichever file format has stored its cells.

import { hash } from "node:crypto";
import { text } from "../../../core/text";
import { Decimal, type Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { DecodeError } from "../../budget";
import type { SchemaField } from "./snapshot";

/** A longer key is replaced by its digest, which bounds the memory. */
const MAX_KEY_LENGTH = 48;

/** The compared form of a cell that is not null. Undefined if the cell is not of the column's type. */
type Normalize = (cell: Decoded) => Decoded | undefined;

const NORMALIZERS: readonly (readonly [type: RegExp, normalize: Normalize])[] = [
  [/^(int|long|float|double)$/, (cell) => (typeof cell === "number" || typeof cell === "bigint" ? cell : undefined)],
  [/^boolean$/, (cell) => (typeof cell === "boolean" ? cell : undefined)],
  [/^decimal/, (cell) => (cell instanceof Decimal ? cell : undefined)],
  // A partition value may have a zone that its column lacks.
  [/^timestamp/, (cell) => (typeof cell === "string" ? cell.replace(/Z$/, "") : undefined)],
  [/^(date|time|uuid)$/, (cell) => (typeof cell === "string" ? cell : undefined)],
];

/** For strings and binary types. Parquet gives text for bytes that are readable, where ORC and Avro give bytes. */
function normalizeBytes(cell: Decoded): Decoded | undefined {
  if (cell instanceof Uint8Array) return Buffer.from(cell).toString("latin1");
  if (typeof cell !== "string") return undefined;
  return Buffer.byteLength(cell) === cell.length ? cell : Buffer.from(cell).toString("latin1");
}

/**
 * Gives a value that is the same for equal cells, where null equals null. It throws a `DecodeError` for a cell of
 * another type, since that would equal no key, and its row would stay.
 * @param fields The compared columns. A struct has only its compared field.
 */
export function compileKey(fields: readonly SchemaField[]): (cells: readonly Decoded[]) => unknown {
  const readers = fields.map(compileLeaf);
  return (cells) => {
    const leaves = readers.map((read, at) => read(cells[at] ?? null));
    const [first = null] = leaves;
    if (leaves.length === 1 && typeof first === "number") return Object.is(first, -0) ? "-0" : first;
    const written = decodedJson(leaves.length === 1 ? first : leaves);
    return written.length > MAX_KEY_LENGTH ? hash("sha256", written, "base64") : written;
  };
}

function compileLeaf(field: SchemaField): (cell: Decoded) => Decoded {
  const {
    type,
    fields: [inner],
  } = field;
  if (inner) {
    const readInner = compileLeaf(inner);
    // The field of a struct that is null counts as null.
    return (cell) => readInner(cell instanceof Map ? (cell.values().next().value ?? null) : cell);
  }
  const normalize = NORMALIZERS.find(([types]) => types.test(type))?.[1] ?? normalizeBytes;
  return (cell) => {
    const leaf = cell === null ? null : normalize(cell);
    if (leaf !== undefined) return leaf;
    throw new DecodeError(
      text("A key is not stored as {0}, so the deleted rows are unknown. Query the table in Spark.", type),
    );
  };
}
