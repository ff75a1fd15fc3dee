import { gap } from "../../../core/coverage";
import type { PathSelection } from "../../../core/names/path-pattern";
import { type Text, text } from "../../../core/text";
import { deltaSnapshot } from "../lake/delta";
import { icebergSnapshot } from "../lake/iceberg";
import { schemaLayout } from "../lake/schema-layout";
import { readSinkLog, type SinkLog } from "../lake/sink-log";
import type { Snapshot } from "../lake/snapshot";
import type { SnapshotRequest, TableCommit } from "../lake/table-log";
import { FILE_SINK, findTable, type LakeFormat, type TableRoot } from "../lake/table-root";
import { type Part, Parts } from "../parts";
import { notApplied } from "./conventions";
import { type FileEntry, type Files, skipReason } from "./files";
import type { Layout } from "./layout";
import { MergedLayout } from "./merged-layout";
import { isBelow } from "./paths";

/** Which files of a directory are read, and with which columns. */
export interface Plan {
  readonly parts: Parts;
  readonly layout: Layout;
  readonly format?: LakeFormat;
  /** The directory of the table that has the snapshot. */
  readonly root?: string;
  /** Present if the metadata of the format has selected the files. */
  readonly commit?: TableCommit;
  /** true: files and columns come from metadata, so there is a table even without a readable file */
  readonly isSnapshot: boolean;
}

/** Plans the current snapshot if the folder is, or is in, a table that has one; otherwise all its files. */
export async function planDirectory(
  files: Files,
  folder: string,
  signal: AbortSignal,
  selection?: PathSelection,
): Promise<Plan> {
  const entries = await files.list(folder, signal);
  return planListed(files, folder, entries, await findTable(files, folder, entries, signal), signal, selection);
}

/** Like `planDirectory`, for a folder whose entries and table are known. */
export async function planListed(
  files: Files,
  folder: string,
  entries: readonly FileEntry[],
  root: TableRoot | undefined,
  signal: AbortSignal,
  selection?: PathSelection,
): Promise<Plan> {
  const isSelected = ({ path, isDirectory = false }: Part) =>
    selection?.(listNamesBelow(folder, path), isDirectory) ?? true;
  const format = root?.format;
  const found = root && (await readSnapshot(root.format, { files, root: root.path, folder, signal }));
  if (found && "parts" in found) {
    const sorted = found.parts.filter(isSelected).sort((a, b) => (a.path < b.path ? -1 : 1));
    return {
      parts: new Parts(files, found.gaps, sorted),
      layout: schemaLayout(found),
      root: root?.path,
      format,
      commit: found.commit,
      isSnapshot: true,
    };
  }
  if (found && "sizes" in found) {
    const committed = new Parts(files, [], [], isSelected);
    committed.addCommitted(folder, found);
    return { parts: committed, layout: new MergedLayout(), format, commit: found.commit, isSnapshot: false };
  }
  const parts = new Parts(files, found ? [gap(found)] : [], [], isSelected);
  const data = entries.filter(({ name }) => root?.path !== folder || name !== format?.folder);
  parts.add(folder, data);
  return { parts, layout: new MergedLayout(), format, isSnapshot: false };
}

/** A file of the folder's partition that is stored elsewhere counts as if it were in the folder. */
const listNamesBelow = (folder: string, path: string): readonly string[] =>
  path
    .slice(isBelow(path, folder) ? folder.length : path.lastIndexOf("/") + 1)
    .split("/")
    .filter(Boolean);

/** The snapshot, or the warning with which all files are shown instead. */
async function readSnapshot({ name }: LakeFormat, request: SnapshotRequest): Promise<Snapshot | SinkLog | Text> {
  if (name === "Hudi") return notApplied(name);
  try {
    const read = name === FILE_SINK.name ? readSinkLog : name === "Iceberg" ? icebergSnapshot : deltaSnapshot;
    const snapshot = await read(request);
    if (("parts" in snapshot ? snapshot.parts.length : snapshot.sizes.size) > 0 || request.folder === request.root)
      return snapshot;
    return text(
      "No file in this folder belongs to the current snapshot of the {0} table at {1}.",
      name,
      request.root || "/",
    );
  } catch (error) {
    return text("{0} {1}", notApplied(name), skipReason(error));
  }
}
