import { type Address, addressFromUriParts, connectionAddress, SCHEME } from "../../core/address";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import { offering } from "../../systems/index";
import type { Screen } from "../masking/screen";
import type { Observer } from "../observer";

/** What can be searched in a profile: its connections, and the places that its `search` names. */
export function profilePlaces(observer: Observer, profile: string) {
  const searchable = offering("search", observer.connections()).filter(
    (connection) => connection.profile.id === profile,
  );
  const named = (observer.profiles.byId(profile)?.search ?? []).flatMap(
    (place) => addressFromUriParts({ scheme: SCHEME, authority: profile, path: `/${place}`, query: "" }) ?? [],
  );
  const connections: readonly Address[] = searchable.map(connectionAddress);
  return { searchable, connections, named, usual: named.length ? named : connections };
}

/**
 * Lists the places to search at an address: the address itself, or the default places if it is that of a profile.
 * @param screen limits them to an agent's databases
 */
export function listPlaces(observer: Observer, address: Address, screen?: Screen): readonly Address[] {
  const all = address.connection ? [address] : profilePlaces(observer, address.profile).usual;
  const places = screen?.confine(all) ?? all;
  if (places.length) return places;
  const what = text("The profile {0} has nothing that can be searched.", address.profile);
  throw new Failure({ code: "notFound", what });
}
