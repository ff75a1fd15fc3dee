import { type Address, containsAddress } from "../address";
import type { Departure } from "../contract/edit";

/** Where an address is now, if an edit has renamed or moved it, or a place above it. */
export function findDestination(departures: readonly Departure[], address: Address): Address | undefined {
  // A prefix stays when the key of the same name leaves.
  if (address.path.at(-1) === "") return undefined;
  const { from, to } = departures.find((one) => containsAddress(one.from, address)) ?? {};
  return from && to && { ...address, path: [...to.path, ...address.path.slice(from.path.length)] };
}
