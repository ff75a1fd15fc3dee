import { type Address, connectionAddress, containsAddress } from "../../core/address";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import type { Observer } from "../observer";
import { profilePlaces } from "../search/profile-places";

/**
 * Lists the places that a mark of an address covers. For a profile, these are its `search` places, or else its
 * connections. Any other address covers itself.
 */
export function listMarkedPlaces(observer: Observer, address: Address): readonly Address[] {
  if (address.connection) return [{ ...address, part: undefined }];
  const { named } = profilePlaces(observer, address.profile);
  const connections = observer.connections().filter(({ profile }) => profile.id === address.profile);
  const places = named.length ? withoutNested(named) : connections.map(connectionAddress);
  if (places.length) return places;
  throw new Failure({ code: "notFound", what: text("The profile {0} has no connection to mark.", address.profile) });
}

/** Leaves out each place that another one contains, so that no change is listed twice. */
export const withoutNested = (places: readonly Address[]): readonly Address[] =>
  places.filter(
    (inner, at) =>
      !places.some(
        (outer, index) =>
          index !== at && containsAddress(outer, inner) && (index < at || !containsAddress(inner, outer)),
      ),
  );
