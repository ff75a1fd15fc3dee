import { randomUUID } from "node:crypto";
import type { Command, TreeDataProvider, TreeItem } from "vscode";

/** The members of VS Code's `commands` that `guardClicks` uses. */
interface CommandRegistry {
  registerCommand(id: string, run: () => unknown): { dispose(): void };
  executeCommand(id: string, ...args: unknown[]): PromiseLike<unknown>;
}

/** A tree that builds its items at once. */
export interface DirectTree<Row> extends TreeDataProvider<Row> {
  getTreeItem(row: Row): TreeItem;
}

/**
 * Gives each row a command of its own, without arguments. VS Code discards the arguments of a repainted row before the
 * window has the new ones, so a click in between would fail with “Actual command not found”.
 */
export function guardClicks<Row extends object>(tree: DirectTree<Row>, commands: CommandRegistry): DirectTree<Row> {
  // VS Code offers no command that begins with an underscore.
  const prefix = `_click.${randomUUID()}.`;
  let lastId = 0;
  const clicks = new WeakMap<Row, { readonly id: string; readonly command: Command }>();
  // No event says when the window has dropped a row.
  const registrations = new FinalizationRegistry<{ dispose(): void }>((registration) => registration.dispose());
  /** The window shows a row's last but one children until it has drawn the last ones, so both are kept alive. */
  const shownChildren = new WeakMap<object, readonly unknown[]>();

  function register(row: WeakRef<Row>): string {
    const id = `${prefix}${++lastId}`;
    const registration = commands.registerCommand(id, () => {
      const clicked = row.deref();
      const command = clicked && clicks.get(clicked)?.command;
      return command && commands.executeCommand(command.command, ...(command.arguments ?? []));
    });
    registrations.register(row.deref() as Row, registration);
    return id;
  }

  return {
    onDidChangeTreeData: tree.onDidChangeTreeData?.bind(tree),
    getParent: tree.getParent?.bind(tree),
    resolveTreeItem: tree.resolveTreeItem?.bind(tree),

    async getChildren(row) {
      const children = await tree.getChildren(row);
      shownChildren.set(row ?? tree, [children, shownChildren.get(row ?? tree)?.[0]]);
      return children;
    },

    getTreeItem(row) {
      const item = tree.getTreeItem(row);
      const { command } = item;
      // The arguments of `vscode.open` are sent to the window.
      if (!command?.arguments?.length || command.command === "vscode.open") return item;
      const id = clicks.get(row)?.id ?? register(new WeakRef(row));
      clicks.set(row, { id, command });
      item.command = { command: id, title: command.title };
      return item;
    },
  };
}
