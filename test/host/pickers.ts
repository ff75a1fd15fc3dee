import { mock } from "node:test";
import { commands, type QuickPick, type QuickPickItem, window } from "vscode";

/** Returns a function that gives the newest real picker, until `mock.restoreAll()`. */
export function watchPickers(): () => QuickPick<QuickPickItem> | undefined {
  const created = mock.method(window, "createQuickPick");
  return () => created.mock.calls.at(-1)?.result;
}

/** Presses Enter in the open picker. */
export const acceptPick = () => commands.executeCommand("workbench.action.acceptSelectedQuickOpenItem");
