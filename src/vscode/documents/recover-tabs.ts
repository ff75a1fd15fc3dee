import { type Disposable, type Tab, TabInputCustom, TabInputText, type Uri, window, workspace } from "vscode";
import { type Address, addressFromUriParts, connectionAddress, containsAddress } from "../../core/address";
import type { Observer } from "../../observer/observer";
import { openDocument, sourceUri } from "../uris";

/**
 * Lets the visible tabs of documents and data files wait for their server, as pages do. A text tab that could not be
 * read is opened again when it returns. VS Code does that for a hidden one as soon as it is shown.
 */
export const recoverTabs = (observer: Observer): readonly Disposable[] => [
  { dispose: observer.reconnector.addViewer((connection) => listVisible(connectionAddress(connection)).length > 0) },
  window.tabGroups.onDidChangeTabs(() => observer.reconnector.update()),
  {
    dispose: observer.onServerEvent(({ kind, address }) => {
      if (kind !== "returned") return;
      for (const { tab, uri } of listVisible(address)) {
        const isLoaded = workspace.textDocuments.some((document) => document.uri.toString() === uri.toString());
        if (tab.input instanceof TabInputText && !isLoaded)
          void openDocument(uri, { viewColumn: tab.group.viewColumn, preview: tab.isPreview, preserveFocus: true });
      }
    }),
  },
];

const listVisible = (place: Address): readonly { readonly tab: Tab; readonly uri: Uri }[] =>
  window.tabGroups.all.flatMap(({ activeTab: tab }) => {
    if (!(tab?.input instanceof TabInputText || tab?.input instanceof TabInputCustom)) return [];
    const { uri } = tab.input;
    const source = sourceUri(uri);
    const address = source && addressFromUriParts(source);
    return address && containsAddress(place, address) ? { tab, uri } : [];
  });
