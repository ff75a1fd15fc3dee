import type { Gap } from "../../../core/contract/coverage";
import type { TableRemark } from "../../../core/contract/search";
import { text, verbatim } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { parseJson } from "../../values/json";
import { type Part, skip } from "../parts";
import { DeletionVectors } from "./deletion-vectors";
import { type AddedFile, type DeltaState, replayLog } from "./delta-log";
import { parseLiteral } from "./literal";
import { listIn, member, missing, numberIn, requireString, stringIn, timeIn } from "./metadata";
import { PartitionFolder } from "./partition-folder";
import type { SchemaField, Snapshot } from "./snapshot";
import { isRequested, OUTSIDE, type SnapshotRequest, unsupportedFeatures } from "./table-log";

const MAX_READER_VERSION = 3;

/** The reader features of PROTOCOL.md, except for `catalogManaged`: only its catalog knows the latest commits of such a table. */
const KNOWN_FEATURES: ReadonlySet<unknown> = new Set([
  "columnMapping",
  "deletionVectors",
  "timestampNtz",
  "typeWidening",
  "typeWidening-preview",
  "v2Checkpoint",
  "vacuumProtocolCheck",
  "variantShredding",
  "variantShredding-preview",
  "variantType",
  "variantType-preview",
]);

/** The latest version of a Delta Lake table. A partition folder stands for its partition, wherever the files are. */
export async function deltaSnapshot(request: SnapshotRequest): Promise<Snapshot> {
  const folder = new PartitionFolder(request);
  const isInFolder = (path: string | undefined): boolean => {
    if (isRequested(request, path)) return true;
    folder.noteOther(path);
    return false;
  };
  const byPath = await replayLog({ ...request, isWanted: isInFolder });
  const isInPartition = folder.hasStrays ? compilePartitionTest(folder, byPath) : undefined;
  if (!isInPartition) return buildSnapshot(request, byPath, folder.listGaps());
  // The test needs the schema, which may come last in the log. Keeping all files until then could exceed their limit.
  const byValues = await replayLog({ ...request, isWanted: (_, values) => isInPartition(values) });
  return buildSnapshot(request, byValues, []);
}

/** Tests the partition values of a file. Undefined if the folder has a name that is no partition column any more. */
function compilePartitionTest({ keys }: PartitionFolder, state: DeltaState) {
  const { partitions } = readSchema(state);
  const [sample] = state.added.values();
  const wanted = new Map<SchemaField, string>();
  for (const [name, written] of keys) {
    // A column that was renamed keeps its first name in folders.
    const field =
      partitions.find(({ storedNames }) => storedNames[0] === name) ?? partitions.find((one) => one.name === name);
    // The name of a folder has a timestamp in an unknown zone.
    if (!field || (!sample && field.zone === "Z")) return undefined;
    wanted.set(
      field,
      decodedJson(sample ? readPartitionValue(sample.partitionValues, field) : parsePartitionValue(written, field)),
    );
  }
  const pairs = [...wanted];
  return (values: unknown): boolean =>
    pairs.every(([field, value]) => decodedJson(readPartitionValue(values, field)) === value);
}

function readSchema({ metaData = missing("metaData"), protocol = missing("protocol") }: DeltaState) {
  const schema = parseJson(requireString(metaData, "schemaString"));
  const fields = parseFields(schema, mappingMode(metaData, protocol));
  if (fields.length === 0) missing("fields");
  const names = listIn(metaData, "partitionColumns").map((name) => String(name).toLowerCase());
  return { schema, fields, partitions: fields.filter(({ name }) => names.includes(name.toLowerCase())) };
}

function buildSnapshot(request: SnapshotRequest, state: DeltaState, gaps: readonly Gap[]): Snapshot {
  const { version, added, commitInfo, protocol } = state;
  checkProtocol(protocol);
  const { schema, fields, partitions } = readSchema(state);
  const vectors = new DeletionVectors(request.files, request.root);
  return {
    // The log decides partition values, even if a file has such a column.
    fields: fields.map((field) => (partitions.includes(field) ? { ...field, id: undefined, storedNames: [] } : field)),
    schema: decodedJson(schema),
    parts: [...added.values()].map((file) => buildPart(file, partitions, vectors)),
    facts: [{ label: text("Version"), value: verbatim(String(version)) }],
    commit: {
      version,
      operation: stringIn(commitInfo, "operation"),
      at: timeIn(commitInfo, "inCommitTimestamp") ?? timeIn(commitInfo, "timestamp"),
    },
    remarks: partitions.flatMap((field) => explainZone(field, state) ?? []),
    gaps,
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
    ...(inner === "timestamp_ntz" && { zone: "" }),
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
  { path, isOutside, size, rows, partitionValues, vector }: AddedFile,
  partitions: readonly SchemaField[],
  vectors: DeletionVectors,
): Part {
  const keys = new Map(partitions.map((field) => [field.name, readPartitionValue(partitionValues, field)]));
  const deleted = vector?.cardinality ?? 0;
  const part: Part = {
    path,
    size,
    keys,
    rows: rows !== undefined && rows >= deleted ? rows - deleted : undefined,
    readDeleted: vector && (({ total = 0 }, signal) => vectors.read(vector, total, signal)),
  };
  return isOutside ? skip(part, OUTSIDE) : part;
}

const findPartitionText = (values: unknown, { name, storedNames }: SchemaField): string | undefined =>
  stringIn(values, storedNames[0] ?? name);

const readPartitionValue = (values: unknown, field: SchemaField): Decoded =>
  parsePartitionValue(findPartitionText(values, field), field);

/** An empty string is null, whatever the type. An instant without a zone is taken as UTC: see `explainZone`. */
function parsePartitionValue(written: string | null | undefined, { type, zone }: SchemaField): Decoded {
  if (!written) return null;
  return parseLiteral(zone === "Z" && lacksZone(written) ? `${written}Z` : written, type);
}

const lacksZone = (written = ""): boolean => /^[\d-]{10}[ T][\d:.]+$/.test(written);

/** The protocol lets a writer use its own zone without naming it. That of delta-rs is UTC, and Spark's that of its session. */
function explainZone(field: SchemaField, { added, deltaRsCommits }: DeltaState): TableRemark | undefined {
  const isGuessed = ({ partitionValues, addedBy }: AddedFile) =>
    !deltaRsCommits.has(addedBy) && lacksZone(findPartitionText(partitionValues, field));
  if (field.zone !== "Z" || ![...added.values()].some(isGuessed)) return undefined;
  return {
    timesIn: field.name,
    text: text(
      "The log does not record the zone of the partition column “{0}”. UTC is a guess: Spark uses the zone of its session.",
      field.name,
    ),
  };
}

function checkProtocol(protocol: unknown): void {
  const version = numberIn(protocol, "minReaderVersion") ?? missing("minReaderVersion");
  const unknown = listIn(protocol, "readerFeatures").filter((feature) => !KNOWN_FEATURES.has(feature));
  if (version > MAX_READER_VERSION) unknown.push(`minReaderVersion ${version}`);
  if (unknown.length > 0) throw unsupportedFeatures(unknown);
}
