import type { RowGroup, Statistics } from "hyparquet";
import type { Fact } from "../../../core/contract/system";
import { count, size, text, verbatim } from "../../../core/text";
import { decodedJson } from "../../../core/values/decoded-json";
import { interpretField } from "./meaning";
import type { Field } from "./schema";

type Bound = bigint | boolean | number | Uint8Array;

/** What the file says of a column: how many values are missing, the least and the greatest, and how much room it takes. */
export function columnFacts(field: Field, groups: readonly RowGroup[]): readonly Fact[] {
  try {
    return readFacts(field, groups);
  } catch {
    // Whoever asks wants to show a column, and its statistics may be anything.
    return [];
  }
}

function readFacts(field: Field, groups: readonly RowGroup[]): readonly Fact[] {
  const chunks = groups.flatMap((group) => group.columns.slice(field.first, field.end)).map((chunk) => chunk.meta_data);
  const stored = chunks.reduce((sum, chunk) => sum + Number(chunk?.total_compressed_size ?? 0), 0);
  const facts: Fact[] = [{ label: text("Size"), value: size(stored) }];
  if (field.shape !== "value" || field.repeated) return facts;
  const missing = chunks.map((chunk) => chunk?.statistics?.null_count);
  if (missing.every((one) => one !== undefined))
    facts.push({ label: text("Missing"), value: count(missing.reduce((sum, one) => sum + one, 0n)) });
  // A group without values has no bounds.
  const statistics = chunks
    .filter((chunk) => !chunk || chunk.statistics?.null_count !== chunk.num_values)
    .map((chunk) => chunk?.statistics);
  for (const [label, bound] of [
    [text("Minimum"), formatBound(field, statistics, "min")],
    [text("Maximum"), formatBound(field, statistics, "max")],
  ] as const)
    if (bound !== undefined) facts.push({ label, value: verbatim(bound) });
  return facts;
}

function formatBound(field: Field, all: readonly (Statistics | undefined)[], side: "min" | "max"): string | undefined {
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
    if (found === undefined || (side === "min" ? compare(value, found) < 0 : compare(value, found) > 0)) found = value;
  }
  if (found === undefined) return undefined;
  if (decimal) return Number(found).toFixed(element.scale ?? 0);
  const meant = interpretField(field).of(found);
  return typeof meant === "string" ? meant : decodedJson(meant);
}

/** Some writers take NaN for the greatest number. */
const isBound = (value: unknown): value is Bound =>
  value instanceof Uint8Array || (["bigint", "boolean", "number"].includes(typeof value) && !Number.isNaN(value));

const compare = (a: Bound, b: Bound): number =>
  a instanceof Uint8Array && b instanceof Uint8Array ? Buffer.compare(a, b) : a < b ? -1 : a > b ? 1 : 0;
