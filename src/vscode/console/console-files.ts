import { appendFile, mkdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type Disposable, type ExtensionContext, type TextDocument, Uri, workspace } from "vscode";
import { CONSOLES_FOLDER } from "../../connections/stored";
import type { Address } from "../../core/address";

/** Milliseconds without a key until a console is saved. Saving after each key would make each one a step of Undo. */
const SAVE_DELAY_MS = 200;
const MAX_NAME_LENGTH = 60;

/** The files of consoles. They save themselves, so closing one asks nothing, and it opens with its earlier commands. */
export class ConsoleFiles implements Disposable {
  private readonly folder: string;
  private readonly timers = new WeakMap<TextDocument, NodeJS.Timeout>();
  private readonly listener: Disposable;

  constructor({ storageUri, globalStorageUri }: ExtensionContext) {
    this.folder = join((storageUri ?? globalStorageUri).fsPath, CONSOLES_FOLDER);
    this.listener = workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
      if (!contentChanges.length || dirname(document.uri.fsPath) !== this.folder) return;
      clearTimeout(this.timers.get(document));
      this.timers.set(
        document,
        setTimeout(() => document.isClosed || document.save(), SAVE_DELAY_MS),
      );
    });
  }

  /** Similar names may share a file. That does no harm, since only its lines say where commands run. */
  async open({ profile, connection, path: [database] }: Address): Promise<TextDocument> {
    const owner = [...`${profile} ${connection}`.replace(/[^\p{L}\p{N} -]/gu, "_")].slice(0, MAX_NAME_LENGTH).join("");
    const file = join(this.folder, `${owner} db${database}.redis`);
    await mkdir(this.folder, { recursive: true, mode: 0o700 });
    await appendFile(file, "", { mode: 0o600 });
    return workspace.openTextDocument(Uri.file(file));
  }

  dispose(): void {
    this.listener.dispose();
  }
}
