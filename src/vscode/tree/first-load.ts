import type { TreeDataProvider } from "vscode";
import { Listeners } from "../../core/collections/listeners";
import { type Clock, systemClock } from "../../core/deadline";

/** The time by which VS Code delays repeated changes of a view. A view's first rows get as long to reach the window. */
export const VIEW_DELAY_MS = 200;

/**
 * Keeps refreshes of a whole tree away from its first load. If both reach the window together, VS Code shows top-level
 * rows that it no longer knows, so they have no children and their menus fail.
 */
export function guardFirstLoad<Row>(tree: TreeDataProvider<Row>, clock: Clock = systemClock): TreeDataProvider<Row> {
  const postponed = new Listeners();
  let state: "unread" | "loading" | "loaded" = "unread";
  return {
    getTreeItem: tree.getTreeItem.bind(tree),
    getParent: tree.getParent?.bind(tree),
    resolveTreeItem: tree.resolveTreeItem?.bind(tree),

    getChildren(row) {
      if (state === "unread") {
        state = "loading";
        clock.after(VIEW_DELAY_MS, () => {
          state = "loaded";
          postponed.fire();
        });
      }
      return tree.getChildren(row);
    },

    onDidChangeTreeData(listener) {
      let cancel: (() => void) | undefined;
      const subscription = tree.onDidChangeTreeData?.((rows) => {
        // An unread tree needs no refresh, and VS Code could delay one into the first load.
        if (rows || state === "loaded") listener(rows);
        else if (state === "loading") cancel ??= postponed.add(() => listener(undefined));
      });
      return {
        dispose() {
          cancel?.();
          subscription?.dispose();
        },
      };
    },
  };
}
