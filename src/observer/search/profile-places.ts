import { type Address, addressOf, connectionAddress, SCHEME } from "../../core/address";
import { offering } from "../../systems/index";
import type { Observer } from "../observer";

/** What can be searched in a profile: its connections, and the places that its `search` names. */
export function profilePlaces(observer: Observer, profile: string) {
  const searchable = offering("search", observer.connections()).filter(
    (connection) => connection.profile.id === profile,
  );
  const named = (observer.profiles.byId(profile)?.search ?? []).flatMap(
    (place) => addressOf({ scheme: SCHEME, authority: profile, path: `/${place}`, query: "" }) ?? [],
  );
  const connections: readonly Address[] = searchable.map(connectionAddress);
  return { searchable, connections, named, usual: named.length ? named : connections };
}
