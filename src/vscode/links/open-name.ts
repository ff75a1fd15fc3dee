import { commands, l10n } from "vscode";
import { type Address, parseAddress, shownPath } from "../../core/address";
import { shown } from "../../core/bytes";
import type { CodeName } from "../../core/contract/names";
import type { Connection } from "../../core/contract/system";
import { MAX_NAME_LENGTH } from "../../observer/known-names";
import type { WrittenName } from "../../observer/names/literal";
import { lookUpName } from "../../observer/names/look-up-name";
import type { Observer } from "../../observer/observer";
import { labelPath } from "../../systems/index";
import { pickOne } from "../command-kit/command";
import { getNameAtCursor } from "../command-kit/selection";
import { escapeMarkup } from "../escape-markup";
import { localize } from "../localize";
import { confirmDone, inform, withProgress } from "../notifications";
import { SECTION } from "../settings";
import { findDefinedName } from "./defined-name";
import type { Show } from "./links";

/** "key in local › redis › db2" */
export function describePlace(observer: Observer, { address, role }: CodeName): string {
  const connection = observer.connection(address);
  const hasScope = connection && observer.codeNames(connection)?.scopeKind;
  const scope = hasScope ? [shownPath(labelPath(connection, address.path.slice(0, 1)))] : [];
  const place = [connection?.profile.name ?? address.profile, address.connection, ...scope].join(" › ");
  return l10n.t("{0} in {1}", localize(role), place);
}

/** @param target the address in a hover's link; anything else: opens the name at the cursor */
export async function openName(observer: Observer, open: Show, target: unknown): Promise<void> {
  const address = typeof target === "string" ? parseAddress(target) : await findNameAtCursor(observer);
  if (address) await open(address);
}

async function findNameAtCursor(observer: Observer): Promise<Address | undefined> {
  const written = getNameAtCursor() ?? (await findDefinedName());
  if (!written || written.text.length > MAX_NAME_LENGTH) {
    void inform(l10n.t("Select a name, or put the cursor in a string or on a constant that holds one."));
    return undefined;
  }
  // A production profile is only contacted if the user chooses it.
  const [only, ...others] = observer.profiles.all.filter(({ production }) => !production);
  const profile = only && !others.length ? only.id : await pickProfile(observer);
  return profile === undefined ? undefined : findInProfile(observer, profile, written);
}

async function pickProfile(observer: Observer): Promise<string | undefined> {
  const items = observer.profiles.all.map(({ id, name, production }) => ({
    id,
    label: escapeMarkup(name),
    description: production ? l10n.t("production") : undefined,
  }));
  const options = { title: l10n.t("Open in Cluster Observer"), placeHolder: l10n.t("Select an environment") };
  return (await pickOne(items, options))?.id;
}

async function findInProfile(observer: Observer, id: string, written: WrittenName): Promise<Address | undefined> {
  const name = shown(written.text);
  const allowed: Connection[] = [];
  const notes: string[] = [];
  const addNote = (connection: Connection, why: string) =>
    notes.push(l10n.t("{0} was not checked completely: {1}", connection.name, why));
  for (const connection of observer.connections().filter(({ profile }) => profile.id === id)) {
    if (await observer.consent.request(connection)) allowed.push(connection);
    else addNote(connection, l10n.t("You have not allowed it to connect."));
  }
  const { found, unchecked, nearest } = await withProgress(l10n.t("Looking for “{0}”…", name), (signal) =>
    lookUpName(observer, allowed, written, signal),
  );
  for (const { connection, why } of unchecked) addNote(connection, localize(why));
  if (found.length && notes.length) confirmDone(notes.join(" "));
  if (found.length === 1) return found[0]?.address;
  if (found.length) {
    const items = found.map((one) => ({
      label: escapeMarkup(shown(one.text)),
      description: escapeMarkup(describePlace(observer, one)),
      address: one.address,
    }));
    return (await pickOne(items, { title: l10n.t("Open in Cluster Observer") }))?.address;
  }

  const profile = observer.profiles.byId(id);
  const openNearest = nearest && l10n.t("Open “{0}”", shown(nearest.text));
  const search = l10n.t("Find Everywhere");
  const another = observer.profiles.all.length > 1 ? l10n.t("Other Profile…") : undefined;
  const chosen = await inform(
    [l10n.t("Nothing named “{0}” was found in {1}.", name, profile?.name ?? id), ...notes].join(" "),
    ...[openNearest, search, another].filter((button) => button !== undefined),
  );
  if (chosen === undefined) return undefined;
  if (chosen === openNearest) return nearest?.address;
  if (chosen === search) {
    await commands.executeCommand(`${SECTION}.findEverywhere`, { type: "profile", profile });
    return undefined;
  }
  const other = await pickProfile(observer);
  return other === undefined ? undefined : findInProfile(observer, other, written);
}
