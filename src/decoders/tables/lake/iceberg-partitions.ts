import type { Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { listIn, member, numberIn } from "./metadata";
import type { SchemaField } from "./snapshot";

export interface PartitionSpec {
  /** For each field of the spec, the column whose unchanged value it holds, if any. */
  readonly identityColumns: readonly (string | undefined)[];
  readonly isUnpartitioned: boolean;
  /** A text that is equal for the files of one partition. */
  identify(file: unknown): string;
}

const DAY_MS = 86_400_000;

/** @param file The `data_file` of a manifest's entry. */
export function listPartitionValues(file: unknown): readonly Decoded[] {
  const partition = member(file, "partition");
  return partition instanceof Map ? [...partition.values()] : [];
}

/** Undefined if the metadata lacks the spec. With a wrong one, a condition would rule out files by another column. */
export function readPartitionSpec(
  metadata: Decoded,
  specId: number | undefined,
  columns: readonly SchemaField[],
): PartitionSpec | undefined {
  const specs = listIn(metadata, "partition-specs");
  const spec = specs.find((one) => numberIn(one, "spec-id") === specId);
  if (!spec && specs.length > 1) return undefined;
  const fields = spec ? listIn(spec, "fields") : listIn(metadata, "partition-spec");
  const transforms = fields.map((field) => member(field, "transform"));
  // Some writers store a day as a date, and others as its number.
  const normalize = (value: Decoded, at: number) =>
    transforms[at] === "day" && typeof value === "string" ? Date.parse(value) / DAY_MS : value;
  return {
    identityColumns: fields.map((field, at) =>
      transforms[at] === "identity" ? columns.find(({ id }) => id === member(field, "source-id"))?.name : undefined,
    ),
    isUnpartitioned: transforms.every((transform) => transform === "void"),
    identify: (file) => `${specId} ${decodedJson(listPartitionValues(file).map(normalize))}`,
  };
}
