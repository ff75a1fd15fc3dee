import type { Gap } from "../../../core/contract/coverage";
import { gap } from "../../../core/coverage";
import { text } from "../../../core/text";
import { parsePartitionFolder } from "../directory/conventions";
import type { SnapshotRequest } from "./table-log";

/** Writers spell the same timestamp in several ways, and Spark does so in the zone of its session. */
const TIMESTAMP = /^\d{4}-\d\d-\d\d \d\d:/;

/**
 * The partition that a folder such as `day=2026-03-01` names. In Delta Lake and Iceberg, such a name is only a convention:
 * random prefixes, column mapping and a changed partitioning put files of that partition into other folders.
 */
export class PartitionFolder {
  /** The values in the folder's path, by their names. Empty for the root, and for a folder that names no partition. */
  readonly keys: ReadonlyMap<string, string | null>;
  /** True once a file in another folder may have rows of this partition. */
  hasStrays = false;

  constructor(private readonly request: SnapshotRequest) {
    this.keys = this.readKeys(request.folder);
  }

  /** Notes a file of the table that is not in the folder. @param path undefined if it is outside the table */
  noteOther(path: string | undefined): void {
    if (this.hasStrays || this.keys.size === 0) return;
    const other = this.readKeys(path?.slice(0, path.lastIndexOf("/")) ?? "");
    this.hasStrays = [...this.keys].every(
      ([name, value]) => !other.has(name) || other.get(name) === value || TIMESTAMP.test(value ?? ""),
    );
  }

  /** The warning for a reader that has only the files in the folder. */
  listGaps(): readonly Gap[] {
    return this.hasStrays ? [filesElsewhere(this.request.root)] : [];
  }

  private readKeys(folder: string): PartitionFolder["keys"] {
    const names = folder.slice(this.request.root.length).split("/");
    return new Map(names.filter((name) => name.includes("=")).map(parsePartitionFolder));
  }
}

export const filesElsewhere = (root: string): Gap =>
  gap(
    text(
      "Files in other folders may have rows of this partition, and are not read. Use the whole table at {0}, with a condition.",
      root || "/",
    ),
  );
