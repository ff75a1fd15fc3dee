// What a click on a row does. A row that has a page opens it, and a folder also expands. Any other row expands if it
// can, or else opens its document.
import { type Command, l10n } from "vscode";
import type { Node, NodePage } from "../../core/contract/system";
import { lag, listTable } from "../../features/features";
import { SECTION } from "../settings";
import {
  type FormChoice,
  PRESERVE_FOCUS,
  PREVIEW,
  SHOW_DIRECTORY,
  SHOW_ENTRIES,
  SHOW_QUEUES,
  SHOW_SEARCH,
  SHOW_SERVER,
  toUri,
} from "../uris";
import { isFolder, type NodeRow } from "./rows";

const PAGE_COMMANDS: Record<NodePage, string> = {
  entries: SHOW_ENTRIES,
  search: SHOW_SEARCH,
  keys: SHOW_SEARCH,
  directory: SHOW_DIRECTORY,
  lag: `${SECTION}.${lag.show}`,
  listTable: `${SECTION}.${listTable.show}`,
  queues: SHOW_QUEUES,
  serverTab: SHOW_SERVER,
};

/** Returns the command for a click on a row. VS Code expands a clicked row only if it has no command. */
export function buildClick(row: NodeRow): Command | undefined {
  const { node } = row;
  const title = l10n.t("Open");
  if (node.opens)
    return isFolder(node) ? { command: `${SECTION}.openFolder`, title, arguments: [row] } : buildPageCommand(node);
  if (node.expandable || !node.readable) return undefined;
  // Only for `vscode.open` does VS Code distinguish click, Space, Enter and double click; options would override that.
  return { command: "vscode.open", title, arguments: [toUri(node.address)] };
}

/**
 * Returns the command that opens a node's page, if it has one. The focus stays in the tree, so that keys such as Ctrl+C
 * still apply to the clicked row.
 */
export function buildPageCommand({ address, opens, collectionType }: Node): Command | undefined {
  const form: FormChoice[] = collectionType ? [{ clicked: collectionType }] : [];
  const options = [PRESERVE_FOCUS, PREVIEW, ...form];
  return opens && { command: PAGE_COMMANDS[opens], title: l10n.t("Open"), arguments: [toUri(address), ...options] };
}
