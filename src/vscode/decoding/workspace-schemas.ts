import { Disposable, EventEmitter, RelativePattern, Uri, workspace } from "vscode";
import type { SchemaFiles } from "../../decoders/schemas/schema-file";
import {
  MAX_SCHEMA_FILES,
  readSchemaFile,
  readSchemaFiles,
  staysInFolder,
} from "../../observer/decoding/schema-limits";
import { joined } from "../../systems/kit/recent-cache";

/**
 * Reads schema files in the folders of the workspace, and caches each until it changes. Rules may come from somebody
 * else, so files outside of these folders cannot be reached.
 */
export class WorkspaceSchemas implements SchemaFiles, Disposable {
  private readonly changed = new EventEmitter<void>();
  /** Fires when a file that was read has changed. */
  readonly onDidChange = this.changed.event;
  private readonly texts = new Map<string, Promise<string | undefined>>();
  private sources: Promise<ReadonlyMap<string, string>> | undefined;
  private watcher: Disposable | undefined;

  constructor(private readonly folders = () => workspace.workspaceFolders?.map(({ uri }) => uri) ?? []) {}

  async read(path: string): Promise<string | undefined> {
    return (await this.find(path))?.written;
  }

  async all(signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
    this.watcher ??= this.watch();
    this.sources ??= this.readAll().catch((error: unknown) => {
      this.sources = undefined;
      throw error;
    });
    const { sources } = this;
    await joined(sources, signal);
    return sources;
  }

  private async readAll(): Promise<ReadonlyMap<string, string>> {
    const paths: string[] = [];
    for (const folder of this.folders()) {
      const files = await workspace.findFiles(
        new RelativePattern(folder, "**/*.{avsc,proto}"),
        "**/node_modules/**",
        MAX_SCHEMA_FILES,
      );
      paths.push(...files.map((file) => file.path.slice(folder.path.length).replace(/^\//, "")).sort());
    }
    return readSchemaFiles(paths, (path) => this.read(path));
  }

  /** If several folders have the file, the first one counts. */
  async find(path: string): Promise<{ readonly file: Uri; readonly written: string } | undefined> {
    this.watcher ??= this.watch();
    if (!staysInFolder(path)) return undefined;
    for (const folder of this.folders()) {
      const file = Uri.joinPath(folder, path);
      const key = file.toString();
      const reading = this.texts.get(key) ?? readIn(folder, file);
      this.texts.set(key, reading);
      const written = await reading.catch((error: unknown) => {
        this.texts.delete(key);
        throw error;
      });
      if (written !== undefined) return { file, written };
    }
    return undefined;
  }

  private watch(): Disposable {
    const files = workspace.createFileSystemWatcher("**/*.{avsc,proto,json}");
    // Moving a folder gives no events for the files in it.
    const entries = workspace.createFileSystemWatcher("**", false, true, false);
    const forget = (uri: Uri) => this.forget(uri);
    files.onDidChange(forget);
    entries.onDidCreate(forget);
    entries.onDidDelete(forget);
    const folders = workspace.onDidChangeWorkspaceFolders(() => {
      this.sources = undefined;
      this.texts.clear();
      this.changed.fire();
    });
    return Disposable.from(files, entries, folders);
  }

  private forget(uri: Uri): void {
    const key = uri.toString();
    const below = `${key}/`;
    const stale = [...this.texts.keys()].filter((known) => known === key || known.startsWith(below));
    if (!stale.length && !(this.sources && /\.(avsc|proto)$/.test(key))) return;
    for (const known of stale) this.texts.delete(known);
    this.sources = undefined;
    this.changed.fire();
  }

  dispose(): void {
    this.watcher?.dispose();
    this.changed.dispose();
  }
}

const readIn = (folder: Uri, file: Uri): Promise<string | undefined> =>
  readSchemaFile({
    name: workspace.asRelativePath(file),
    local: file.scheme === "file" ? { folder: folder.fsPath, file: file.fsPath } : undefined,
    stat: () => workspace.fs.stat(file),
    read: () => workspace.fs.readFile(file),
  });
