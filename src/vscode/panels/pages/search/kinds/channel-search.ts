import { type Address, formatAddress } from "../../../../../core/address";
import type { SearchRequest, SearchStep } from "../../../../../core/contract/search";
import type { Query } from "../../../../../webview/panel/protocol/search";
import { PanelSearch, type Pausing } from "../reading/panel-search";

/**
 * Reads a place that stores nothing, by subscribing to it. The subscription outlasts a change of the conditions and the
 * hiding of the panel, since what is published meanwhile cannot be read later.
 */
export class ChannelSearch extends PanelSearch {
  private subscription: AbortController | undefined;

  get isSubscribed(): boolean {
    return this.subscription !== undefined;
  }

  override search(query: Query, isRestored = false): void {
    super.search(query, isRestored);
    this.updateSubscription();
  }

  override set(pausing: Pausing): void {
    super.set(pausing);
    this.updateSubscription();
  }

  override dispose(): void {
    super.dispose();
    this.updateSubscription();
  }

  protected override async step(place: Address, request: SearchRequest, signal: AbortSignal): Promise<SearchStep> {
    if (formatAddress(place) !== formatAddress(this.address)) return super.step(place, request, signal);
    // The first step begins before `search` or `set` has returned.
    this.updateSubscription();
    const subscriber = { owner: this, signal: this.subscription?.signal };
    if (subscriber.signal && this.requireConsent) await this.requireConsent(subscriber.signal);
    return super.step(place, { ...request, subscriber }, signal);
  }

  /** Rejects if the subscription must not begin. */
  protected requireConsent?(subscription: AbortSignal): Promise<void>;

  protected updateSubscription(): void {
    const { live, places = [] } = this.query ?? {};
    const isSearched = !places.length || places.includes(formatAddress(this.address));
    if (live && isSearched && !this.pausedByUser) this.subscription ??= new AbortController();
    else {
      this.subscription?.abort();
      this.subscription = undefined;
    }
  }
}
