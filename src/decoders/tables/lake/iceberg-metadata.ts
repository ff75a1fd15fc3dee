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
  /** Says that the folder also has an earlier table, which certainly is not the current one. */
  readonly remark?: Text;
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
  const { metadata: ofHighest } = chosen;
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
  const compared = [chosen];
  let rivals = 0;
  for (const file of suspects) {
    if (known.has(file.name) || rivals++ >= MAX_RIVALS) continue;
    known.add(file.name);
    // A failed commit may have left an unreadable file.
    const rival = await read(request, file).catch(skipReason);
    if (!("metadata" in rival)) continue;
    for (const name of listHistory(rival.metadata)) known.add(name);
    const isOther = isOtherTable(rival.metadata, ofHighest);
    compared.push(rival);
    if ((isOther || isRepeated(file)) && updated(rival.metadata) > updated(chosen.metadata)) chosen = rival;
  }
  const { name, metadata } = chosen;
  const others = compared.filter((one) => isOtherTable(one.metadata, metadata));
  if (others.length === 0)
    return name !== highest.name || isRepeated(highest) ? { ...chosen, doubt: explainFiles(name) } : chosen;
  const began = findFirstUpdate(metadata);
  if (rivals > MAX_RIVALS || others.some((one) => updated(one.metadata) >= began))
    return { ...chosen, doubt: explainTables(name) };
  const history = new Set([name, ...listHistory(metadata)]);
  const hasTwin = compared.some(
    (one) => !others.includes(one) && !history.has(one.name) && parseVersion(one.name) >= parseVersion(name),
  );
  return hasTwin ? { ...chosen, doubt: explainFiles(name) } : { ...chosen, remark: explainSuccessor(name) };
}

const explainFiles = (name: string): Text =>
  text(
    "Only the catalog knows which of several Iceberg metadata files is current. The newest is shown: {0}. To be sure, query the table through its catalog, as in Spark.",
    name,
  );

const explainTables = (name: string): Text =>
  text(
    "The folder has the metadata of more than one Iceberg table. The one that was changed last is shown: {0}. To be sure, query the table through its catalog, as in Spark.",
    name,
  );

const explainSuccessor = (name: string): Text =>
  text("The folder also has the metadata of an earlier Iceberg table. Its successor is shown: {0}.", name);

function isOtherTable(one: Decoded, other: Decoded): boolean {
  const uuids = [one, other].map(readUuid);
  return !uuids.includes(undefined) && uuids[0] !== uuids[1];
}

/** The time of the oldest version that a metadata file remembers. */
const findFirstUpdate = (metadata: Decoded): number =>
  listIn(metadata, "metadata-log").reduce<number>(
    (first, entry) => Math.min(first, numberIn(entry, "timestamp-ms") ?? first),
    updated(metadata),
  );

/** -1 for a name without a version. */
const parseVersion = (name: string): number => Number(/^v?(\d+)(?:-[\da-f-]{36})?\./.exec(name)?.[1] ?? -1);

const readUuid = (metadata: Decoded): string | undefined => stringIn(metadata, "table-uuid");

const listHistory = (metadata: Decoded): readonly string[] =>
  listIn(metadata, "metadata-log").flatMap((entry) => stringIn(entry, "metadata-file")?.split("/").at(-1) ?? []);

const updated = (metadata: Decoded): number => numberIn(metadata, "last-updated-ms") ?? 0;

/** `v3.metadata.json` or `00003-<uuid>.metadata.json`, the highest first. A bare UUID is a commit in progress. */
async function candidates({ files, root, signal }: SnapshotRequest): Promise<readonly Candidate[]> {
  const folder = joinPath(root, "metadata");
  return (await files.list(folder, signal))
    .filter(isIcebergMetadata)
    .map(({ name, size, modified }) => ({
      name,
      size,
      modified,
      path: joinPath(folder, name),
      version: parseVersion(name),
    }))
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
