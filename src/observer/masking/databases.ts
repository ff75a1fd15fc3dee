// Keeps agents in the database that a connection's URL names.
import { type Address, child, segmentText } from "../../core/address";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import type { Observer } from "../observer";

/** The databases that agents may read, that of the URL first. Undefined if they may read all. */
function listAllowed(observer: Observer, address: Address): readonly string[] | undefined {
  const connection = observer.connection(address);
  const home = connection && observer.disclosure(address)?.findNamedDatabase?.(connection.values);
  const more = observer.profiles.byId(address.profile)?.agents?.databases ?? [];
  return home === undefined || more === "all" ? undefined : [...new Set([home, ...more.map(String)])];
}

/** Whether agents may read only some databases of the connection at an address. */
export const isConfined = (observer: Observer, address: Address): boolean =>
  listAllowed(observer, address) !== undefined;

/** Whether an address is in a database that agents may not read. */
export function isForeign(observer: Observer, address: Address): boolean {
  const first = segmentText(address.path[0] ?? "") ?? "";
  return /^\d+$/.test(first) && listAllowed(observer, address)?.includes(first) === false;
}

export function assertOwnDatabase(observer: Observer, address: Address): void {
  if (!isForeign(observer, address)) return;
  throw new Failure({
    code: "forbidden",
    what: text("Agents stay in the database that the connection's URL names."),
    fix: text("The user can allow others in the profile: {0}", `"agents": { "databases": [${address.path[0]}] }`),
  });
}

/** What an address covers for agents: a connection stands for its allowed databases, and another database for nothing. */
export function confine(observer: Observer, address: Address): readonly Address[] {
  if (address.path.length) return isForeign(observer, address) ? [] : [address];
  return listAllowed(observer, address)?.map((database) => child(address, database)) ?? [address];
}
