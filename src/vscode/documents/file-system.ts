import {
  Disposable,
  FilePermission,
  type FileStat,
  FileSystemError,
  type FileSystemProvider,
  FileType,
  type Uri,
} from "vscode";
import { type Address, formatAddress } from "../../core/address";
import { Failure, isFailure, nothingAt, paragraph } from "../../core/failure";
import { count, text } from "../../core/text";
import { formatValue } from "../../observer/decoding/formatted-value";
import type { Sessions } from "../../observer/sessions";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { settings } from "../settings";
import { addressOfUri, isFormatted } from "../uris";
import type { DocumentCache } from "./document-cache";
import type { DocumentHeaders } from "./headers";
import type { OpeningTabs } from "./opening-tabs";
import { hasUnsavedChanges, readOnly, type Saving, sizeToCompare } from "./saving";

/** Largest directory listed through the file system API, which has no pages. */
const MAX_DIRECTORY_ENTRIES = 10_000;

/** Makes every address a file for editors, diffs, search, links and copies. `Saving` decides what can be written. */
export class ClusterFileSystem implements FileSystemProvider {
  readonly onDidChangeFile: FileSystemProvider["onDidChangeFile"];

  constructor(
    private readonly sessions: Sessions,
    private readonly documents: DocumentCache,
    private readonly saving: Saving,
    private readonly openingTabs: OpeningTabs,
    private readonly headers: DocumentHeaders,
  ) {
    this.onDidChangeFile = documents.onDidChangeFile;
  }

  async stat(uri: Uri): Promise<FileStat> {
    return this.respond(uri, async (signal) => {
      const address = addressOfUri(uri);
      if (address.path.length === 0) return DIRECTORY;
      const node = await this.sessions.find(address, signal);
      if (!node) throw nothingAt(address);
      if (!node.readable) return DIRECTORY;
      this.headers.remember(uri, node);
      const { part, since } = await this.documents.open(uri);
      void this.openingTabs.content(uri, part, node.tabular).catch((error) => this.openingTabs.failure(uri, error));
      // VS Code sees a conflict only with a later time, but an older file may have been moved to this path.
      const mtime = Math.max(part.modified ?? since, hasUnsavedChanges(uri.toString()) ? since : 0);
      const file = { type: FileType.File, ctime: 0, mtime, size: part.bytes.length };
      if (this.saving.mayWrite(uri)) return { ...file, size: sizeToCompare(part) };
      return { ...file, permissions: FilePermission.Readonly };
    });
  }

  async readFile(uri: Uri): Promise<Uint8Array> {
    return this.respond(uri, async () => {
      const { part } = await this.documents.open(uri);
      this.documents.markShown(uri);
      return isFormatted(uri) ? formatValue(part) : part.bytes;
    });
  }

  /** Returns names as they appear in addresses. Fails if there are too many to list at once. */
  async readDirectory(uri: Uri): Promise<[string, FileType][]> {
    return this.respond(uri, async (signal) => {
      const address = addressOfUri(uri);
      const entries: [string, FileType][] = [];
      for (let cursor: string | undefined, more = true; more;) {
        const request = { limit: settings.pageSize(), cursor };
        const page = await this.sessions.children(address, request, signal);
        for (const node of page.nodes) {
          const name = node.address.path.at(-1);
          if (name) entries.push([name, node.readable ? FileType.File : FileType.Directory]);
        }
        cursor = page.next;
        more = cursor !== undefined;
        if (more && entries.length >= MAX_DIRECTORY_ENTRIES) throw tooMany(address);
      }
      return entries;
    });
  }

  watch(): Disposable {
    // Nothing is polled unless a document is followed.
    return new Disposable(() => {});
  }

  async writeFile(uri: Uri, content: Uint8Array): Promise<void> {
    return this.respond(uri, () => this.saving.save(uri, content));
  }

  // Creating, moving and deleting are commands of the views, which plan the change and ask first.
  readonly createDirectory = refuse;
  readonly delete = refuse;
  readonly rename = refuse;

  private async respond<T>(uri: Uri, call: (signal: AbortSignal) => Promise<T>): Promise<T> {
    try {
      return await call(new AbortController().signal);
    } catch (error) {
      if (!isFailure(error)) throw error;
      // VS Code would offer to create a file that was reported as not found.
      if (this.openingTabs.failure(uri, error)) throw FileSystemError.Unavailable(paragraph(error, localize));
      throw fileError(error);
    }
  }
}

const tooMany = (address: Address): Failure =>
  new Failure({
    code: "tooLarge",
    what: text("{0} has more than {1} entries.", formatAddress(address), count(MAX_DIRECTORY_ENTRIES)),
    fix: text("Open it in the sidebar, which lists them page by page."),
  });

function refuse(uri: Uri): never {
  throw fileError(readOnly(uri));
}

/** Maps a failure to the error types that VS Code handles specially, with the full explanation as the message. */
function fileError(failure: Failure): Error {
  const message = escapeMarkup(paragraph(failure, localize));
  switch (failure.code) {
    case "notFound":
      return FileSystemError.FileNotFound(message);
    case "denied":
    case "forbidden":
    case "authentication":
      return FileSystemError.NoPermissions(message);
    // VS Code shows an error's name, and keeps the text unsaved only if the save fails.
    case "cancelled":
      return Object.assign(new Error(message), { name: "" });
    default:
      return FileSystemError.Unavailable(message);
  }
}

const DIRECTORY = { type: FileType.Directory, ctime: 0, mtime: 0, size: 0, permissions: FilePermission.Readonly };
