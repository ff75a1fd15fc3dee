import { commands, Disposable } from "vscode";
import { type Command, register } from "../command-kit/command";
import type { Services } from "../services";
import { SECTION, settings } from "../settings";
import type { ClusterView } from "../tree/cluster-view";
import { onDidChangeLayout } from "../tree/layout";

interface FocusOptions {
  readonly preserveFocus?: boolean;
}

/**
 * Makes the `<view>.focus` commands of the separate views lead into the single tree, since users have bound keys to them.
 * VS Code's own do nothing for a hidden view. The latest registration of a command wins until it is disposed.
 */
export function redirectHiddenViews(views: readonly ClusterView[], services: Services): Disposable {
  const focusTree = async (options?: FocusOptions) => commands.executeCommand<void>(`${SECTION}.tree.focus`, options);
  const redirects: Record<string, Command> = { "profilesView.focus": focusTree, "welcomeView.focus": focusTree };
  for (const view of views)
    redirects[`${view.system.id}.focus`] = async (options?: FocusOptions) => {
      await focusTree(options);
      await view.revealSystem(!options?.preserveFocus);
    };
  let registered: Disposable | undefined;
  const update = () => {
    registered?.dispose();
    registered = settings.singleTree() ? Disposable.from(...register(services, redirects)) : undefined;
  };
  update();
  return Disposable.from(onDidChangeLayout(update), { dispose: () => registered?.dispose() });
}
