import { commands, type Disposable, l10n, TextEditorSelectionChangeKind, type Uri, window } from "vscode";
import { formatAddress } from "../../core/address";
import { pickOne, register } from "../command-kit/command";
import { findActivePage } from "../command-kit/open-pages";
import { escapeMarkup } from "../escape-markup";
import { confirmDone, inform } from "../notifications";
import type { Services } from "../services";
import { SECTION } from "../settings";
import type { ClusterView } from "../tree/cluster-view";
import type { ProfilesView } from "../tree/profiles-view";
import { rowId } from "../tree/rows";
import { addressOfUri, sourceUri } from "../uris";

/**
 * Registers the palette's Refresh and Clear Filter, which act on what has the focus. An extension cannot ask for that,
 * and `focusedView` is empty while the palette is open. So a tree counts as focused if it was used after the editor,
 * and each command names what it has acted on.
 */
export function registerFocusCommands(
  views: readonly ClusterView[],
  profiles: ProfilesView,
  services: Services,
): Disposable[] {
  let editorUsedAt = 0;
  const findFocusedTree = (): ClusterView | undefined => {
    // The rows of Profiles keep themselves current, and stand for the pages that they open.
    const leftAt = Math.max(editorUsedAt, profiles.usedAt, findActivePage()?.focusedAt ?? 0);
    const [last] = [...views].sort((one, other) => other.usedAt - one.usedAt);
    return last?.isVisible && last.usedAt > leftAt ? last : undefined;
  };
  const { Keyboard, Mouse } = TextEditorSelectionChangeKind;
  return [
    window.onDidChangeTextEditorSelection(({ kind }) => {
      if (kind === Keyboard || kind === Mouse) editorUsedAt = performance.now();
    }),
    window.onDidChangeActiveTextEditor((editor) => {
      // A click on a row opens its document, and leaves the focus in the tree.
      if (editor && !isSelected(findFocusedTree(), editor.document.uri)) editorUsedAt = performance.now();
    }),
    ...register(services, {
      refresh: () => refresh(findFocusedTree(), views, services),
      clearFilter: () => clearFilter(findFocusedTree(), views),
    }),
  ];
}

function isSelected(view: ClusterView | undefined, document: Uri): boolean {
  const source = sourceUri(document);
  return Boolean(source && view?.selected.map(rowId).includes(formatAddress(addressOfUri(source))));
}

const getTabLabel = (): string => window.tabGroups.activeTabGroup.activeTab?.label ?? "";

async function refresh(tree: ClusterView | undefined, views: readonly ClusterView[], { observer }: Services) {
  const [page, document, label] = [findActivePage(), window.activeTextEditor?.document, getTabLabel()];
  const announce = (name: string) => confirmDone(l10n.t("Refreshing: {0}", name));
  if (tree) {
    announce(tree.system.title);
    tree.refresh();
  } else if (page) {
    observer.allowRetry();
    if (await page.run("refresh")) announce(label);
    else void inform(l10n.t("“{0}” gets its rows as they arrive, so there is nothing to read again.", label));
  } else if (document && sourceUri(document.uri)) {
    if (document.isDirty) return void inform(l10n.t("“{0}” has unsaved changes. Save or revert them first.", label));
    announce(label);
    await commands.executeCommand(`${SECTION}.refreshDocument`, document.uri);
  } else {
    confirmDone(l10n.t("Refreshing all trees"));
    for (const view of views) view.refresh();
  }
}

/** If what has the focus has no filter, the filtered trees are offered. */
async function clearFilter(tree: ClusterView | undefined, views: readonly ClusterView[]): Promise<void> {
  const announce = (name: string) => confirmDone(l10n.t("Filter cleared: {0}", name));
  const page = tree ? undefined : findActivePage();
  if (await page?.run("clearFilter")) return announce(getTabLabel());
  const items = views.flatMap((view) =>
    view.tree.filter ? { label: view.system.title, description: escapeMarkup(view.tree.filter), view } : [],
  );
  const name = tree?.system.title ?? (page && getTabLabel());
  if (items.length === 0)
    return void inform(name ? l10n.t("“{0}” has no filter.", name) : l10n.t("No tree has a filter."));
  const chosen = items.find(({ view }) => view === tree) ?? (await pickOne(items, { title: l10n.t("Clear Filter") }));
  if (!chosen) return;
  await chosen.view.setFilter(undefined);
  announce(chosen.label);
}
