import type { RowGroup, Statistics } from "hyparquet";
import type { Fact } from "../../../core/contract/fact";
import { count, size, text, verbatim } from "../../../core/text";
import { decodedJson } from "../../../core/values/decoded-json";
import { type ColumnBound, type ColumnStatistics, compareBounds } from "../../column-statistics";
import { interpretField } from "./meaning";
import type { Field } from "./schema";

type Bound = bigint | boolean | number | Uint8Array;

/** What the file says of a column: how many values are missing, the least and the greatest, and how much room it takes. */
export function columnFacts(field: Field, groups: readonly RowGroup[]): readonly Fact[] {
  const { bytes, nulls, min, max } = readStatistics(field, groups);
  return [
    ...(bytes === undefined ? [] : [{ label: text("Size"), value: size(bytes) }]),
    ...(nulls === undefined ? [] : [{ label: text("Missing"), value: count(nulls) }]),
    ...(min ? [{ label: text("Minimum"), value: verbatim(min.text) }] : []),
    ...(max ? [{ label: text("Maximum"), value: verbatim(max.text) }] : []),
  ];
}

export function readStatistics(field: Field, groups: readonly RowGroup[]): ColumnStatistics {
  try {
    return mergeChunks(field, groups);
  } catch {
    // Whoever asks wants to show a column, and its statistics may be anything.
    return {};
  }
}

function mergeChunks(field: Field, groups: readonly RowGroup[]): ColumnStatistics {
  const chunks = groups.flatMap((group) => group.columns.slice(field.first, field.end)).map((chunk) => chunk.meta_data);
  const bytes = chunks.reduce((sum, chunk) => sum + Number(chunk?.total_compressed_size ?? 0), 0);
  if (field.shape !== "value" || field.repeated) return { bytes };
  const missing = chunks.map((chunk) => chunk?.statistics?.null_count);
  const nulls = missing.every((one) => one !== undefined) ? missing.reduce((sum, one) => sum + one, 0n) : undefined;
  // A group without values has no bounds.
  const statistics = chunks
    .filter((chunk) => !chunk || chunk.statistics?.null_count !== chunk.num_values)
    .map((chunk) => chunk?.statistics);
  return { bytes, nulls, min: findBound(field, statistics, "min"), max: findBound(field, statistics, "max") };
}

function findBound(
  field: Field,
  all: readonly (Statistics | undefined)[],
  side: "min" | "max",
): ColumnBound | undefined {
  const { element } = field;
  const decimal = element.converted_type === "DECIMAL" || element.logical_type?.type === "DECIMAL";
  // hyparquet gives decimals as numbers, which are exact up to 15 digits.
  if (decimal && (element.precision ?? 99) > 15) return undefined;
  if (element.type === "INT96" || (element.type === "FIXED_LEN_BYTE_ARRAY" && !decimal)) return undefined;
  let found: Bound | undefined;
  for (const one of all) {
    const value = one?.[`${side}_value`];
    // A long text may be cut.
    if (!isBound(value) || one?.[`is_${side}_value_exact`] === false) return undefined;
    if (found === undefined || (side === "min" ? compareBounds(value, found) < 0 : compareBounds(value, found) > 0))
      found = value;
  }
  if (found === undefined) return undefined;
  if (decimal) return { key: found, text: Number(found).toFixed(element.scale ?? 0) };
  const meant = interpretField(field).of(found);
  const key = typeof meant === "number" || typeof meant === "bigint" ? meant : found;
  return { key, text: typeof meant === "string" ? meant : decodedJson(meant) };
}

/** Some writers take NaN for the greatest number. */
const isBound = (value: unknown): value is Bound =>
  value instanceof Uint8Array || (["bigint", "boolean", "number"].includes(typeof value) && !Number.isNaN(value));
