import { l10n } from "vscode";
import type { Address } from "../../core/address";
import type { Text } from "../../core/text";
import type { Observer } from "../../observer/observer";
import { localize } from "../localize";
import { chooseConnection, findCurrentPlace } from "./current-place";
import { askInConnection } from "./go-to";

/**
 * The current place if it is in such a system. Otherwise, it asks for a connection, and then for something in it.
 * @param systems the ids of the systems that can do the job; absent: all
 */
export async function askPlace(
  observer: Observer,
  title: Text,
  systems?: readonly string[],
): Promise<Address | undefined> {
  const list = () => observer.connections().filter(({ system }) => systems?.includes(system) ?? true);
  const none = l10n.t("No profile has a connection that supports this command yet.");
  const current = findCurrentPlace();
  if (current?.path.length && list().some((one) => one === observer.connection(current))) return current;
  const connection = await chooseConnection(list, { title: localize(title), none });
  return connection && askInConnection(observer, connection, title);
}
