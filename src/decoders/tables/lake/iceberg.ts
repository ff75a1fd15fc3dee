import { gap } from "../../../core/coverage";
import { count, type Text, text, verbatim } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { DecodeError } from "../../budget";
import { resolveInside } from "../directory/paths";
import { type Part, skip } from "../parts";
import { type ChosenMetadata, chooseMetadata } from "./iceberg-metadata";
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
import { checkFileCount, isRequested, OUTSIDE, type SnapshotRequest } from "./table-log";

const MAX_FORMAT_VERSION = 3;
/** `status` of a manifest entry whose file was removed */
const DELETED = 2;
/** `content` of a file of rows; all others hold deletes */
const DATA = 0;

interface Manifest extends MetadataFile {
  readonly specId?: number;
}

/** The current snapshot of an Iceberg table's main branch. */
export async function icebergSnapshot(request: SnapshotRequest): Promise<Snapshot> {
  const chosen = await chooseMetadata(request);
  const { metadata, name } = chosen;
  const { fields, schema } = currentSchema(metadata);
  const snapshot = currentSnapshot(metadata);
  const manifests = snapshot ? await listManifests(request, metadata, snapshot) : [];
  const { parts, gaps, dataFiles, deleteFiles } = await readManifests(request, metadata, manifests, fields);
  const warnings = [...metadataWarnings(chosen)];
  if (deleteFiles > 0)
    warnings.push(
      text(
        "Iceberg delete files and deletion vectors ({0}) are not applied: deleted rows may still be shown.",
        count(deleteFiles),
      ),
    );
  // Avro that is cut between two blocks looks complete.
  const expected = Number(stringIn(member(snapshot, "summary"), "total-data-files"));
  if (dataFiles < expected)
    warnings.push(text("The Iceberg manifests list only {0} of {1} data files.", count(dataFiles), count(expected)));
  const facts = [{ label: text("Metadata file"), value: verbatim(name) }];
  if (snapshot) facts.push({ label: text("Snapshot"), value: verbatim(String(member(snapshot, "snapshot-id"))) });
  const commit = {
    metadataFile: name,
    operation: stringIn(member(snapshot, "summary"), "operation"),
    at: timeIn(snapshot, "timestamp-ms"),
  };
  return { fields, schema, parts, facts, commit, gaps: [...warnings.map((why) => gap(why)), ...gaps] };
}

/** Undefined for a table that was never written to. */
function currentSnapshot(metadata: Decoded): unknown {
  const id = member(metadata, "current-snapshot-id") ?? -1;
  if (id === -1) return undefined;
  return (
    listIn(metadata, "snapshots").find((one) => member(one, "snapshot-id") === id) ?? missing("current-snapshot-id")
  );
}

function* metadataWarnings({ metadata, name, isAmbiguous }: ChosenMetadata): Generator<Text> {
  const version = numberIn(metadata, "format-version") ?? missing("format-version");
  if (version > MAX_FORMAT_VERSION)
    yield text(
      "Rows may be wrong or missing: these {0} features are not supported: {1}.",
      "Iceberg",
      `format-version ${version}`,
    );
  if (isAmbiguous)
    yield text(
      "Only the catalog knows which of several Iceberg metadata files is current. The newest is shown: {0}.",
      name,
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
    for await (const entry of records(source, "avro", ["manifest_path", "partition_spec_id"], request.signal)) {
      const specId = numberIn(entry, "partition_spec_id");
      checkFileCount(manifests.push({ ...fileAt(requireString(entry, "manifest_path")), specId }));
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
  const parts: Part[] = [];
  const folder = new PartitionFolder(request);
  const counts = { dataFiles: 0, deleteFiles: 0 };
  await forEachFile(request, manifests, async (source, { specId }) => {
    const columns = identityColumns(metadata, specId, fields);
    for await (const entry of records(source, "avro", ["status", "data_file"], request.signal)) {
      if (member(entry, "status") === DELETED) continue;
      const file = member(entry, "data_file");
      const isData = (member(file, "content") ?? DATA) === DATA;
      counts[isData ? "dataFiles" : "deleteFiles"]++;
      if (!isData) continue;
      const path = resolveInside(request.root, requireString(file, "file_path"), stringIn(metadata, "location"));
      if (isRequested(request, path)) checkFileCount(parts.push(buildPart(path, file, columns)));
      else folder.noteOther(path);
    }
  });
  return { parts, gaps: folder.listGaps(), ...counts };
}

/** For each field of a partition spec, the column whose unchanged value it holds, if any. */
function identityColumns(metadata: Decoded, specId: number | undefined, fields: readonly SchemaField[]) {
  const specs = listIn(metadata, "partition-specs");
  const spec = specs.find((one) => numberIn(one, "spec-id") === specId);
  // With the wrong spec, a condition would rule out files by the values of another column.
  if (!spec && specs.length > 1) return [];
  return (spec ? listIn(spec, "fields") : listIn(metadata, "partition-spec")).map((one) =>
    member(one, "transform") === "identity"
      ? fields.find(({ id }) => id === member(one, "source-id"))?.name
      : undefined,
  );
}

/** @param path undefined for a file outside the table */
function buildPart(path: string | undefined, file: unknown, columns: readonly (string | undefined)[]): Part {
  const partition = member(file, "partition");
  const values: readonly Decoded[] = partition instanceof Map ? [...partition.values()] : [];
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
