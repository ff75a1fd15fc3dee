import type { Address, UriParts } from "../../core/address";
import type { Observer } from "../observer";

/** What an operation gets beside its input. `Link` is the front end's form of an address: a `Uri`, or text. */
export interface Call<Link = unknown> {
  readonly observer: Observer;
  readonly address: Address;
  readonly signal: AbortSignal;
  readonly frontEnd: FrontEnd<Link>;
}

/** How a front end writes and reads addresses. */
export interface FrontEnd<Link> {
  toLink(address: Address): Link;
  /** Undefined if the link is no URI. Callers without types can pass anything. */
  toParts(link: Link): UriParts | undefined;
  /**
   * true: a search without `allowTrace` pauses before it leaves a trace, and its cursor counts as permission. Only for the
   * extension API, which was released that way: programs follow every cursor.
   */
  readonly cursorAllowsTrace?: boolean;
}
