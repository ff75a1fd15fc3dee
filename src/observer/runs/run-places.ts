import { type Address, addressFromUriParts, parseAddress, root, SCHEME, uriPath } from "../../core/address";
import { Failure } from "../../core/failure";
import { text } from "../../core/text";
import type { Observer } from "../observer";

/** Reads a place in the settings: the name of a profile, optionally followed by a connection and a path, or an address. */
export function parsePlace({ profiles }: Observer, entry: string): Address | undefined {
  const [name, ...path] = entry.split("/");
  const copied = parseAddress(entry);
  const profile =
    profiles.all.find((one) => one.name === entry) ??
    profiles.all.find((one) => (copied ? one.id === copied.profile : one.id === name || one.name === name));
  if (!profile) return undefined;
  if (copied) return copied;
  const parts = { scheme: SCHEME, authority: profile.id, path: `/${path.join("/")}`, query: "" };
  return (profile.name !== entry && addressFromUriParts(parts)) || root(profile.id, "");
}

/** Formats a place as an entry of the settings, which `parsePlace` reads back. */
export const formatPlaceEntry = (place: Address): string => place.profile + uriPath(place);

/** Reads an entry of `changes.markOnDebug`. Returns a failure if its profile is unknown, or is a production profile. */
export function readRunPlace(observer: Observer, entry: string): Address | Failure {
  const place = parsePlace(observer, entry);
  if (!place) return new Failure({ code: "notFound", what: text("“{0}” is not in any profile.", entry) });
  const profile = observer.profiles.byId(place.profile);
  if (!profile?.production) return place;
  const what = text("{0} is a production profile, which is never marked automatically.", profile.name);
  return new Failure({ code: "forbidden", what });
}

/**
 * Returns a failure if the user has not allowed a place's connection, since reading it would open the dialog that asks.
 */
export function checkConsent(observer: Observer, place: Address): Failure | undefined {
  const connection = observer.connection(place);
  if (!connection || observer.consent.isAllowed(connection)) return undefined;
  const what = text("It was not marked, because you have not allowed it to connect.");
  return new Failure({ code: "forbidden", what, fix: text("Expand it in the sidebar to be asked.") });
}
