import { type Disposable, type Uri, workspace } from "vscode";
import { isConfigFile } from "../../../connections/import/list-files";
import { type ScanResult, scan } from "../../../connections/import/scan";
import { readFileVersions } from "../../../connections/project/file-versions";
import { findProjectFiles } from "../import/find-files";
import { SCAN_HOST } from "../import/scan-host";

/** A checkout or a build changes many files in a row, which should cause one scan. */
const QUIET_MS = 1_000;

/** What the workspace's configuration files say. They are read on request, and again only after one has changed. */
export class ProjectFiles implements Disposable {
  private readonly subscriptions: readonly Disposable[];
  private readonly lifetime = new AbortController();
  private last:
    | { readonly files: readonly string[]; readonly versions: string; readonly result: ScanResult }
    | undefined;
  private isStale = true;
  private timer: NodeJS.Timeout | undefined;

  constructor(onChange: () => void) {
    const notify = () => {
      this.forget();
      clearTimeout(this.timer);
      this.timer = setTimeout(onChange, QUIET_MS);
    };
    const check = (uri: Uri) => isConfigFile(workspace.asRelativePath(uri, false)) && notify();
    // A pattern without a folder starts no watcher: it gets the events that VS Code has anyway.
    const watcher = workspace.createFileSystemWatcher("**/*");
    this.subscriptions = [
      watcher,
      watcher.onDidCreate(check),
      watcher.onDidChange(check),
      watcher.onDidDelete(check),
      workspace.onDidChangeWorkspaceFolders(notify),
    ];
  }

  async read(): Promise<ScanResult> {
    const { last } = this;
    // VS Code reports no changes in a window's first seconds, or in folders that the user has excluded.
    if (last && !this.isStale && last.versions === (await readFileVersions(last.files))) return last.result;
    this.isStale = false;
    this.last = undefined;
    const { signal } = this.lifetime;
    const { sets, skipped } = await findProjectFiles(AbortSignal.any([signal]));
    const files = sets.flatMap((set) => set.files);
    const versions = await readFileVersions(files);
    const found = await scan(sets, SCAN_HOST, signal);
    this.last = { files, versions, result: { ...found, skipped: [...skipped, ...found.skipped] } };
    return this.last.result;
  }

  forget(): void {
    this.isStale = true;
  }

  dispose(): void {
    clearTimeout(this.timer);
    this.lifetime.abort();
    for (const subscription of this.subscriptions) subscription.dispose();
  }
}
