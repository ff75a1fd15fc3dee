import { type Address, root } from "../../../core/address";
import { nothingAt } from "../../../core/failure";
import { type NameTarget, parseNameTarget } from "../../kit/names/name-address";

/** What an address below a Memcached connection refers to. Without `id`, "slabs" is the list of all slab classes. */
type MemcachedTarget = NameTarget | { readonly kind: "slabs"; readonly id?: string };

/** A `~` in the name of a key is escaped in its address, so that no key has this one. */
const SLABS = "~slabs";

/** Undefined if nothing can have the address. */
export function parseTarget({ path }: Address): MemcachedTarget | undefined {
  return path[0] === SLABS && path.length <= 2 ? { kind: "slabs", id: path[1] } : parseNameTarget(path);
}

/** Like `parseTarget`, but throws a failure "notFound". */
export function requireTarget(address: Address): MemcachedTarget {
  const target = parseTarget(address);
  if (target) return target;
  throw nothingAt(address);
}

export const slabsAt = ({ profile, connection }: Address): Address => ({ ...root(profile, connection), path: [SLABS] });
