import { gap } from "../../../core/coverage";
import { count, text, verbatim } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { DecodeError } from "../../budget";
import { resolveInside } from "../directory/paths";
import { type Part, skip } from "../parts";
import { findReferencedPath, IcebergDeletes, type ManifestEntry } from "./iceberg-deletes";
import { chooseMetadata } from "./iceberg-metadata";
import { listPartitionValues, readPartitionSpec } from "./iceberg-partitions";
import { currentSchema } from "./iceberg-schema";
import {
  forEachFile,
  listIn,
  type MetadataFile,
  member,
  missing,
  numberIn,
  records,
  requireString,
  stringIn,
  timeIn,
} from "./metadata";
import { PartitionFolder } from "./partition-folder";
import type { SchemaField, Snapshot } from "./snapshot";
import { checkFileCount, isRequested, OUTSIDE, type SnapshotRequest, unsupportedFeatures } from "./table-log";

const MAX_FORMAT_VERSION = 3;
/** `status` of a manifest entry whose file was removed */
const DELETED = 2;
/** `content` of a file of rows; all others hold deletes */
const DATA = 0;

interface Manifest extends MetadataFile {
  readonly specId?: number;
  /** The sequence number that its new entries inherit. */
  readonly sequence?: number;
  readonly hasDeletes?: boolean;
}

const MANIFEST_FIELDS = ["manifest_path", "partition_spec_id", "sequence_number", "content"];

/** The current snapshot of an Iceberg table's main branch. */
export async function icebergSnapshot(request: SnapshotRequest): Promise<Snapshot> {
  const { metadata, name, doubt, remark } = await chooseMetadata(request);
  const version = numberIn(metadata, "format-version") ?? missing("format-version");
  if (version > MAX_FORMAT_VERSION) throw unsupportedFeatures([`format-version ${version}`]);
  const { fields, schema } = currentSchema(metadata);
  const snapshot = currentSnapshot(metadata);
  const manifests = snapshot ? await listManifests(request, metadata, snapshot) : [];
  const { parts, gaps, dataFiles, deleteFiles } = await readManifests(request, metadata, manifests, fields);
  const warnings = doubt ? [doubt] : [];
  // Avro that is cut between two blocks looks complete.
  const readTotal = (name: string) => Number(stringIn(member(snapshot, "summary"), name));
  const allData = readTotal("total-data-files");
  const allDeletes = readTotal("total-delete-files");
  if (deleteFiles < allDeletes)
    throw new DecodeError(
      text("The Iceberg manifests list only {0} of {1} delete files.", count(deleteFiles), count(allDeletes)),
    );
  if (dataFiles < allData)
    warnings.push(text("The Iceberg manifests list only {0} of {1} data files.", count(dataFiles), count(allData)));
  const facts = [{ label: text("Metadata file"), value: verbatim(name) }];
  if (snapshot) facts.push({ label: text("Snapshot"), value: verbatim(String(member(snapshot, "snapshot-id"))) });
  const commit = {
    metadataFile: name,
    operation: stringIn(member(snapshot, "summary"), "operation"),
    at: timeIn(snapshot, "timestamp-ms"),
  };
  const remarks = remark && [{ text: remark }];
  return { fields, schema, parts, facts, commit, remarks, gaps: [...warnings.map((why) => gap(why)), ...gaps] };
}

/** Undefined for a table that was never written to. */
function currentSnapshot(metadata: Decoded): unknown {
  const id = member(metadata, "current-snapshot-id") ?? -1;
  if (id === -1) return undefined;
  return (
    listIn(metadata, "snapshots").find((one) => member(one, "snapshot-id") === id) ?? missing("current-snapshot-id")
  );
}

async function listManifests(
  request: SnapshotRequest,
  metadata: Decoded,
  snapshot: unknown,
): Promise<readonly Manifest[]> {
  const fileAt = (written: string): MetadataFile => {
    const path = resolveInside(request.root, written, stringIn(metadata, "location"));
    if (path === undefined) throw new DecodeError(text("{0}: {1}", written, OUTSIDE));
    return { path, size: 0 };
  };
  // Version 1 may list the manifests in the snapshot itself.
  if (member(snapshot, "manifests")) return listIn(snapshot, "manifests").map((path) => fileAt(String(path)));
  const manifests: Manifest[] = [];
  await forEachFile(request, [fileAt(requireString(snapshot, "manifest-list"))], async (source) => {
    for await (const entry of records(source, "avro", MANIFEST_FIELDS, request.signal)) {
      const manifest = {
        ...fileAt(requireString(entry, "manifest_path")),
        specId: numberIn(entry, "partition_spec_id"),
        sequence: numberIn(entry, "sequence_number"),
        hasDeletes: (member(entry, "content") ?? DATA) !== DATA,
      };
      checkFileCount(manifests.push(manifest));
    }
  });
  return manifests;
}

async function readManifests(
  request: SnapshotRequest,
  metadata: Decoded,
  manifests: readonly Manifest[],
  fields: readonly SchemaField[],
) {
  const data: (Omit<ManifestEntry, "file"> & { readonly part: Part; readonly written: string })[] = [];
  /** The paths and partitions of `data`. A folder needs only their deletes. */
  const wanted = new Set<string>();
  const deletes = new IcebergDeletes(request, metadata);
  const folder = new PartitionFolder(request);
  const counts = { dataFiles: 0, deleteFiles: 0 };
  const dataFirst = manifests.toSorted((one, other) => Number(one.hasDeletes ?? 0) - Number(other.hasDeletes ?? 0));
  await forEachFile(request, dataFirst, async (source, { specId, sequence: inherited = 0, hasDeletes }) => {
    const spec = readPartitionSpec(metadata, specId, fields);
    for await (const entry of records(source, "avro", ["status", "sequence_number", "data_file"], request.signal)) {
      if (member(entry, "status") === DELETED) continue;
      const file = member(entry, "data_file");
      const scope = {
        sequence: numberIn(entry, "sequence_number") ?? inherited,
        partition: spec?.identify(file) ?? "",
        isUnpartitioned: spec?.isUnpartitioned ?? false,
      };
      if ((member(file, "content") ?? DATA) !== DATA) {
        counts.deleteFiles++;
        if (!spec) missing("partition_spec_id");
        if (!hasDeletes || spec.isUnpartitioned || wanted.has(findReferencedPath(file) ?? scope.partition))
          deletes.add({ ...scope, file });
        continue;
      }
      counts.dataFiles++;
      const written = requireString(file, "file_path");
      const path = resolveInside(request.root, written, stringIn(metadata, "location"));
      if (isRequested(request, path)) {
        checkFileCount(data.push({ ...scope, written, part: buildPart(path, file, spec?.identityColumns ?? []) }));
        wanted.add(written).add(scope.partition);
      } else folder.noteOther(path);
    }
  });
  if (counts.deleteFiles > 0 && wanted.has("")) missing("partition_spec_id");
  const parts = data.map((one) => deletes.apply(one.part, one.written, one));
  return { parts, gaps: folder.listGaps(), ...counts };
}

/** @param path undefined for a file outside the table */
function buildPart(path: string | undefined, file: unknown, columns: readonly (string | undefined)[]): Part {
  const values = listPartitionValues(file);
  const part = {
    path: path ?? requireString(file, "file_path"),
    size: numberIn(file, "file_size_in_bytes") ?? 0,
    rows: numberIn(file, "record_count"),
    keys: new Map(
      columns.flatMap((name, at) =>
        name === undefined || at >= values.length ? [] : [[name, values[at] ?? null] as const],
      ),
    ),
  };
  return path === undefined ? skip(part, OUTSIDE) : part;
}
