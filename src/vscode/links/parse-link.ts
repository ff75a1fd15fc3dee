// The links that open a place or a search: `vscode://cluster-observer.cluster-observer/local/kafka/topics/orders`.
import { env, Uri } from "vscode";
import { type Address, addressFromUriParts, formatAddress, parseAddress, SCHEME, uriPath } from "../../core/address";
import { decodeSearch, describeSearch, encodeSearch, type SharedSearch } from "./shared-search";

/** `wanted` is a text to search the place for. */
export type Link = { readonly summary: string } & (
  | { readonly address: Address; readonly wanted?: string }
  | { readonly search: SharedSearch }
);

/** No place has this path, since it lacks a connection. */
const SEARCH_PATH = "/search";

/** @param extension its ID */
export const linkTo = (address: Address, extension: string): Uri =>
  Uri.from({
    scheme: env.uriScheme,
    authority: extension,
    path: `/${address.profile}${uriPath(address)}`,
    query: address.part ?? "",
  });

export const linkToSearch = (search: SharedSearch, extension: string): Uri =>
  Uri.from({ scheme: env.uriScheme, authority: extension, path: SEARCH_PATH, query: encodeSearch(search) });

export function parseLink({ path, query }: Uri): Link | undefined {
  if (path === SEARCH_PATH) {
    const search = decodeSearch(query);
    return search && { search, summary: describeSearch(search) };
  }
  const [, authority = "", ...rest] = path.split("/");
  const address = addressFromUriParts({ scheme: SCHEME, authority, path: `/${rest.join("/")}`, query });
  return address && toPlaceLink(address, query);
}

/** With `?search=O-1042`, an address searches its place. */
function toPlaceLink(given: Address, query: string | undefined): Link {
  const wanted = new URLSearchParams(query).get("search") ?? undefined;
  const address = wanted === undefined ? given : { ...given, part: undefined };
  return { address, wanted, summary: [formatAddress(address), wanted].filter(Boolean).join("\n") };
}

/** What code, a shell or a chat puts around an address. */
const OPENING = /^["'`“‘<]/;
const ENCLOSED = /^(?:"(.*)"|'(.*)'|`(.*)`|“(.*)”|‘(.*)’|<(.*)>)$/s;

/** Whether a text begins like a link of any editor. */
export const looksLikeLink = (typed: string): boolean =>
  /^[a-z][\w+.-]*:\/\/[\w-]+\.cluster-observer\//i.test(typed.replace(OPENING, ""));

/** An address, or a link of any editor, also in quotes or brackets. */
export function parseTypedLink(pasted: string): Link | undefined {
  const typed = pasted.replace(ENCLOSED, "$1$2$3$4$5$6");
  const address = parseAddress(typed);
  if (address) return toPlaceLink(address, address.part);
  return looksLikeLink(typed) && !OPENING.test(typed) ? parseLink(Uri.parse(typed)) : undefined;
}
