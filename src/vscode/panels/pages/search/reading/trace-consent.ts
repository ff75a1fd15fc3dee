import { connectionKey } from "../../../../../connections/session-pool";
import type { Address } from "../../../../../core/address";

/** The connections at which the user has let one panel leave traces. It lasts from query to query. */
export class TraceConsent {
  private readonly continued = new Set<string>();
  private readonly allowed = new Set<string>();

  /** @param save sets `allowTrace` in the connection of a place */
  constructor(private readonly save?: (place: Address) => void) {}

  /** Whoever has continued a paused search is not asked again by the next query. */
  noteContinued(place: Address): void {
    this.continued.add(connectionKey(place));
  }

  hasContinued(place: Address): boolean {
    return this.continued.has(connectionKey(place));
  }

  /** This also holds for exports and edits, and for the places that are still listing names. */
  allow(place: Address, isAlways: boolean): void {
    this.allowed.add(connectionKey(place));
    if (isAlways) this.save?.(place);
  }

  allows(place: Address): boolean {
    return this.allowed.has(connectionKey(place));
  }
}
