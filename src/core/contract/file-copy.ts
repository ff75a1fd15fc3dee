import type { Address } from "../address";
import type { Text } from "../text";
import type { EditPlan } from "./edit";
import type { ImportOptions } from "./transfer";

/** Copies files between connections. The source connection lists them, and the target connection plans the writes. */
export interface FileCopySource {
  /** Lists files, and directories with all their content. Also works in a read-only profile. */
  list(sources: readonly Address[], signal: AbortSignal): Promise<SourceTree>;
  plan(directory: Address, tree: SourceTree, options: FileCopyOptions, signal: AbortSignal): Promise<EditPlan>;
}

export type FileCopyOptions = Pick<ImportOptions, "replace">;

/** What a copy or an upload reads. Paths are relative to the target directory. */
export interface SourceTree {
  readonly files: SourceFile[];
  /** The paths of the directories. Each comes before its subdirectories. */
  readonly directories: (readonly string[])[];
  /** The links, sockets and devices that were skipped. */
  readonly leftOut: string[];
  /** The files and folders that were skipped because the target does not allow their names. */
  readonly misnamed?: Misnamed[];
}

export interface Misnamed {
  readonly source: string;
  readonly why: Text;
}

export interface SourceFile {
  /** The file's path at the source, for messages. */
  readonly source: string;
  readonly to: readonly string[];
  /** The size in bytes that the file had when it was listed. */
  readonly size: number;
  readonly open: (signal: AbortSignal) => Promise<SourceContent>;
}

/** One version of a file, which can be read more than once. It needs no closing. */
export interface SourceContent {
  readonly size: number;
  /** The server's checksum. If that of the copy is the same, the file need not be read again to compare them. */
  readonly checksum?: string;
  /** Reads the bytes from `offset` to `size`. */
  read(offset: number): AsyncIterable<Buffer>;
  assertUnchanged(): Promise<void>;
}
