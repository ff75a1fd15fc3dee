import { readdir, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { throwIfAborted } from "../../core/deadline";
import type { SchemaFiles } from "../../decoders/schemas/schema-file";
import { RecentCache } from "../../systems/kit/recent-cache";
import { MAX_SCHEMA_FILES, readSchemaFile, readSchemaFiles, staysInFolder } from "./schema-limits";

/** How long a file is cached. It is requested for each decoded value, and nothing watches it for changes. */
const CACHE_MS = 5_000;
/** directories that the search for schemas lists, since the folder may be a home directory */
const MAX_DIRECTORIES = 10_000;

/** The schema files in a folder of this machine, for hosts without a workspace. */
export class FolderSchemas implements SchemaFiles {
  /** null: the file does not exist */
  private readonly files = new RecentCache<string | null>(CACHE_MS, MAX_SCHEMA_FILES);
  private readonly sources = new RecentCache<ReadonlyMap<string, string>>(CACHE_MS);

  constructor(private readonly folder: string) {}

  async read(path: string, signal: AbortSignal): Promise<string | undefined> {
    if (!staysInFolder(path)) return undefined;
    const { folder } = this;
    const file = join(folder, path);
    const load = async () =>
      (await readSchemaFile({
        name: path,
        local: { folder, file },
        stat: () => stat(file),
        read: () => readFile(file),
      })) ?? null;
    return (await this.files.load(path, signal, load)) ?? undefined;
  }

  all(signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
    return this.sources.load("", signal, async () => {
      const sources = await readSchemaFiles(await this.findSchemas(signal), (path) => this.read(path, signal));
      // A canceled read looks like an unreadable file, and must not be cached as such.
      throwIfAborted(signal);
      return sources;
    });
  }

  /** The paths of .avsc and .proto files. Follows no link to a directory. */
  private async findSchemas(signal: AbortSignal): Promise<readonly string[]> {
    const paths: string[] = [];
    const directories = [""];
    for (const directory of directories) {
      throwIfAborted(signal);
      for (const entry of await readdir(join(this.folder, directory), { withFileTypes: true }).catch(() => [])) {
        const path = directory + entry.name;
        if (!entry.isDirectory()) {
          if (/\.(avsc|proto)$/.test(path)) paths.push(path);
        } else if (!/^(node_modules|\.git)$/.test(entry.name) && directories.length < MAX_DIRECTORIES)
          directories.push(`${path}/`);
      }
    }
    return paths.sort();
  }
}
