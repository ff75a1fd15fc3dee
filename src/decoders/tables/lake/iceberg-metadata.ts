import { type Text, text } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { decompressedSource } from "../../compression/stream";
import { decodeJson } from "../../values/json";
import { skipReason } from "../directory/files";
import { joinPath } from "../directory/paths";
import {
  forEachFile,
  jsonTooLarge,
  listIn,
  MAX_JSON_BYTES,
  type MetadataFile,
  missing,
  numberIn,
  stringIn,
} from "./metadata";
import type { SnapshotRequest } from "./table-log";
import { isIcebergMetadata } from "./table-root";

interface Candidate extends MetadataFile {
  readonly name: string;
  readonly version: number;
  readonly modified?: number;
}

export interface ChosenMetadata {
  readonly name: string;
  readonly metadata: Decoded;
  /** Why another file may be the current one. */
  readonly doubt?: Text;
}

/** The most files outside the history of the highest version that are compared with it. */
const MAX_RIVALS = 8;

/**
 * Chooses the current metadata file without a catalog: the highest version. `version-hint.text` is written after a
 * commit and may lag behind. A failed commit repeats a version, and a table that was dropped and created again in the
 * same place begins anew with another UUID. In both cases, the latest update wins.
 */
export async function chooseMetadata(request: SnapshotRequest): Promise<ChosenMetadata> {
  const all = await candidates(request);
  const [highest = missing("metadata.json")] = all;
  let chosen = await read(request, highest);
  const uuid = readUuid(chosen.metadata);
  const known = new Set([highest.name, ...listHistory(chosen.metadata)]);
  const byVersion = Map.groupBy(all, ({ version }) => version);
  const isRepeated = ({ version }: Candidate) => (byVersion.get(version)?.length ?? 0) > 1;
  const numbered = all.filter(({ version }) => version >= 0);
  // The last file of another table repeats a version, or precedes a gap, or adjoins the known history. A long history
  // is not read through.
  const suspects = [
    ...numbered.filter(({ name }) => !known.has(name)).slice(0, 1),
    ...numbered.toSorted((one, other) => (other.modified ?? 0) - (one.modified ?? 0)).slice(0, 1),
    ...numbered.filter((file) => isRepeated(file) || !byVersion.has(file.version + 1)),
  ];
  let hasOtherTable = false;
  let rivals = 0;
  for (const file of suspects) {
    if (known.has(file.name) || rivals++ >= MAX_RIVALS) continue;
    known.add(file.name);
    // A failed commit may have left an unreadable file.
    const rival = await read(request, file).catch(skipReason);
    if (!("metadata" in rival)) continue;
    for (const name of listHistory(rival.metadata)) known.add(name);
    const own = readUuid(rival.metadata);
    const isOther = own !== undefined && uuid !== undefined && own !== uuid;
    hasOtherTable ||= isOther;
    if ((isOther || isRepeated(file)) && updated(rival.metadata) > updated(chosen.metadata)) chosen = rival;
  }
  if (hasOtherTable) return { ...chosen, doubt: explainTables(chosen.name) };
  return chosen.name !== highest.name || isRepeated(highest) ? { ...chosen, doubt: explainFiles(chosen.name) } : chosen;
}

const explainFiles = (name: string): Text =>
  text("Only the catalog knows which of several Iceberg metadata files is current. The newest is shown: {0}.", name);

const explainTables = (name: string): Text =>
  text(
    "The folder has the metadata of more than one Iceberg table. The one that was changed last is shown: {0}.",
    name,
  );

const readUuid = (metadata: Decoded): string | undefined => stringIn(metadata, "table-uuid");

const listHistory = (metadata: Decoded): readonly string[] =>
  listIn(metadata, "metadata-log").flatMap((entry) => stringIn(entry, "metadata-file")?.split("/").at(-1) ?? []);

const updated = (metadata: Decoded): number => numberIn(metadata, "last-updated-ms") ?? 0;

/** `v3.metadata.json` or `00003-<uuid>.metadata.json`, the highest first. A bare UUID is a commit in progress. */
async function candidates({ files, root, signal }: SnapshotRequest): Promise<readonly Candidate[]> {
  const folder = joinPath(root, "metadata");
  return (await files.list(folder, signal))
    .filter(isIcebergMetadata)
    .map(({ name, size, modified }) => {
      const [, version = -1] = /^v?(\d+)(?:-[\da-f-]{36})?\./.exec(name) ?? [];
      return { name, size, modified, path: joinPath(folder, name), version: Number(version) };
    })
    .sort((a, b) => b.version - a.version);
}

async function read(request: SnapshotRequest, file: Candidate): Promise<Pick<ChosenMetadata, "name" | "metadata">> {
  let metadata: Decoded = null;
  await forEachFile(request, [file], async (source) => {
    const plain = /\.gz(\.|$)/.test(file.name) ? decompressedSource(source, "gzip") : source;
    const bytes = await plain.read(0, MAX_JSON_BYTES + 1, request.signal);
    if (bytes.length > MAX_JSON_BYTES) throw jsonTooLarge();
    metadata = decodeJson(bytes);
  });
  return { name: file.name, metadata };
}
