import type { Address } from "../address";
import type { EditPlan } from "./edit";
import type { ImportOptions } from "./transfer";

/** Both ends of a copy of files between connections. */
export interface FileCopySource {
  /** Lists files, and directories with all their content. Also works in a read-only profile. */
  list(sources: readonly Address[], signal: AbortSignal): Promise<SourceTree>;
  plan(directory: Address, tree: SourceTree, options: FileCopyOptions, signal: AbortSignal): Promise<EditPlan>;
}

export type FileCopyOptions = Pick<ImportOptions, "replace">;

/** What a copy or an upload reads. Paths are relative to the target directory. */
export interface SourceTree {
  readonly files: SourceFile[];
  /** each before its subdirectories */
  readonly directories: (readonly string[])[];
  /** skipped links, sockets and devices */
  readonly leftOut: string[];
}

export interface SourceFile {
  /** its path at the source, for messages */
  readonly source: string;
  readonly to: readonly string[];
  /** size in bytes when it was listed */
  readonly size: number;
  readonly open: (signal: AbortSignal) => Promise<SourceContent>;
}

/** One version of a file, which can be read more than once. It needs no closing. */
export interface SourceContent {
  readonly size: number;
  /** The server's checksum. If that of the copy is the same, the file need not be read again to compare them. */
  readonly checksum?: string;
  /** The bytes from `offset` to `size`. */
  read(offset: number): AsyncIterable<Buffer>;
  assertUnchanged(): Promise<void>;
}
