import { commands, type Disposable, l10n, TextEditorSelectionChangeKind, type Uri, window } from "vscode";
import { formatAddress } from "../../core/address";
import type { System } from "../../core/contract/system";
import { findSystem, systems } from "../../systems/index";
import { pickOne, register } from "../command-kit/command";
import { findShownPlace, trackCurrentPlace } from "../command-kit/current-place";
import { ACTIVE_SYSTEM } from "../command-kit/folded-commands";
import { findActivePage, onDidChangePage } from "../command-kit/open-pages";
import { escapeMarkup } from "../escape-markup";
import { confirmDone, inform } from "../notifications";
import type { Services } from "../services";
import { SECTION } from "../settings";
import { rowId } from "../tree/rows";
import type { Sidebar } from "../tree/sidebar";
import { addressOfUri, sourceUri } from "../uris";

/**
 * Registers the palette's Refresh and Clear Filter, which act on what has the focus. An extension cannot ask for that,
 * and `focusedView` is empty while the palette is open. So a system's rows count as focused if they were used after the editor,
 * and each command names what it has acted on.
 */
export function registerFocusCommands(sidebar: Sidebar, services: Services): Disposable[] {
  let editorUsedAt = 0;
  const findFocusedSystem = (): System | undefined => {
    const { lastUse, view } = sidebar;
    const leftAt = Math.max(editorUsedAt, findActivePage()?.focusedAt ?? 0);
    return view.visible && lastUse && lastUse.at > leftAt ? findSystem(lastUse.system) : undefined;
  };
  const { Keyboard, Mouse } = TextEditorSelectionChangeKind;
  let activeSystem: string | undefined;
  const updateSystem = () => {
    const [before, place] = [activeSystem, findShownPlace()];
    activeSystem = place && services.observer.connection(place)?.system;
    if (activeSystem !== before)
      void commands.executeCommand("setContext", `${SECTION}.${ACTIVE_SYSTEM}`, activeSystem);
  };
  updateSystem();
  return [
    trackCurrentPlace(sidebar),
    onDidChangePage(updateSystem),
    window.onDidChangeActiveTextEditor(updateSystem),
    window.onDidChangeTextEditorSelection(({ kind }) => {
      if (kind === Keyboard || kind === Mouse) editorUsedAt = performance.now();
    }),
    window.onDidChangeActiveTextEditor((editor) => {
      // A click on a row opens its document, and leaves the focus in the tree.
      if (editor && !(findFocusedSystem() && isSelected(sidebar, editor.document.uri)))
        editorUsedAt = performance.now();
    }),
    ...register(services, {
      refresh: () => refresh(findFocusedSystem(), sidebar, services),
      clearFilter: () => clearFilter(findFocusedSystem(), sidebar),
    }),
  ];
}

function isSelected({ selected }: Sidebar, document: Uri): boolean {
  const source = sourceUri(document);
  return Boolean(source && selected.map(rowId).includes(formatAddress(addressOfUri(source))));
}

const getTabLabel = (): string => window.tabGroups.activeTabGroup.activeTab?.label ?? "";

async function refresh(system: System | undefined, sidebar: Sidebar, { observer }: Services) {
  const [page, document, label] = [findActivePage(), window.activeTextEditor?.document, getTabLabel()];
  const announce = (name: string) => confirmDone(l10n.t("Refreshing: {0}", name));
  if (system) {
    announce(system.title);
    sidebar.refreshSystem(system.id);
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
    sidebar.refresh();
  }
}

/** If what has the focus has no filter, the filtered trees are offered. */
async function clearFilter(system: System | undefined, sidebar: Sidebar): Promise<void> {
  const announce = (name: string) => confirmDone(l10n.t("Filter cleared: {0}", name));
  const page = system ? undefined : findActivePage();
  if (await page?.run("clearFilter")) return announce(getTabLabel());
  const items = systems.flatMap(({ id, title }) => {
    const filter = sidebar.tree.getFilter(id);
    return filter ? { label: title, description: escapeMarkup(filter), id } : [];
  });
  const name = system?.title ?? (page && getTabLabel());
  if (items.length === 0)
    return void inform(name ? l10n.t("“{0}” has no filter.", name) : l10n.t("No tree has a filter."));
  const chosen = items.find(({ id }) => id === system?.id) ?? (await pickOne(items, { title: l10n.t("Clear Filter") }));
  if (!chosen) return;
  await sidebar.setFilter(chosen.id, undefined);
  announce(chosen.label);
}
