import { type Address, segment, segmentBytes } from "../../core/address";
import { BoundedMap } from "../../core/collections/bounded-map";
import { Failure } from "../../core/failure";
import { PSEUDONYM } from "../../core/secrets/pseudonym";
import { text } from "../../core/text";
import type { Mask } from "../../features/masking/mask";
import { hideInBytes } from "../../features/masking/mask-name";

/** Max names that stay usable as addresses, and their max characters. Those that were used last are kept. */
const MAX_NAMES = 200_000;
const MAX_CHARACTERS = 32_000_000;

const HAS_PSEUDONYM = new RegExp(PSEUDONYM);

/**
 * The stored names by those that agents were given. Only a whole name is looked up: with a pseudonym inside a name of
 * its own, an agent could have an error repeat the secret where nothing marks it as one.
 */
const storedNames = new BoundedMap<string, string>(MAX_NAMES, {
  maxWeight: MAX_CHARACTERS,
  weigh: ({ length }) => length,
});

export function rememberName(hidden: string, stored: string): string {
  if (hidden !== stored) storedNames.set(hidden, stored);
  return hidden;
}

/** The stored name for one that an agent gives. Throws a `Failure` if its pseudonym is unknown. */
export function revealName(given: string): string {
  const stored = HAS_PSEUDONYM.test(given) ? storedNames.get(given) : given;
  if (stored !== undefined) return stored;
  throw new Failure({
    code: "notFound",
    what: text("This name has a pseudonym, but is not known, or has expired."),
    fix: text("Use an address from a new list or search."),
  });
}

/** An address with pseudonyms for the secrets in its names; the same object if it has none. */
export function hideInAddress(address: Address, mask: Mask): Address {
  const path = address.path.map((name, at) => {
    const bytes = name.includes("~") ? segmentBytes(name) : Buffer.from(name);
    const hidden = hideInBytes(bytes, mask, undefined, address.path[at - 1]);
    return hidden === bytes ? name : rememberName(segment(hidden), name);
  });
  return path.some((name, at) => name !== address.path[at]) ? { ...address, path } : address;
}

/** The names of an address as one text, in which their secrets can be found. */
export const joinNames = ({ path }: Address): string =>
  path.map((name) => (name.includes("~") ? Buffer.from(segmentBytes(name)).toString("latin1") : name)).join("/");
