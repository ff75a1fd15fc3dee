import { commands, type Disposable, l10n, type QuickPickItem, type QuickPickOptions, window } from "vscode";
import { type Address, connectionAddress, root } from "../../core/address";
import type { Connection } from "../../core/contract/system";
import type { Text } from "../../core/text";
import { connectionLabel, findSystem } from "../../systems/index";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { inform, report } from "../notifications";
import type { Services } from "../services";
import { SECTION } from "../settings";
import { hasButton, hasLostRow, toButtonId } from "../tree/lost-rows";
import type { ProfileRow } from "../tree/profile-rows";
import { addressOfRow, connectionOf, type Row } from "../tree/rows";
import { hasAlias, toAliasId } from "./palette-aliases";

export type Command = (...args: never[]) => Promise<void> | void;

/** Registers `clusterObserver.<id>`. Errors of all commands are reported here. */
export function register(services: Services, all: Readonly<Record<string, Command>>): Disposable[] {
  return Object.entries(all).flatMap(([name, command]) => {
    const id = `${SECTION}.${name}`;
    const ids = hasButton(services.menus, toButtonId(id)) ? [id, toButtonId(id)] : [id];
    if (hasAlias(services.menus, id)) ids.push(toAliasId(id));
    return ids.map((one) => commands.registerCommand(one, (...args: never[]) => run(services, one, command, args)));
  });
}

async function run({ menus, menuRows, log }: Services, id: string, command: Command, args: never[]): Promise<void> {
  try {
    if (!hasLostRow(menus, id, args)) return await command(...args);
    const finding = hasButton(menus, id) ? undefined : menuRows.find(args[1]);
    if (finding) window.setStatusBarMessage(l10n.t("Waiting for the view…"), finding);
    const rows = await finding;
    if (rows) await command(...(rows as never[]));
    else await inform(l10n.t("The view was reloading, or the row is gone. Choose the action again."));
  } catch (error) {
    await report(error, log);
  }
}

/** VS Code passes no row to a menu command while it redraws the row's parent. */
export function requireRow(row: Row | undefined): Row {
  if (!row) throw new Error(l10n.t("The row was being refreshed. Choose the command from its menu again."));
  return row;
}

/** The row of a view on which a command was called. */
export type Target = ProfileRow | Row;

/** undefined if the command was called from the palette */
export function addressOfTarget(target: Target | undefined): Address | undefined {
  if (!target || target.type === "profile" || target.type === "problem") return undefined;
  return addressOfRow(target);
}

export function connectionOfTarget(target: Target | undefined): Connection | undefined {
  if (!target || target.type === "profile" || target.type === "problem") return undefined;
  return connectionOf(target);
}

/** @param none the message if there is nothing to choose from; absent: the user has been told */
export async function pickOne<T extends QuickPickItem>(
  items: readonly T[],
  { none, ...options }: QuickPickOptions & { readonly none?: string },
): Promise<T | undefined> {
  // An open panel takes the focus back a moment after the palette has closed, which would close this list.
  if (items.length) return window.showQuickPick(items, { ignoreFocusOut: true, matchOnDescription: true, ...options });
  if (none) await inform(none);
  return undefined;
}

/** Lists connections or profiles. It is called again after the user has changed the settings. */
export type List<T> = () => readonly T[];

/** Returns a list. If it is empty, first offers to add a connection. */
export async function listOrAddConnection<T>(list: List<T>, none: string): Promise<readonly T[]> {
  if (list().length === 0 && (await inform(none, l10n.t("Add Connection…"))))
    await commands.executeCommand(`${SECTION}.addConnection`);
  return list();
}

export interface ConnectionQuestion {
  readonly title?: string;
  /** the message if there is no connection */
  readonly none: string;
  /** what the command shows of a system, by its id, if that is only a side of it; such systems come last */
  readonly subjects?: Readonly<Record<string, Text | undefined>>;
}

export async function pickConnection(
  list: List<Connection>,
  { title, none, subjects }: ConnectionQuestion,
): Promise<Address | undefined> {
  const all = await listOrAddConnection(list, none);
  const rank = ({ system }: Connection) => (subjects?.[system] ? 1 : 0);
  const sorted = [...all].sort((one, other) => rank(one) - rank(other));
  const byProfile = [...Map.groupBy(sorted, ({ profile }) => profile.id).values()];
  const nameItem = (connection: Connection) => {
    const { name, system, profile } = connection;
    const subject = name === system ? subjects?.[system] : undefined;
    const label = subject ? localize(subject) : connectionLabel(connection);
    return {
      connection,
      label: escapeMarkup(`${profile.name} › ${label}`),
      description: escapeMarkup(formatEndpoint(connection)),
    };
  };
  // The profile's name alone would not tell its connections apart.
  const items = byProfile.flatMap((own) => (own.length > 1 ? own.map(nameItem) : own.map(connectionItem)));
  const chosen = await (byProfile.length === all.length
    ? pickEnvironment(items, title)
    : pickOne(items, { title, placeHolder: l10n.t("Select a connection") }));
  return chosen && connectionAddress(chosen.connection);
}

/** The address of one of the profiles that these connections belong to. */
export async function pickProfile(
  list: List<Connection>,
  { title, none }: ConnectionQuestion,
): Promise<Address | undefined> {
  const names = new Map((await listOrAddConnection(list, none)).map(({ profile }) => [profile.id, profile.name]));
  const items = [...names].map(([id, name]) => ({ label: escapeMarkup(name), id }));
  const chosen = await pickEnvironment(items, title);
  return chosen && root(chosen.id, "");
}

/** Asks only if there are several. */
export async function pickEnvironment<T extends QuickPickItem>(
  items: readonly T[],
  title: string | undefined,
): Promise<T | undefined> {
  if (items.length < 2) return items[0];
  return pickOne(items, { title, placeHolder: l10n.t("Select an environment") });
}

const formatEndpoint = ({ system, values }: Connection): string => findSystem(system)?.endpoint(values) ?? "";

export const connectionItem = (connection: Connection) => ({
  label: escapeMarkup(connection.profile.name),
  description: escapeMarkup(`${connection.name} · ${formatEndpoint(connection)}`),
  connection,
});

/** A watch in the list of “Stop Watching…”. */
export interface WatchItem extends QuickPickItem {
  stop(): Promise<void>;
}

export async function stopWatching(items: readonly WatchItem[]): Promise<void> {
  if (items.length === 0) return void (await inform(l10n.t("Nothing is being watched.")));
  const placeHolder = l10n.t("Select what to stop watching");
  const options = { canPickMany: true as const, placeHolder, matchOnDescription: true, ignoreFocusOut: true };
  for (const item of (await window.showQuickPick(items, options)) ?? []) await item.stop();
}
