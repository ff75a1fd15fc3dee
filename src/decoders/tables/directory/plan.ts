import { gap } from "../../../core/coverage";
import type { PathSelection } from "../../../core/names/path-pattern";
import { type Text, text } from "../../../core/text";
import { deltaSnapshot } from "../lake/delta";
import { isAcidFolder } from "../lake/hive-acid";
import { readHudiFiles } from "../lake/hudi";
import { icebergSnapshot } from "../lake/iceberg";
import { schemaLayout } from "../lake/schema-layout";
import { readSinkLog } from "../lake/sink-log";
import type { Snapshot } from "../lake/snapshot";
import { type CommittedFiles, explainPart, type SnapshotRequest, type TableCommit } from "../lake/table-log";
import { findTable, isBesideData, type LakeFormat, type TableRoot } from "../lake/table-root";
import { type Part, Parts } from "../parts";
import { explainRefusal } from "./conventions";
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
  /** Says that the rows are not the state of their table. */
  readonly remark?: Text;
  /** Why no file is read. It is also the gap of `parts`. */
  readonly refusal?: Text;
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
  const isTable = root && !isBesideData(root, folder);
  const found = isTable ? await readSnapshot(root.format, { files, root: root.path, folder, signal }) : undefined;
  if (found && "parts" in found) {
    const sorted = found.parts.filter(isSelected).sort((a, b) => (a.path < b.path ? -1 : 1));
    return {
      parts: new Parts(files, found.gaps, sorted),
      layout: schemaLayout(found),
      remark: selection && format && explainPattern(format.name),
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
  const parts = new Parts(files, [], [], isSelected);
  const refusal = found ?? (await parts.enter(folder, entries, signal));
  if (refusal)
    return { parts: new Parts(files, [gap(refusal)]), layout: new MergedLayout(), format, refusal, isSnapshot: false };
  const name = folder.slice(folder.lastIndexOf("/") + 1);
  const remark = isAcidFolder(name) ? explainPart("Hive ACID", folder.slice(0, -name.length - 1)) : undefined;
  return { parts, layout: new MergedLayout(), remark, isSnapshot: false };
}

/** A file of the folder's partition that is stored elsewhere counts as if it were in the folder. */
const listNamesBelow = (folder: string, path: string): readonly string[] =>
  path
    .slice(isBelow(path, folder) ? folder.length : path.lastIndexOf("/") + 1)
    .split("/")
    .filter(Boolean);

const explainPattern = (format: string): Text =>
  text(
    "This is not the state of the whole {0} table: a pattern selects its current files by their paths, which need not name their partitions. Use a condition to select rows.",
    format,
  );

const READERS = {
  "Delta Lake": deltaSnapshot,
  Iceberg: icebergSnapshot,
  Hudi: readHudiFiles,
  "Spark Structured Streaming": readSinkLog,
};

/** The snapshot, or why the table is refused. */
async function readSnapshot({ name }: LakeFormat, request: SnapshotRequest): Promise<Snapshot | CommittedFiles | Text> {
  if (name === "Paimon") return explainRefusal(name, text("This format is not supported."));
  try {
    const snapshot = await READERS[name](request);
    if (("parts" in snapshot ? snapshot.parts.length : snapshot.sizes.size) > 0 || request.folder === request.root)
      return snapshot;
    return text(
      "No file in this folder belongs to the current snapshot of the {0} table at {1}.",
      name,
      request.root || "/",
    );
  } catch (error) {
    return explainRefusal(name, skipReason(error));
  }
}
