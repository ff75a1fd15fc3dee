import { l10n } from "vscode";
import type { Address } from "../../core/address";
import type { Text } from "../../core/text";
import type { Observer } from "../../observer/observer";
import { localize } from "../localize";
import { pickConnection } from "./command";
import { askInConnection } from "./go-to";

/**
 * Asks for a connection, and then for something in it.
 * @param systems the ids of the systems that can do the job; absent: all
 */
export async function askPlace(
  observer: Observer,
  title: Text,
  systems?: readonly string[],
): Promise<Address | undefined> {
  const list = () => observer.connections().filter(({ system }) => systems?.includes(system) ?? true);
  const none = l10n.t("No profile has a connection that supports this command yet.");
  const connection = await pickConnection(list, { title: localize(title), none });
  return connection && askInConnection(observer, connection, title);
}
