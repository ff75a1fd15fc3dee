import { type Address, parseAddress, shownPath } from "../../../../../core/address";
import type { PlaceOffer } from "../../../../../core/contract/place-page";
import { count, type Text, text, verbatim } from "../../../../../core/text";
import type { SearchSnapshot } from "../../../../../features/search/running-search";
import type { Sessions } from "../../../../../observer/sessions";
import { connectionLabel, labelPath } from "../../../../../systems/index";
import type { SearchChoices } from "../../../../../webview/panel/protocol/search";
import type { Fact, Heading } from "../../../../../webview/shared/heading";
import { findPlaceOffer, findUnit, isOnlyPlace, listEditActions } from "../../../frame/place-offer";
import type { TableWriter } from "../../../frame/table-writer";
import type { PlacesSnapshot } from "../reading/snapshot";
import { getUnitWords } from "./units";

export const CHOOSE_PLACES = "choosePlaces";

const MAX_FACTS = 5;

/** Names what a panel searches, and says how much of it was read. */
export function buildSearchHeading(
  write: TableWriter,
  sessions: Sessions,
  address: Address,
  snapshot: PlacesSnapshot | undefined,
  search: SearchChoices | undefined,
): Heading {
  const scope = { id: CHOOSE_PLACES, label: write.say(text("Scope…")), icon: "list-tree" };
  const facts = snapshot ? listFacts(write, sessions, snapshot) : [];
  if (!address.connection || !isOnlyPlace(address, search)) {
    const [only, other] = (search?.places ?? []).flatMap((place) => parseAddress(place) ?? []);
    const badge =
      only && !other ? describePlace(sessions, only).name : text("{0} places", count(search?.places.length ?? 0));
    const name = address.connection ? text("Search") : text("Find Everywhere");
    return { name: write.say(name), icon: "search", badge: write.say(badge), facts, switcher: scope };
  }
  const { name, kind, icon, primary, edits = [] } = describePlace(sessions, address);
  return {
    name: write.say(name),
    icon,
    badge: kind && write.say(kind),
    facts,
    primary: primary && listEditActions(write, sessions, address, [primary])[0],
    menu: [scope, ...listEditActions(write, sessions, address, edits)],
  };
}

function describePlace(sessions: Sessions, place: Address): PlaceOffer {
  const connection = sessions.connection(place);
  const label = connection ? connectionLabel(connection) : place.connection;
  // The address of a prefix ends with an empty segment.
  const path = shownPath(labelPath(connection, place.path).filter(Boolean));
  const kind = path ? text("Search in {0}", label) : text("Search");
  return findPlaceOffer(sessions, place) ?? { name: verbatim(path || label), kind, icon: "search" };
}

/** Some offsets hold no record, and a filter drops more. */
export const describeCatchingUp = (write: TableWriter, place: SearchSnapshot | undefined): readonly Fact[] =>
  place?.behind
    ? [write.fact(text("Catching up: {0} to go", text("≤ {0}", count(place.behind))), { tone: "info" })]
    : [];

function listFacts(write: TableWriter, sessions: Sessions, { places, unit }: PlacesSnapshot): readonly Fact[] {
  const [only, other] = places;
  if (only && !other) {
    const { origin, progress, rate, records } = only;
    // The progress in a log counts offsets, which are not all records.
    const read: Text | undefined = unit === "records" ? text("{0} read", getUnitWords(unit).count(records)) : progress;
    return [
      // The progress of a profiler or channel names its cost and limits, which a short panel must not hide.
      ...(read ? [write.fact(read, unit === "commands" || unit === "messages" ? { tone: "info" } : {})] : []),
      ...(rate ? [write.fact(text("{0} a second", count(rate)))] : []),
      ...describeCatchingUp(write, only),
      // The tone keeps it in sight in a short panel, since a replica may be stale.
      ...(origin ? [{ text: write.say(origin.label), ...(origin.isReplica && { tone: "info" as const }) }] : []),
    ];
  }
  const withHits = places.filter(({ hits }) => hits.length > 0);
  return [...Map.groupBy(withHits, ({ address }) => findUnit(sessions, [address]))]
    .slice(0, MAX_FACTS)
    .map(([own, all]) => write.fact(getUnitWords(own).count(all.reduce((sum, { hits }) => sum + hits.length, 0))));
}
