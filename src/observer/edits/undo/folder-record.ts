import { appendFile, mkdir, readdir, readFile, rename, rm, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import * as v from "valibot";
import { isRecord } from "../../../core/collections/is-record";
import type { ExportPage, ImportInput } from "../../../core/contract/transfer";
import type { SavedEdit } from "../../../core/contract/undo";
import { CopyFailure } from "../../../core/edits/undo";
import { errorMessage, isFailure } from "../../../core/failure";
import { size, type Text, text, verbatim } from "../../../core/text";
import { tryParse } from "../../../systems/kit/transfer/lines";
import { damagedCopy } from "../../../systems/kit/undo";
import { writeExport } from "../transfer/export-items";
import { openImportFile } from "../transfer/import-file";
import { writePrivateFile } from "../transfer/private-file";
import { type EditHead, type EditRecord, headSchema, isSameAddress } from "./edit-record";

const HEAD_FILE = "edit.json";
/** The file with the saved items. It is an ordinary export, which can also be imported by hand. */
const ITEMS_FILE = "items.jsonl";
/** The file with the noted changes. Each line has the changes of one `note`, as an array. */
const CHANGES_FILE = "changes.jsonl";

/**
 * A signal that never aborts. A copy is read to its end even if the edit is canceled meanwhile, which the edit notices
 * by itself.
 */
const NEVER = new AbortController().signal;

/** A record in a private folder of its own, which appears at the first write. */
export class FolderRecord implements EditRecord {
  /** The bytes that this process has written. */
  private written = 0;
  private created: Promise<void> | undefined;

  /**
   * @param maxBytes The size limit of a new copy. Omit it for an existing folder, to which an undo adds only a few
   *   notes.
   */
  constructor(
    readonly folder: string,
    public head: EditHead,
    private readonly maxBytes?: number,
  ) {
    if (maxBytes === undefined) this.created = Promise.resolve();
  }

  /** Opens an existing folder. Returns undefined if it is damaged, or its edit has noted nothing. */
  static async open(folder: string): Promise<FolderRecord | undefined> {
    const json = await readFile(join(folder, HEAD_FILE), "utf8").catch(() => "");
    const { success, output } = v.safeParse(headSchema, tryParse(json));
    const record = success ? new FolderRecord(folder, output) : undefined;
    return record && (await record.hasChanges()) ? record : undefined;
  }

  get exportPath(): string {
    return join(this.folder, ITEMS_FILE);
  }

  async saveItems(pages: AsyncIterable<ExportPage>): Promise<ImportInput> {
    await this.create();
    const path = this.exportPath;
    await writePrivateFile(
      path,
      (write) => writeExport(this.head, pages, { write: async (bytes) => write(this.spend(bytes)) }, NEVER),
      unwritable,
    );
    return openImportFile(path, NEVER);
  }

  async note(changes: readonly object[]): Promise<void> {
    await this.create();
    // The line break comes first, so that it also ends a line that a crash has cut off.
    const line = this.spend(Buffer.from(`\n${JSON.stringify(changes)}`));
    await appendFile(join(this.folder, CHANGES_FILE), line, { mode: 0o600, flush: true }).catch(unwritable);
  }

  /** A copy that cannot be written is skipped, since another window may be deleting it. */
  async noteInOthers(changes: readonly object[]): Promise<void> {
    const root = dirname(this.folder);
    for (const name of await readdir(root).catch(() => [])) {
      const other = join(root, name) === this.folder ? undefined : await FolderRecord.open(join(root, name));
      if (other && isSameAddress(other.head.route, this.head.route)) await other.note(changes).catch(() => {});
    }
  }

  async update(changed: Partial<EditHead>): Promise<void> {
    this.head = { ...this.head, ...changed };
    if (this.created) await this.writeHead();
  }

  async read(signal: AbortSignal): Promise<SavedEdit | undefined> {
    const lines = await readFile(join(this.folder, CHANGES_FILE), "utf8").catch((error: unknown) => {
      if (isRecord(error) && error.code === "ENOENT") return "";
      throw damagedCopy();
    });
    // A line that is no JSON was cut off, so its change was never made.
    const changes = lines.split("\n").flatMap((line) => tryParse(line) ?? []);
    if (changes.length === 0) return undefined;
    const path = this.exportPath;
    if (!(await stat(path).catch(() => undefined))) return { changes };
    const items = await openImportFile(path, signal).catch((error: unknown) => {
      throw signal.aborted ? error : damagedCopy();
    });
    return { changes, items };
  }

  /** Whether `note` has saved anything. */
  hasChanges(): Promise<boolean> {
    return stat(join(this.folder, CHANGES_FILE)).then(
      () => true,
      () => false,
    );
  }

  delete(): Promise<void> {
    return removeFolder(this.folder);
  }

  private create(): Promise<void> {
    this.created ??= mkdir(this.folder, { recursive: true, mode: 0o700 })
      .then(() => this.writeHead())
      .catch(unwritable);
    return this.created;
  }

  private async writeHead(): Promise<void> {
    const path = join(this.folder, HEAD_FILE);
    await writeFile(`${path}.part`, JSON.stringify(this.head), { mode: 0o600, flush: true });
    await rename(`${path}.part`, path);
  }

  private spend(bytes: Uint8Array): Uint8Array {
    this.written += bytes.length;
    if (this.written <= (this.maxBytes ?? Number.POSITIVE_INFINITY)) return bytes;
    throw new CopyFailure({ code: "tooLarge", what: describeLimit(this.maxBytes ?? 0) });
  }
}

export const removeFolder = (folder: string): Promise<void> =>
  rm(folder, { recursive: true, force: true, maxRetries: 3 });

export const describeLimit = (maxBytes: number): Text =>
  text("Its copy would exceed the {0} of the setting {1}.", size(maxBytes), "clusterObserver.undo.maxSize");

function unwritable(error: unknown): never {
  if (isFailure(error)) throw error;
  const what = text("The copy for Undo could not be written.");
  throw new CopyFailure({ code: "unavailable", what, why: verbatim(errorMessage(error)) });
}
