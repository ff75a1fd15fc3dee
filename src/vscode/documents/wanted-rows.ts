import { commands, type Uri } from "vscode";
import { Listeners } from "../../core/collections/listeners";
import { TABLE_EDITOR } from "../uris";

/** Opens a table at a row. VS Code passes no arguments to a custom editor, so the editor takes the row from here. */
export class WantedRows {
  private readonly listeners = new Listeners();
  readonly onDidChange = this.listeners.add;
  private wanted: { readonly uri: string; readonly index: number } | undefined;

  async show(uri: Uri, index: number): Promise<void> {
    await commands.executeCommand("vscode.openWith", uri, TABLE_EDITOR, { preview: true });
    this.wanted = { uri: uri.toString(), index };
    this.listeners.fire();
  }

  /** The row that the table of this file is to show, once. */
  take(uri: Uri): number | undefined {
    const { wanted } = this;
    if (wanted?.uri !== uri.toString()) return undefined;
    this.wanted = undefined;
    return wanted.index;
  }
}
