// The counterpart of a place is the same path in another profile, at a connection to the same system.
// Environments often differ in their database, so one connection's default database stands for the other's.
import type { Address } from "../core/address";
import type { System } from "../core/contract/system";
import type { Profile } from "./profile";

/**
 * Lists where a place could be in another profile, with the connection of the same name first.
 * @param from The place's own profile. If that has been removed, only the connection's name can match.
 */
export function listCounterparts(
  { connection, path }: Address,
  from: Profile | undefined,
  to: Profile,
  systems: readonly System[],
): Address[] {
  if (!connection) return [{ profile: to.id, connection, path }];
  const own = from?.connections.find(({ name }) => name === connection);
  const findDefault = systems.find(({ id }) => id === own?.system)?.defaultDatabase;
  const isInDefault = own && path.length > 0 && path[0] === findDefault?.(own.values);
  return to.connections
    .filter(({ name, system }) => (own ? system === own.system : name === connection))
    .sort((one, other) => Number(other.name === connection) - Number(one.name === connection))
    .map(({ name, values }) => {
      const database = isInDefault && findDefault?.(values);
      return { profile: to.id, connection: name, path: database ? [database, ...path.slice(1)] : path };
    });
}

/** Chooses counterparts without asking the user: the one whose connection has the same name, or else all of them. */
export function matchCounterparts(
  place: Address,
  from: Profile | undefined,
  to: Profile,
  systems: readonly System[],
): Address[] {
  const all = listCounterparts(place, from, to, systems);
  return all[0]?.connection === place.connection ? all.slice(0, 1) : all;
}
