import { createHash } from "node:crypto";
import { mkdir, readFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { type FileStat, FileSystemError, FileType, type Uri } from "vscode";
import { replaceFile } from "../../connections/replace-file";
import { isRecord } from "../../core/collections/is-record";
import { isDraftFile } from "../documents/draft-uri";

/** The content of drafts. A draft is its template until it is saved, so merely opening one stores no data on disk. */
export class DraftFiles {
  /** @param template rejects with a message for the user */
  constructor(
    private readonly folder: string,
    private readonly template: (uri: Uri) => Promise<string>,
  ) {}

  async stat(uri: Uri): Promise<FileStat> {
    if (!isDraftFile(uri)) return { type: FileType.Directory, ctime: 0, mtime: 0, size: 0 };
    // Never asks the server, so that a draft can be saved while it is down.
    const { mtimeMs = 0, size = 0 } = (await stat(this.filePath(uri)).catch(ifMissing)) ?? {};
    return { type: FileType.File, ctime: 0, mtime: Math.floor(mtimeMs), size };
  }

  async read(uri: Uri): Promise<Uint8Array> {
    if (!isDraftFile(uri)) throw FileSystemError.FileIsADirectory(uri);
    return (await readFile(this.filePath(uri)).catch(ifMissing)) ?? Buffer.from(await this.template(uri));
  }

  async write(uri: Uri, content: Uint8Array): Promise<void> {
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
    // A failed write must not destroy the earlier draft.
    await replaceFile(this.filePath(uri), content, 0o600);
  }

  async isSaved(uri: Uri): Promise<boolean> {
    return (await this.stat(uri)).mtime > 0;
  }

  async remove(uri: Uri): Promise<void> {
    await rm(this.filePath(uri), { force: true });
  }

  private filePath(uri: Uri): string {
    return join(this.folder, `${createHash("sha256").update(uri.toString()).digest("hex")}.jsonc`);
  }
}

function ifMissing(error: unknown): undefined {
  if (!isRecord(error) || error.code !== "ENOENT") throw error;
}
