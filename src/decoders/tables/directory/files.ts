import type { Amount, Gap } from "../../../core/contract/coverage";
import { gap } from "../../../core/coverage";
import { isFailure } from "../../../core/failure";
import { type Text, text } from "../../../core/text";
import { DecodeError } from "../../budget";
import type { ByteSource } from "../../table";

/** A file system, as far as a directory of data needs one. Paths are separated by slashes. */
export interface Files {
  list(path: string, signal: AbortSignal): Promise<readonly FileEntry[]>;
  /**
   * Opens a file.
   * @param size The bytes that the file is known to have. It may have more.
   */
  open(path: string, size: number, signal: AbortSignal): ByteSource | Promise<ByteSource>;
  /** Whether a path is a directory. Without this method, the folders above a directory are not accessible. */
  isDirectory?(path: string, signal: AbortSignal): Promise<boolean>;
}

export interface FileEntry {
  readonly name: string;
  readonly isDirectory: boolean;
  /** The size in bytes according to the listing. A file that is being written has more. */
  readonly size: number;
  /** The time of its last change, in milliseconds since 1970, if the listing has it. */
  readonly modified?: number;
}

/** Why one file or folder is skipped. Rethrows errors that a retry may fix, such as a timeout. */
export function skipReason(error: unknown): Text {
  if (error instanceof DecodeError) return error.why;
  if (isFailure(error) && (error.code === "notFound" || error.code === "denied")) return error.what;
  throw error;
}

/** A gap whose reason begins with the path of a file or folder. */
export const gapAt = (path: string, why: Text, amount?: Amount): Gap => gap(text("{0}: {1}", path, why), amount);
