// Takes the profile out of a search, and puts another one in.
import { type Address, formatAddress, parseAddress, root, SCHEME } from "../../core/address";
import { same } from "../../core/collections/same";
import type { Connection } from "../../core/contract/system";
import { Failure } from "../../core/failure";
import { isRelativeTime, parseMoment } from "../../core/input/moment";
import type { TimeZone } from "../../core/input/time";
import { findSecretForms } from "../../core/secrets/secret-forms";
import { text } from "../../core/text";
import type { Bound, SearchChoices } from "../../webview/panel/protocol/search";
import { EVERYTHING } from "../../webview/panel/search/choices";
import type { SharedSearch } from "../links/shared-search";

export interface PlacedSearch {
  readonly address: Address;
  readonly search: SearchChoices;
  /** The zone of its typed times. */
  readonly timeZone: TimeZone;
}

/** A date gets its zone, since a teammate's may differ. A time such as “yesterday 17:00” stays relative. */
function pinZone(bound: Bound, zone: TimeZone): Bound {
  const time = bound.kind === "time" && !isRelativeTime(bound.at) && parseMoment(bound.at, zone, Date.now());
  return typeof time === "number" ? { kind: "time", at: new Date(time).toISOString() } : bound;
}

/** Throws a `Failure` if a condition has a secret. @param connections of all profiles */
export function shareSearch(
  { address, search, timeZone }: PlacedSearch,
  connections: readonly Connection[],
): SharedSearch {
  if ([search.text, search.key, ...search.conditions].some((typed) => findSecretForms(typed).length > 0))
    throw new Failure({
      code: "invalid",
      what: text("This search has a password or a token in it, so it is not shared."),
      fix: text("Search for a part of it, or save the search for yourself."),
    });
  const toPlace = (own: Address) => {
    const inProfile = connections.filter(({ profile }) => profile.id === own.profile);
    const system = inProfile.find(({ name }) => name === own.connection)?.system;
    // A teammate may have named the connection otherwise.
    const isOnly = inProfile.filter((one) => one.system === system).length === 1;
    const formatted = formatAddress({ ...own, connection: system && isOnly ? system : own.connection });
    return own.connection ? formatted.split("/").slice(3).join("/") : "";
  };
  const choices: SearchChoices = {
    ...search,
    places: search.places.flatMap((place) => parseAddress(place) ?? []).map(toPlace),
    from: pinZone(search.from, timeZone),
    to: pinZone(search.to, timeZone),
    live: false,
    count: search.count && { ...search.count, group: undefined },
  };
  const defaults = new Map<string, unknown>(Object.entries(EVERYTHING));
  const changed = Object.entries(choices).filter(([name, value]) => !same(value, defaults.get(name)));
  return JSON.parse(JSON.stringify({ place: toPlace(address), ...Object.fromEntries(changed) }));
}

/** A shared search in one profile. Its choices are not validated yet. */
export interface AdoptedSearch {
  readonly address: Address;
  readonly search: unknown;
}

/** One for each connection of a profile that the search can mean. Empty if the profile lacks one of its places. */
export function adoptSearch(
  shared: SharedSearch,
  profile: string,
  connections: readonly Connection[],
): readonly AdoptedSearch[] {
  const { name: _, place, places = [], ...choices } = shared;
  const locate = (written: unknown): readonly Address[] => {
    const address = parseAddress(`${SCHEME}://${profile}/${written}`);
    const named = connections.filter(({ name }) => name === address?.connection);
    const fitting = named.length ? named : connections.filter(({ system }) => system === address?.connection);
    return address ? fitting.map(({ name }) => ({ ...address, connection: name })) : [];
  };
  const scope = [places].flat().map((one) => locate(one)[0]);
  if (!scope.every((one) => one !== undefined)) return [];
  // Following would start the profiler, or subscribe to a channel.
  const search = { ...EVERYTHING, ...choices, places: scope.map(formatAddress), live: false };
  return (place ? locate(place) : [root(profile, "")]).map((address) => ({ address, search }));
}
