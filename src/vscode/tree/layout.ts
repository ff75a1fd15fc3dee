// The sidebar has two layouts: the single tree, and a view for each system.
import { type Disposable, workspace } from "vscode";
import { SECTION, SINGLE_TREE } from "../settings";

export const onDidChangeLayout = (listener: () => void): Disposable =>
  workspace.onDidChangeConfiguration((event) => {
    if (event.affectsConfiguration(`${SECTION}.${SINGLE_TREE}`)) listener();
  });
