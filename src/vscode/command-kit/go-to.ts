import { commands as editorCommands, l10n, type Memento } from "vscode";
import { LAST_PROFILE_KEY } from "../../connections/stored";
import { type Address, child, connectionAddress, formatAddress, root } from "../../core/address";
import type { Connection } from "../../core/contract/system";
import type { Text } from "../../core/text";
import type { Observer } from "../../observer/observer";
import { findSystem, systems } from "../../systems/index";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { inform } from "../notifications";
import type { Services } from "../services";
import { buildPageCommand } from "../tree/clicks";
import { type Row, rowId } from "../tree/rows";
import type { Sidebar } from "../tree/sidebar";
import { openRow, PRESERVE_FOCUS, SHOW_SERVER, toUri } from "../uris";
import { askAddress } from "./ask-address";
import { addressOfTarget, type Command, connectionItem, listOrAddConnection, pickConnection, pickOne } from "./command";
import { findCurrentConnection } from "./current-place";
import { getSelectedText } from "./selection";

/** The “Go to…” commands of each system (`clusterObserver.<system>.<goTo>`), and its fixed rows. */
export function goToCommands(sidebar: Sidebar, services: Services, state: Memento): Record<string, Command> {
  const commands: Record<string, Command> = {};
  for (const system of systems) {
    const { id, title } = system;
    const list = () => services.observer.connections().filter((one) => one.system === id);
    const pick = () => pickConnection(list, { title, none: l10n.t("No profile has a connection to {0} yet.", title) });
    for (const [name, { segment, needs }] of Object.entries(system.menus?.fixedRows ?? {})) {
      commands[`${id}.${name}`] = async () => {
        const top = findCurrentConnection(list()) ?? (await pick());
        if (!top) return;
        if (system.offers?.overview?.tabs?.some((tab) => tab.id === segment))
          await editorCommands.executeCommand(SHOW_SERVER, toUri(child(top, segment)));
        else if (!needs || services.observer.connection(top)?.values[needs]) await show(sidebar, child(top, segment));
        else await inform(l10n.t("This connection has no “{0}”. Add it with “Edit Profile…”.", needs));
      };
    }
    for (const way of system.goTo) {
      const ask = async (place: Address | undefined, value?: string): Promise<Address | undefined> => {
        if (!place) return undefined;
        void state.update(LAST_PROFILE_KEY, place.profile);
        const top = root(place.profile, place.connection);
        const filter = way.canFilter && ((typed: string) => sidebar.showMatches(id, typed, place));
        if (list().length === 1)
          return askAddress(services.observer, { ...way, filter }, top, `${title}: ${localize(way.title)}`, value);
        const askElsewhere = async (typed: string) => ask(await pick(), typed);
        return askAddress(
          services.observer,
          { ...way, filter, askElsewhere },
          top,
          formatPromptTitle(way.title, top),
          value,
        );
      };
      commands[`${id}.${way.id}`] = async (row?: Row) => {
        const place = addressOfTarget(row) ?? findInLastProfile(list(), state) ?? (await pick());
        const address = await ask(place, getSelectedText());
        if (address) await goTo(sidebar, address);
      };
    }
  }
  return commands;
}

/** Returns undefined unless the profile of the last “Go to” has exactly one of these connections. */
function findInLastProfile(connections: readonly Connection[], state: Memento): Address | undefined {
  const [only, other] = connections.filter(({ profile }) => profile.id === state.get(LAST_PROFILE_KEY));
  return only && !other ? connectionAddress(only) : undefined;
}

/** Asks for something below a connection, in the first way that its system has. */
export async function askInConnection(
  observer: Observer,
  connection: Address,
  command: Text,
): Promise<Address | undefined> {
  const system = findSystem(observer.connection(connection)?.system ?? "");
  const [way] = system?.goTo ?? [];
  return way && askAddress(observer, way, connection, formatPromptTitle(command, connection), getSelectedText());
}

/** The title of a box that asks for a command's target: “Browse Messages: local › kafka”. */
export const formatPromptTitle = (command: Text, { profile, connection }: Address): string =>
  escapeMarkup(`${localize(command).replace(/…$/, "")}: ${profile} › ${connection}`);

/** An address copied by somebody else names their profile: asks which of the user's own to use. */
export async function askProfile(observer: Observer, parsed: Address): Promise<Address | undefined> {
  // A connection has the name of its system unless its profile has two of them.
  const list = () => observer.connections().filter(({ name, system }) => [name, system].includes(parsed.connection));
  const alike = await listOrAddConnection(list, l10n.t("No profile has a connection for {0}.", formatAddress(parsed)));
  if (observer.connection(parsed)) return parsed;
  const chosen = await pickOne(alike.map(connectionItem), {
    title: l10n.t("Go to"),
    placeHolder: escapeMarkup(l10n.t("You have no profile “{0}”. Select a profile to use instead.", parsed.profile)),
  });
  return chosen && { ...parsed, ...connectionAddress(chosen.connection), path: parsed.path };
}

/** Shows the row of an address, and its document if it has one. Returns the row. */
export async function show(sidebar: Sidebar, address: Address): Promise<Row> {
  const row = await sidebar.reveal(address, new AbortController().signal);
  await openDocumentOf(row, address);
  return row;
}

/** @param address that of the row, or of an entry or a part of it */
async function openDocumentOf(row: Row, address: Address): Promise<void> {
  if (row.type !== "node" || !row.node.readable || row.node.expandable) return;
  await openRow(formatAddress(address) === rowId(row) ? row.node : { address });
}

/** Opens the page or the document of an address, and gives it the focus. A closed sidebar opens only if there is neither. */
export async function goTo(sidebar: Sidebar, address: Address): Promise<void> {
  const { signal } = new AbortController();
  const row = await sidebar.tree.locate(address, signal);
  const node = row.type === "node" ? row.node : undefined;
  const isEntry = formatAddress(address) !== rowId(row) && !node?.expandable;
  const page = node && !isEntry && buildPageCommand(node);
  if (!(page || (node?.readable && !node.expandable))) await sidebar.reveal(address, signal);
  // VS Code can lose the row, which is no reason to keep its page closed.
  else if (sidebar.view.visible) await sidebar.reveal(address, signal).catch(() => {});
  if (page)
    await editorCommands.executeCommand(
      page.command,
      ...(page.arguments ?? []).filter((one) => one !== PRESERVE_FOCUS),
    );
  else await openDocumentOf(row, address);
}
