// Gives conditions and counts a few fields of a row, without the JSON of all its columns.
import type { SearchProjection } from "../../../core/contract/search";
import type { Decoded } from "../../../core/values/decoded";
import { decodedLine } from "../../../core/values/decoded-json";
import { listTopNames } from "../../kit/search/bulk-count";
import { parseGeneratedJson } from "../../kit/search/read-value";
import type { Cell } from "../client/frames";
import type { ResultColumns } from "../client/result-columns";
import type { CqlType } from "../client/types";
import { decodeCell, isShort } from "../client/values";
import { MAX_JSON_LENGTH } from "../documents/document";

/** The columns with these names, as the row's JSON has them. Undefined if they need a decoder. */
export function pickFields(
  { all, own }: ResultColumns,
  cells: readonly Cell[],
  names: ReadonlySet<string>,
): Decoded | undefined {
  const fields = new Map<Decoded, Decoded>();
  for (const [index, { name, type }] of all.entries()) {
    if (!names.has(name)) continue;
    const value = decodeCell(cells[index] ?? null, type, own);
    if (type.name === "blob" && value !== null) return undefined;
    const field = toJsonField(value);
    if (field === undefined) return undefined;
    fields.set(name, field);
  }
  return fields;
}

/** A decoded cell as parsing the row's JSON returns it. Undefined if it is beyond the parser's limits. */
export function toJsonField(value: Decoded): Decoded | undefined {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return value;
  if (Number.isSafeInteger(value) && !Object.is(value, -0)) return value;
  return parseGeneratedJson(decodedLine(value, MAX_JSON_LENGTH));
}

/** Types that are nested more deeply count as binary. */
const MAX_DEPTH = 5;

/** Returns a test for rows that cannot match. It keeps those with bytes, which are a gap if they cannot be decoded. */
export function compileExclusion(
  columns: ResultColumns,
  projection: SearchProjection,
): (cells: readonly Cell[]) => boolean {
  const mayHaveBytes = (type: CqlType, depth: number): boolean => {
    const parts = columns.own.get(type.name)?.map(([, inner]) => inner) ?? type.of;
    return parts.length ? depth > MAX_DEPTH || parts.some((part) => mayHaveBytes(part, depth + 1)) : !isShort(type);
  };
  const binary = columns.all.flatMap(({ type }, at) => (mayHaveBytes(type, 0) ? at : []));
  const names = listTopNames(projection.paths.map((path) => path.join(".")));
  return (cells) => {
    const fields = binary.some((at) => cells[at]) ? undefined : pickFields(columns, cells, names);
    return fields !== undefined && projection.excludes(fields);
  };
}
