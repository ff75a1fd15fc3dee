import { randomUUID } from "node:crypto";
import { lstatSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";

const NAME_ENDING = /^-[\da-f-]{36}\.json$/;
/** How often the folder is listed if other processes replace its files meanwhile. */
const MAX_LISTINGS = 3;

/**
 * A JSON list that several processes share, in private files named `PREFIX-UUID.json`. A file never changes: a writer
 * adds a new one, and deletes only those that it has read. So processes that write at the same time need no lock, and
 * lose nothing. The calls are synchronous, because a process may exit right after them.
 */
export class SharedFiles {
  private loaded: { readonly names: readonly string[]; readonly items: readonly unknown[] } = { names: [], items: [] };

  /** @param maxBytes A larger file counts as damaged. */
  constructor(
    private readonly folder: string,
    private readonly prefix: string,
    private readonly maxBytes: number,
  ) {}

  /** The items of all files. It is the same array for as long as no file changes. */
  load(): readonly unknown[] {
    for (let listings = 0; listings < MAX_LISTINGS; listings++) {
      const names = this.listFiles();
      if (names.join() === this.loaded.names.join()) break;
      this.loaded = { names, items: names.flatMap((name) => this.readFile(name)) };
    }
    return this.loaded.items;
  }

  /** Replaces the items that `load` has returned last. */
  replace(items: readonly unknown[]): void {
    mkdirSync(this.folder, { recursive: true, mode: 0o700 });
    const name = `${this.prefix}-${randomUUID()}.json`;
    const temporary = join(this.folder, `${name}.tmp`);
    try {
      writeFileSync(temporary, JSON.stringify(items), { mode: 0o600 });
      renameSync(temporary, join(this.folder, name));
    } finally {
      rmSync(temporary, { force: true });
    }
    const replaced = this.loaded.names;
    this.loaded = { names: [name], items };
    for (const old of replaced) rmSync(join(this.folder, old), { force: true });
  }

  private listFiles(): readonly string[] {
    const { folder, prefix } = this;
    try {
      return readdirSync(folder).filter(
        (name) => name.startsWith(prefix) && NAME_ENDING.test(name.slice(prefix.length)),
      );
    } catch {
      // There is no folder yet. `replace` reports any other cause.
      return [];
    }
  }

  private readFile(name: string): unknown {
    const path = join(this.folder, name);
    try {
      const stats = lstatSync(path);
      return stats.isFile() && stats.size <= this.maxBytes ? JSON.parse(readFileSync(path, "utf8")) : [];
    } catch {
      // It is damaged, or another process has replaced it.
      return [];
    }
  }
}
