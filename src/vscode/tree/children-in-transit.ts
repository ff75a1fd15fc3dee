import { setImmediate } from "node:timers/promises";
import type { TreeDataProvider } from "vscode";

/**
 * Delays a row's repaint until the window has received the row's children. If both reach it together, it shows children
 * that VS Code no longer knows, and a click on one fails with “Actual command not found”.
 *
 * @param pingWindow settles once the window has handled all earlier messages
 */
export function guardChildrenInTransit<Row>(
  tree: TreeDataProvider<Row>,
  pingWindow: () => PromiseLike<unknown>,
): TreeDataProvider<Row> {
  const inTransit = new Map<Row, Promise<void>>();
  let lastPing: Promise<unknown> = Promise.resolve();
  let isPingQueued = false;

  /** One ping serves all rows that are returned before it is sent. */
  function queuePing(): Promise<unknown> {
    if (isPingQueued) return lastPing;
    isPingQueued = true;
    lastPing = lastPing.then(async () => {
      // The ping must follow the children, which VS Code sends only after it has built their items.
      await setImmediate();
      isPingQueued = false;
      await Promise.allSettled([pingWindow()]);
    });
    return lastPing;
  }

  return {
    onDidChangeTreeData: tree.onDidChangeTreeData?.bind(tree),
    getParent: tree.getParent?.bind(tree),
    resolveTreeItem: tree.resolveTreeItem?.bind(tree),

    async getChildren(row) {
      const children = await tree.getChildren(row);
      if (row !== undefined) {
        const received: Promise<void> = queuePing().then(() => {
          if (inTransit.get(row) === received) inTransit.delete(row);
        });
        inTransit.set(row, received);
      }
      return children;
    },

    getTreeItem: (row) => inTransit.get(row)?.then(() => tree.getTreeItem(row)) ?? tree.getTreeItem(row),
  };
}
