import type { QuickPick, QuickPickItem } from "vscode";

/**
 * Keeps the items of a list in their order. VS Code otherwise sorts them by their likeness to the typed text, which moves
 * an item for that text to the top. Its lists have this property, although the stable typings omit it.
 */
export const keepOrder = <T extends QuickPickItem>(box: QuickPick<T>, isKept = true): QuickPick<T> =>
  Object.assign(box, { sortByLabel: !isKept });
