// The counterpart of a place is the same path in another profile, at a connection to the same system.
import type { Address } from "../core/address";
import type { Profile } from "./profile";

/**
 * Lists where a place could be in another profile, with the connection of the same name first.
 * @param from The place's own profile. If that has been removed, only the connection's name can match.
 */
export function listCounterparts({ connection, path }: Address, from: Profile | undefined, to: Profile): Address[] {
  if (!connection) return [{ profile: to.id, connection, path }];
  const own = from?.connections.find(({ name }) => name === connection);
  return to.connections
    .filter(({ name, system }) => (own ? system === own.system : name === connection))
    .sort((one, other) => Number(other.name === connection) - Number(one.name === connection))
    .map(({ name }) => ({ profile: to.id, connection: name, path }));
}

/** The counterparts of a place that the user is not asked about: the one of the same name, or else all. */
export function matchCounterparts(place: Address, from: Profile | undefined, to: Profile): Address[] {
  const all = listCounterparts(place, from, to);
  return all[0]?.connection === place.connection ? all.slice(0, 1) : all;
}
