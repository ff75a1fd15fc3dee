import { existsSync } from "node:fs";
import { join } from "node:path";
import { type Disposable, type ExtensionContext, workspace } from "vscode";
import { UNDO_FOLDER } from "../../connections/stored";
import type { UndoStore } from "../../observer/edits/undo/undo-store";
import { logError } from "../notifications";
import type { Services } from "../services";
import { getWorkspaceId, SECTION, settings, UNDO_SIZE } from "../settings";

/** How often expired copies are deleted, in milliseconds. */
const PRUNE_INTERVAL = 15 * 60_000;

/** The window's access to the copies for Undo. Their code is loaded only if there are any, or an edit needs one. */
export class UndoCopies {
  private readonly folder: string;
  private store: Promise<UndoStore> | undefined;

  constructor(
    extension: ExtensionContext,
    private readonly services: Services,
  ) {
    this.folder = join(extension.globalStorageUri.fsPath, UNDO_FOLDER);
  }

  /** Deletes copies when they expire, or exceed a changed setting. */
  start(): Disposable[] {
    const prune = () => {
      if (!existsSync(this.folder)) return;
      this.open()
        .then((store) => store.prune())
        .catch((error: unknown) => logError(error, this.services.log, "error"));
    };
    prune();
    const timer = setInterval(prune, PRUNE_INTERVAL);
    return [
      { dispose: () => clearInterval(timer) },
      workspace.onDidChangeConfiguration((event) => event.affectsConfiguration(`${SECTION}.${UNDO_SIZE}`) && prune()),
    ];
  }

  open(): Promise<UndoStore> {
    this.store ??= import("../../observer/edits/undo/undo-store").then(
      ({ UndoStore }) => new UndoStore(this.folder, getWorkspaceId(), settings.undoSize),
    );
    return this.store;
  }
}
