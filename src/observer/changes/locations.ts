import { type Address, connectionAddress, containsAddress } from "../../core/address";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import type { Observer } from "../observer";
import { profileLocations } from "../search/profile-locations";

/** What a mark of an address covers: the address itself, or a profile's `search` locations, or else its connections. */
export function listMarkedLocations(observer: Observer, address: Address): readonly Address[] {
  if (address.connection) return [{ ...address, part: undefined }];
  const { named } = profileLocations(observer, address.profile);
  const connections = observer.connections().filter(({ profile }) => profile.id === address.profile);
  const locations = named.length ? withoutNested(named) : connections.map(connectionAddress);
  if (locations.length) return locations;
  throw new Failure({ code: "notFound", what: text("The profile {0} has no connection to mark.", address.profile) });
}

/** Leaves out what another location contains, so that no change is listed twice. */
export const withoutNested = (locations: readonly Address[]): readonly Address[] =>
  locations.filter(
    (inner, at) =>
      !locations.some(
        (outer, index) =>
          index !== at && containsAddress(outer, inner) && (index < at || !containsAddress(inner, outer)),
      ),
  );
