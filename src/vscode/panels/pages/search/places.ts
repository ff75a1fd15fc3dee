import { l10n, type QuickPickItem, window } from "vscode";
import { type Address, formatAddress, shownPath } from "../../../../core/address";
import { text } from "../../../../core/text";
import { profilePlaces } from "../../../../observer/search/profile-places";
import { labelPath } from "../../../../systems/index";
import { pickConnection } from "../../../command-kit/command";
import { askInConnection } from "../../../command-kit/go-to";
import { escapeMarkup } from "../../../escape-markup";
import type { Services } from "../../../services";

interface PlaceItem extends QuickPickItem {
  readonly address?: Address;
}

/**
 * Asks which places of a profile to search: its connections, what its `search` names, and what was searched before.
 * @param chosen those that are ticked; none: what the profile names, or else all connections
 */
export async function choosePlaces(
  services: Services,
  profile: string,
  chosen: readonly Address[],
): Promise<readonly Address[] | undefined> {
  const { searchable, connections, named, usual } = profilePlaces(services.observer, profile);
  const ticked = new Set((chosen.length ? chosen : usual).map(formatAddress));
  const all = new Map([...connections, ...named, ...chosen].map((address) => [formatAddress(address), address]));
  const items: PlaceItem[] = [...all].map(([id, address]) => ({
    label: escapeMarkup(address.connection),
    description: escapeMarkup(
      shownPath(labelPath(services.observer.connection(address), address.path)) || l10n.t("everything"),
    ),
    picked: ticked.has(id),
    address,
  }));
  const another = { label: l10n.t("Add Search Place…") };
  const options = {
    canPickMany: true as const,
    title: l10n.t("Find Everywhere"),
    placeHolder: l10n.t("Select places to search"),
    // An open panel takes the focus back a moment after the box before this one has closed.
    ignoreFocusOut: true,
  };
  const picked = await window.showQuickPick<PlaceItem>([...items, another], options);
  const places = picked?.flatMap(({ address }) => address ?? []);
  if (!picked?.includes(another)) return places?.length ? places : undefined;
  const none = l10n.t("No profile has a connection that can be searched yet.");
  const connection = await pickConnection(() => searchable, { title: another.label, none });
  const added = connection && (await askInConnection(services.observer, connection, text("Add Search Place…")));
  return choosePlaces(services, profile, [...(places ?? []), ...(added ? [added] : [])]);
}
