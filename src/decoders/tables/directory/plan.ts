import { gap } from "../../../core/coverage";
import type { PathSelection } from "../../../core/names/path-pattern";
import { type Text, text } from "../../../core/text";
import { deltaSnapshot } from "../lake/delta";
import { icebergSnapshot } from "../lake/iceberg";
import { schemaLayout } from "../lake/schema-layout";
import type { Snapshot, SnapshotRequest } from "../lake/snapshot";
import { formatAt, type LakeFormat, tableAbove } from "../lake/table-root";
import { type Part, Parts } from "../parts";
import { notApplied } from "./conventions";
import { type Files, skipReason } from "./files";
import type { Layout } from "./layout";
import { MergedLayout } from "./merged-layout";

/** Which files of a directory are read, and with which columns. */
export interface Plan {
  readonly parts: Parts;
  readonly layout: Layout;
  readonly format?: LakeFormat;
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
  const isSelected = ({ path, isDirectory = false }: Part) =>
    selection?.(path.slice(folder.length).split("/").filter(Boolean), isDirectory) ?? true;
  const entries = await files.list(folder, signal);
  const own = await formatAt(files, folder, entries, signal);
  const root = own ? { path: folder, format: own } : await tableAbove(files, folder, signal);
  const format = root?.format;
  const found = root && (await readSnapshot(root.format, { files, root: root.path, folder, signal }));
  if (found && "parts" in found) {
    const sorted = found.parts.filter(isSelected).sort((a, b) => (a.path < b.path ? -1 : 1));
    return { parts: new Parts(files, found.gaps, sorted), layout: schemaLayout(found), format, isSnapshot: true };
  }
  const parts = new Parts(files, found ? [gap(found)] : [], [], isSelected);
  const data = entries.filter(({ name }) => name !== own?.folder);
  parts.add(folder, data);
  return { parts, layout: new MergedLayout(), format, isSnapshot: false };
}

/** The snapshot, or the warning with which all files are shown instead. */
async function readSnapshot({ name }: LakeFormat, request: SnapshotRequest): Promise<Snapshot | Text> {
  if (name === "Hudi") return notApplied(name);
  try {
    const snapshot = await (name === "Iceberg" ? icebergSnapshot : deltaSnapshot)(request);
    if (snapshot.parts.length > 0 || request.folder === request.root) return snapshot;
    return text(
      "No file in this folder belongs to the current snapshot of the {0} table at {1}.",
      name,
      request.root || "/",
    );
  } catch (error) {
    return text("{0} {1}", notApplied(name), skipReason(error));
  }
}
