import type { Gap } from "../../../core/contract/coverage";
import { gap } from "../../../core/coverage";
import { count, text, verbatim } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { parseJson } from "../../values/json";
import { type Part, skip } from "../parts";
import { type AddedFile, replayLog } from "./delta-log";
import { parseLiteral } from "./literal";
import { listIn, member, missing, numberIn, requireString, stringIn } from "./metadata";
import { OUTSIDE, type SchemaField, type Snapshot, type SnapshotRequest } from "./snapshot";

const MAX_READER_VERSION = 3;

/** Deletion vectors are reported only if a file has one. */
const KNOWN_FEATURES: ReadonlySet<unknown> = new Set([
  "columnMapping",
  "deletionVectors",
  "timestampNtz",
  "typeWidening",
  "typeWidening-preview",
  "v2Checkpoint",
  "vacuumProtocolCheck",
]);

/** The latest version of a Delta Lake table. */
export async function deltaSnapshot(request: SnapshotRequest): Promise<Snapshot> {
  const { version, added, metaData = missing("metaData"), protocol = missing("protocol") } = await replayLog(request);
  const schema = parseJson(requireString(metaData, "schemaString"));
  const fields = parseFields(schema, mappingMode(metaData, protocol));
  if (fields.length === 0) missing("fields");
  const names = listIn(metaData, "partitionColumns").map((name) => String(name).toLowerCase());
  const partitions = fields.filter(({ name }) => names.includes(name.toLowerCase()));
  const files = [...added.values()];
  return {
    // The log decides partition values, even if a file has such a column.
    fields: fields.map((field) => (partitions.includes(field) ? { ...field, id: undefined, storedNames: [] } : field)),
    schema: decodedJson(schema),
    parts: files.map((file) => buildPart(file, partitions)),
    facts: [{ label: text("Version"), value: verbatim(String(version)) }],
    gaps: [...unapplied(protocol, files)],
  };
}

/** The property only counts if the protocol enables the feature. */
function mappingMode(metaData: unknown, protocol: unknown): string {
  const isEnabled =
    numberIn(protocol, "minReaderVersion") === 2 || listIn(protocol, "readerFeatures").includes("columnMapping");
  const mode = stringIn(member(metaData, "configuration"), "delta.columnMapping.mode");
  return isEnabled && mode ? mode.toLowerCase() : "none";
}

function parseFields(type: unknown, mode: string): readonly SchemaField[] {
  const parseField = (name: string, inner: unknown, metadata?: unknown): SchemaField => ({
    name,
    type: typeof inner === "string" ? inner : requireString(inner, "type"),
    fields: parseFields(inner, mode),
    storedNames: [(mode !== "none" && stringIn(metadata, "delta.columnMapping.physicalName")) || name],
    ...(mode === "id" && { id: numberIn(metadata, "delta.columnMapping.id") }),
    ...(inner === "timestamp" && { zone: "Z" }),
  });
  return [
    ...["elementType", "keyType", "valueType"]
      .filter((name) => member(type, name))
      .map((name) => parseField(name, member(type, name))),
    ...listIn(type, "fields").map((one) =>
      parseField(requireString(one, "name"), member(one, "type"), member(one, "metadata")),
    ),
  ];
}

function buildPart(
  { path, isOutside, size, rows, partitionValues }: AddedFile,
  partitions: readonly SchemaField[],
): Part {
  const keys = new Map<string, Decoded>();
  for (const { name, type, storedNames } of partitions) {
    const written = stringIn(partitionValues, storedNames[0] ?? name);
    // An empty string is null, whatever the type.
    keys.set(name, written ? parseLiteral(written, type) : null);
  }
  const part = { path, size, rows, keys };
  return isOutside ? skip(part, OUTSIDE) : part;
}

function* unapplied(protocol: unknown, files: readonly AddedFile[]): Generator<Gap> {
  const version = numberIn(protocol, "minReaderVersion") ?? missing("minReaderVersion");
  const unknown = listIn(protocol, "readerFeatures").filter((feature) => !KNOWN_FEATURES.has(feature));
  if (version > MAX_READER_VERSION) unknown.push(`minReaderVersion ${version}`);
  if (unknown.length > 0)
    yield gap(
      text(
        "Rows may be wrong or missing: these {0} features are not supported: {1}.",
        "Delta Lake",
        unknown.join(", "),
      ),
    );
  const deleted = files.reduce((sum, file) => sum + file.deleted, 0);
  if (deleted > 0)
    yield gap(
      text("Delta Lake deletion vectors are not applied. Deleted rows that are still shown: {0}.", count(deleted)),
    );
}
