import type { Amount, Gap } from "../../core/contract/coverage";
import { gap, mergeGaps } from "../../core/coverage";
import { type Text, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { explainExclusion, isAuxiliary, layoutWarning, parsePartitionFolder } from "./directory/conventions";
import { type FileEntry, type Files, skipReason } from "./directory/files";
import { joinPath } from "./directory/paths";
import { formatAt } from "./lake/table-root";

/** A file of a table, or a folder that was skipped. */
export interface Part {
  readonly path: string;
  readonly size: number;
  readonly isDirectory?: boolean;
  /** partition values by column name */
  readonly keys: ReadonlyMap<string, Decoded>;
  /** rows that it contributes; known from metadata, or once its end was seen */
  rows?: number;
  /** what is missing after these rows */
  skipped?: Gap;
}

export const gapAt = (path: string, why: Text, amount?: Amount): Gap => gap(text("{0}: {1}", path, why), amount);

/** Marks a whole file or folder as skipped. */
export function skip(part: Part, why: Text): Part {
  part.rows = 0;
  part.skipped = gapAt(part.path, why, { count: 1, unit: part.isDirectory ? "folders" : "files" });
  return part;
}

/** names of auxiliary entries that are kept as examples */
const MAX_EXAMPLES = 5;

/** The files of a table in their order. Folders are looked into only when a file of theirs is wanted. */
export class Parts {
  /** folders and files that nobody asked for yet, the next one last */
  private readonly pending: Part[] = [];
  /** examples of the markers and staging folders that were ignored */
  readonly ignored = new Set<string>();

  constructor(
    private readonly files: Files,
    /** gaps of the whole table; listing a folder may add one */
    public gaps: readonly Gap[],
    private readonly found: Part[] = [],
    private readonly isSelected: (part: Part) => boolean = () => true,
  ) {}

  /** files that are known, and whether these are all */
  get count(): { readonly known: number; readonly isAll: boolean } {
    const known = [...this.found, ...this.pending].filter(({ isDirectory }) => !isDirectory).length;
    return { known, isAll: !this.pending.some(needsListing) };
  }

  /** Known once the end of every file was seen. */
  get rows(): number | undefined {
    if (this.pending.length > 0 || this.found.some(({ rows }) => rows === undefined)) return undefined;
    return this.found.reduce((sum, { rows = 0 }) => sum + rows, 0);
  }

  async at(index: number, signal: AbortSignal): Promise<Part | undefined> {
    while (this.found.length <= index) {
      const next = this.pending.at(-1);
      if (!next) return undefined;
      const entries = needsListing(next) ? await this.list(next, signal) : undefined;
      // Somebody else may have looked into it meanwhile.
      if (this.pending.at(-1) !== next) continue;
      this.pending.pop();
      if (entries) this.add(next.path, entries, next.keys);
      else this.found.push(next);
    }
    return this.found[index];
  }

  /** Queues the entries of a folder. Those listed as empty are included: they may be being written. */
  add(folder: string, entries: readonly FileEntry[], keys: Part["keys"] = new Map()): void {
    const folders = entries.filter(({ isDirectory }) => isDirectory).map(({ name }) => name);
    const warning = layoutWarning([folder.slice(folder.lastIndexOf("/") + 1), ...folders]);
    if (warning) this.gaps = mergeGaps([...this.gaps, gap(warning)]);
    for (const entry of entries.toSorted((a, b) => (a.name < b.name ? 1 : -1))) {
      const { name, isDirectory, size } = entry;
      if (isAuxiliary(entry)) {
        if (this.ignored.size < MAX_EXAMPLES) this.ignored.add(name.replace(/.*\.crc$/, "*.crc"));
        continue;
      }
      const inner = isDirectory && name.includes("=") ? new Map([...keys, parsePartitionFolder(name)]) : keys;
      const part = { path: joinPath(folder, name), size, isDirectory, keys: inner };
      if (!this.isSelected(part)) continue;
      const why = explainExclusion(entry);
      this.pending.push(why ? skip(part, why) : part);
    }
  }

  /** Undefined if the folder is skipped. */
  private async list(folder: Part, signal: AbortSignal): Promise<readonly FileEntry[] | undefined> {
    try {
      const entries = await this.files.list(folder.path, signal);
      const format = await formatAt(this.files, folder.path, entries, signal);
      if (!format) return entries;
      skip(folder, text("It is a separate {0} table: open that folder.", format.name));
    } catch (error) {
      skip(folder, skipReason(error));
    }
    return undefined;
  }
}

const needsListing = ({ isDirectory = false, skipped }: Part): boolean => isDirectory && !skipped;
