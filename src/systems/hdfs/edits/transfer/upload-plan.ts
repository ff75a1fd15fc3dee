import { lstat, readdir, stat } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Misnamed, SourceFile, SourceTree } from "../../../../core/contract/file-copy";
import { Failure } from "../../../../core/failure";
import { text, verbatim } from "../../../../core/text";
import { invalid } from "../../../kit/edits";
import { type FileStatus, type Path, showPath } from "../../client/path";
import { type HdfsEditContext, nameProblem, pathKey, statusAt } from "../changes";
import { findTrashPath, readTrashSettings, type Trash } from "../trash";
import { isLeftoverOf, type Leftover, listLeftovers } from "./leftovers";
import { openLocalFile } from "./local-content";
import { assertNotTooMany, diskFailure, onDisk } from "./local-files";

export interface UploadFile extends SourceFile {
  /** path in HDFS */
  readonly to: Path;
  /** the existing file */
  readonly replaces?: FileStatus;
  /** True if only its owner may read a new file. */
  readonly isPrivate?: boolean;
  /** where the existing file goes; without it, that file is deleted permanently */
  readonly trashPath?: Path;
  /** of earlier uploads to this path; they are deleted once this one has succeeded */
  readonly leftovers?: readonly Leftover[];
}

export interface UploadPlan {
  readonly files: readonly UploadFile[];
  readonly replaced: readonly UploadFile[];
  /** missing directories, each before its subdirectories */
  readonly missing: readonly Path[];
  readonly trash: Trash;
  readonly leftOut: readonly string[];
  readonly misnamed: readonly Misnamed[];
  readonly bytes: number;
  /** names of the entries directly below the target directory */
  readonly tops: readonly string[];
}

/** Looks up all targets. Rejects if a file would replace a directory, or the other way round. */
export async function planUpload(
  context: HdfsEditContext,
  directory: Path,
  tree: SourceTree,
  replace = true,
): Promise<UploadPlan> {
  const missing: Path[] = [];
  const absent = new Set<string>();
  const isBelowAbsent = (path: Path) => absent.has(pathKey(path.slice(0, -1)));
  for (const relative of tree.directories) {
    const path = [...directory, ...relative];
    const status = isBelowAbsent(path) ? undefined : await statusAt(context, path);
    if (status && status.type !== "directory")
      throw invalid(text("{0} is a file and cannot be replaced with a folder.", showPath(path)));
    if (status) continue;
    missing.push(path);
    absent.add(pathKey(path));
  }
  const trash = await readTrashSettings(context);
  const files: UploadFile[] = [];
  const unfinished = new Map<string, readonly Leftover[]>();
  const findLeftovers = async (to: Path) => {
    const parent = to.slice(0, -1);
    const all = unfinished.get(pathKey(parent)) ?? (isBelowAbsent(to) ? [] : await listLeftovers(context, parent));
    unfinished.set(pathKey(parent), all);
    return all.filter((leftover) => isLeftoverOf(to.at(-1) ?? "", leftover));
  };
  for (const { source, size, open, to: relative } of tree.files) {
    const to = [...directory, ...relative];
    const status = isBelowAbsent(to) ? undefined : await statusAt(context, to);
    if (status && status.type !== "file")
      throw invalid(
        text("{0} is a directory and cannot be replaced with the file {1}.", showPath(to), verbatim(source)),
      );
    if (status && !replace) continue;
    const trashPath = status && trash.state === "on" ? await findTrashPath(context, to) : undefined;
    files.push({ source, size, open, to, replaces: status, trashPath, leftovers: await findLeftovers(to) });
  }
  return {
    files,
    replaced: files.filter(({ replaces }) => replaces),
    missing,
    trash,
    leftOut: tree.leftOut,
    misnamed: tree.misnamed ?? [],
    bytes: files.reduce((sum, { size }) => sum + size, 0),
    tops: [...new Set([...tree.directories, ...tree.files.map(({ to }) => to)].map(([top = ""]) => top))],
  };
}

type LocalTree = Required<SourceTree>;

/** Lists the chosen files, and folders with their content. Rejects if HDFS allows the name of none that was chosen. */
export async function readLocal(chosen: readonly string[], signal: AbortSignal): Promise<SourceTree> {
  const tree: LocalTree = { files: [], directories: [], leftOut: [], misnamed: [] };
  const seen = new Set<string>();
  for (const source of chosen) {
    const name = basename(source);
    if (seen.has(name)) throw invalid(text("Two of the selected files are named “{0}”.", name));
    seen.add(name);
    if (!admit(source, tree)) continue;
    try {
      // A chosen link is followed; links inside folders are not.
      const status = await stat(source);
      if (status.isDirectory()) await readFolder(source, [name], tree, signal);
      else if (status.isFile()) tree.files.push(toSourceFile(source, [name], status.size));
      else tree.leftOut.push(source);
    } catch (error) {
      throw diskFailure(error, source);
    }
  }
  const [misnamed] = tree.misnamed;
  if (misnamed && !tree.files.length && !tree.directories.length) throw nothingAllowed(misnamed);
  return tree;
}

async function readFolder(folder: string, to: Path, tree: LocalTree, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted();
  tree.directories.push(to);
  for (const entry of await readdir(folder, { withFileTypes: true }).catch(onDisk(folder))) {
    const source = join(folder, entry.name);
    if (!admit(source, tree)) continue;
    if (entry.isDirectory()) await readFolder(source, [...to, entry.name], tree, signal);
    else if (entry.isFile()) tree.files.push(toSourceFile(source, [...to, entry.name], (await lstat(source)).size));
    else tree.leftOut.push(source);
    assertNotTooMany(tree.files.length + tree.directories.length);
  }
}

const toSourceFile = (source: string, to: Path, size: number): SourceFile => ({
  source,
  to,
  size,
  open: () => openLocalFile(source),
});

/** Whether HDFS allows the name of a file or folder. If not, it is noted in the tree. */
function admit(source: string, tree: LocalTree): boolean {
  const why = nameProblem(basename(source));
  if (why) tree.misnamed.push({ source, why });
  return !why;
}

const nothingAllowed = ({ source, why }: Misnamed): Failure =>
  new Failure({
    code: "invalid",
    what: text("HDFS does not allow the name of {0}.", verbatim(source)),
    why,
    fix: text("Rename it, or leave it out. Nothing was sent."),
  });
