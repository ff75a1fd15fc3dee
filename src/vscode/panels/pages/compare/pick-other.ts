// Asks what to compare a place with. The likeliest come first: the same name in another profile, and the previous partition.
import { l10n, type QuickPickItem, QuickPickItemKind, ThemeIcon } from "vscode";
import { listCounterparts } from "../../../../connections/counterparts";
import { type Address, connectionAddress, formatAddress } from "../../../../core/address";
import { throwIfAborted } from "../../../../core/deadline";
import { text } from "../../../../core/text";
import type { Pair } from "../../../../features/compare/difference";
import { findNeighbors, type Neighbors } from "../../../../observer/compare/neighbors";
import { findSystem, systems } from "../../../../systems/index";
import { askPlace } from "../../../command-kit/ask-place";
import { connectionItem, pickOne } from "../../../command-kit/command";
import { escapeMarkup } from "../../../escape-markup";
import { withProgress } from "../../../notifications";
import type { Services } from "../../../services";
import type { Places } from "./places";

interface Item extends QuickPickItem {
  readonly other?: Address;
  /** True if the other place is the older one, so that it becomes A. */
  readonly isEarlier?: boolean;
}

/** @param selected The place of “Select for Compare”, if there is one. */
export async function pickOther(
  services: Services,
  places: Places,
  place: Address,
  selected: Address | undefined,
): Promise<Pair<Address> | undefined> {
  const { observer, profiles, consent } = services;
  const toItem = (other: Address, icon: string, description?: string): Item => ({
    label: escapeMarkup(places.name({ a: place, b: other }).b),
    description: description && escapeMarkup(description),
    iconPath: new ThemeIcon(icon),
    other,
  });
  const own = profiles.byId(place.profile);
  const counterparts = profiles.all
    .filter((profile) => own && profile !== own)
    .flatMap((profile) =>
      listCounterparts(place, own, profile, systems).map((other) =>
        toItem(
          other,
          profile.production ? "lock" : "circle-filled",
          l10n.t("Same name in the profile “{0}”", profile.name),
        ),
      ),
    );
  const { previous, siblings } = await withProgress(l10n.t("Looking for places to compare with…"), (signal) =>
    findNeighbors(places.getObserver(place), place, signal).catch((): Neighbors => {
      // They are only suggestions. The comparison itself reports a failing server.
      throwIfAborted(signal);
      return { siblings: [] };
    }),
  );
  const isOther = selected && formatAddress(selected) !== formatAddress(place);
  const items: Item[] = [
    ...counterparts,
    ...(previous ? [{ ...toItem(previous, "history", l10n.t("Previous partition")), isEarlier: true }] : []),
    ...(isOther ? [{ ...toItem(selected, "check", l10n.t("Selected for comparison")), isEarlier: true }] : []),
    { label: l10n.t("Another Place…"), iconPath: new ThemeIcon("search"), alwaysShow: true },
    { label: "", kind: QuickPickItemKind.Separator },
    ...siblings.map(({ address, icon }) => toItem(address, icon.includes(":") ? "circle-outline" : icon)),
  ];
  const title = escapeMarkup(l10n.t("Compare {0} with…", places.listParts(place).at(-1) ?? ""));
  const chosen = await pickOne(items, { title });
  const other = chosen && (chosen.other ?? (await askOther(services, place)));
  const connection = other && observer.connection(other);
  if (!other || (connection && !(await consent.request(connection)))) return undefined;
  return chosen?.isEarlier ? { a: other, b: place } : { a: place, b: other };
}

/** A Kafka connection is compared with a whole connection, so no name is asked for. */
async function askOther({ observer }: Services, place: Address): Promise<Address | undefined> {
  const system = findSystem(observer.connection(place)?.system ?? "");
  if (system?.comparedAs?.(place) !== "topics") return askPlace(observer, text("Compare With"));
  const others = observer.connections().filter((one) => one.system === system.id && one !== observer.connection(place));
  const none = l10n.t("There is no other connection to {0}.", system.title);
  const chosen = await pickOne(others.map(connectionItem), { title: l10n.t("Compare With"), none });
  return chosen && connectionAddress(chosen.connection);
}
