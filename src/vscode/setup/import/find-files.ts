import { readdir, realpath } from "node:fs/promises";
import { dirname, join } from "node:path";
import { CancellationTokenSource, l10n, RelativePattern, window, workspace } from "vscode";
import { SITE_FILES } from "../../../connections/import/hadoop";
import type { FileSet, Skipped } from "../../../connections/import/scan";
import { projectFolder } from "../../../connections/import/spring/config";
import { count, text } from "../../../core/text";
import { toDiskPath } from "../../file-locations";

export interface FoundFiles {
  readonly sets: readonly FileSet[];
  readonly skipped: readonly Skipped[];
}

/** Globs that ignore case. They are separate searches, so that message bundles cannot use up the limit of the other files. */
const PATTERNS = [
  "**/{application*.yml,application*.yaml,application*.properties,bootstrap*.yml,bootstrap*.yaml,.env*,*.env,*compose*.yml,*compose*.yaml,core-site.xml,hdfs-site.xml}",
  "**/*.properties",
].map((glob) => glob.replace(/[a-z]/g, (letter) => `[${letter}${letter.toUpperCase()}]`));
const EXCLUDED = "**/{node_modules,.git,target,build/resources,out,dist,vendor,.venv,.gradle}/**";
const MAX_FILES = 2_000;

/** The configuration files of the workspace and of HADOOP_CONF_DIR. */
export async function findFiles(signal: AbortSignal): Promise<FoundFiles> {
  const sets: FileSet[] = [];
  const skipped: Skipped[] = [];
  const search = new CancellationTokenSource();
  signal.addEventListener("abort", () => search.cancel(), { once: true });
  for (const folder of workspace.workspaceFolders ?? []) {
    const root = folder.uri.fsPath;
    if (folder.uri.scheme !== "file") {
      skipped.push({ file: folder.name, why: text("Virtual folders are not searched.") });
      continue;
    }
    const results = await Promise.all(
      PATTERNS.map((glob) =>
        workspace.findFiles(new RelativePattern(folder, glob), EXCLUDED, MAX_FILES + 1, search.token),
      ),
    );
    if (results.some(({ length }) => length > MAX_FILES))
      skipped.push({
        file: root,
        why: text("The search stopped after {0} files. Choose other files by hand.", count(MAX_FILES)),
      });
    sets.push({ root, files: results.flat().map(({ fsPath }) => fsPath) });
  }
  const hadoop = process.env.HADOOP_CONF_DIR;
  if (hadoop) {
    const names = (await readdir(hadoop).catch(() => [])).filter((name) => SITE_FILES.includes(name.toLowerCase()));
    if (!names.length) skipped.push({ file: hadoop, why: text("HADOOP_CONF_DIR has no readable site files.") });
    sets.push({ files: names.map((name) => join(hadoop, name)) });
  }
  return { sets, skipped };
}

/** Undefined if the dialog is cancelled. */
export async function chooseFile(): Promise<FoundFiles | undefined> {
  const [uri] =
    (await window.showOpenDialog({
      title: l10n.t("Import Connections from a File"),
      defaultUri: workspace.workspaceFolders?.[0]?.uri,
    })) ?? [];
  if (!uri) return undefined;
  const path = toDiskPath(uri);
  const root = workspace.getWorkspaceFolder(uri)?.uri.fsPath;
  const file = root ? path : await realpath(path);
  return { sets: [{ files: [file], root: root ?? projectFolder(dirname(file)) }], skipped: [] };
}
