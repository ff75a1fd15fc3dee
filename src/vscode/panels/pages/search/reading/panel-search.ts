import { type Address, containsAddress, formatAddress } from "../../../../../core/address";
import { same } from "../../../../../core/collections/same";
import type { SearchRequest, SearchStep } from "../../../../../core/contract/search";
import type { Clock } from "../../../../../core/deadline";
import { asFailure } from "../../../../../core/failure";
import type { RunningSearch } from "../../../../../features/search/running-search";
import type { MonitorState, SubscribeOptions } from "../../../../../features/subscription";
import type { Sessions } from "../../../../../observer/sessions";
import type { Choices } from "../../../../../webview/panel/protocol/messages";
import type { Query } from "../../../../../webview/panel/protocol/search";
import { staysPaused } from "../../../../../webview/panel/search/choices";
import type { PanelSubscription } from "../../../frame/kind";
import { isOnlyPlace } from "../../../frame/place-offer";
import { type EndWait, MatchNotifier } from "./match-notifier";
import { checkQuery, isRepeated, isSameCount, isSameRange } from "./queries";
import { QueryRun } from "./query-run";
import type { PlacesSnapshot, Reading } from "./snapshot";
import { TraceConsent } from "./trace-consent";

interface PanelSearchOptions extends SubscribeOptions<PlacesSnapshot> {
  /** Called when a hidden panel begins to wait for a new match. */
  beginWait?(query: Query): EndWait;
  /** Sets `allowTrace` in the connection of a place. */
  saveAllowTrace?(place: Address): void;
  /** Absent: every trace needs consent. */
  readonly isTraceHarmless?: Sessions["isTraceHarmless"];
  readonly clock?: Clock;
}

/**
 * The search of one panel, in one place or several. Each query replaces the run of the one before.
 * A kind of page that reads differently extends it, and usually overrides only `chooseReading`.
 */
export class PanelSearch implements PanelSubscription<PlacesSnapshot> {
  state: MonitorState<PlacesSnapshot> = { status: "waiting" };
  protected query: Query | undefined;
  protected run: QueryRun | undefined;
  /** The run of a count. It is kept, paused, while the rows of one of its groups are shown. */
  private counted: QueryRun | undefined;
  protected paused = false;
  /** Unlike `paused`, false if the panel is only hidden. */
  protected pausedByUser = false;
  protected readonly consent = new TraceConsent((place) => this.options.saveAllowTrace?.(place));
  private readonly notifier = new MatchNotifier(
    () => this.query && this.options.beginWait?.(this.query),
    () => this.pause(true),
  );

  /** @param rules expressions: what fulfils one of them is hidden */
  constructor(
    private readonly sessions: Sessions,
    protected readonly address: Address,
    private readonly rules: () => readonly string[],
    protected readonly options: PanelSearchOptions,
  ) {}

  search(wanted: Query, isRestored = false): void {
    const { query: previous, run: before } = this;
    if (isRestored && previous && isRepeated(wanted, previous)) return;
    const keepsCount = previous !== undefined && isSameCount(wanted, previous);
    // The rows of a group are those of the counted range, although “10 minutes ago” has moved since.
    const query = keepsCount ? { ...wanted, from: previous.from, to: previous.to } : wanted;
    this.stop(keepsCount);
    this.query = query;
    // Restoring a panel must not subscribe or count again after the user has paused it.
    this.paused = this.pausedByUser = isRestored && staysPaused(query) && this.pausedByUser;
    this.start(query, previous, before);
  }

  more(place: string, isAlways = false): void {
    const address = this.run?.places.find((one) => formatAddress(one.address) === place)?.address;
    if (address) this.run?.more(address, isAlways);
    this.changed();
  }

  choose({ notifies = false }: Partial<Choices>): void {
    this.notifier.isOn = notifies;
  }

  set({ paused = this.paused, isHidden }: Pausing): void {
    if (!isHidden) this.pausedByUser = paused;
    if (isHidden && this.notifier.isOn && this.query?.live && !this.paused) this.notifier.wait(this.run?.places ?? []);
    else {
      this.notifier.cancel();
      this.pause(paused);
    }
  }

  /** What was found does not change. */
  setVisibleRows(): void {}
  read(): void {}

  refresh(): void {
    if (this.query) this.search(this.query);
  }

  /** A live search keeps its rows, and catches up. Any other starts again, since its cursor may not outlast a restart. */
  recover(): void {
    if (this.state.status !== "failed") return;
    if (!this.query?.live) this.restart();
    else {
      this.run?.retry();
      this.changed();
    }
  }

  startAfresh(place: Address): void {
    if (!this.run?.places.some(({ address }) => containsAddress(place, address))) return;
    this.restart();
    this.changed();
  }

  /** A live search finds new records by itself. A count, or a search of a whole server, may have taken minutes. */
  showWritten(records: readonly Address[]): void {
    const { query, address } = this;
    if (query?.live || query?.count || this.pausedByUser || !this.ownSearch || address.path.length === 0) return;
    if (records.some((record) => containsAddress(address, record))) this.restart();
  }

  dispose(): void {
    this.notifier.cancel();
    this.query = undefined;
    this.stop(false);
  }

  /** Called for each query that searches only the panel's own place. */
  protected chooseReading(_query: Query, _isFirst: boolean): Reading {
    return {};
  }

  protected step(place: Address, request: SearchRequest, signal: AbortSignal): Promise<SearchStep> {
    return this.sessions.searchStep(place, request, signal);
  }

  protected afterStep(): void {
    this.changed();
  }

  /** The search of the panel's own place. Undefined if the user has chosen another scope. */
  protected get ownSearch(): RunningSearch | undefined {
    return isOnlyPlace(this.address, this.query) ? this.run?.findSearch(this.address) : undefined;
  }

  protected pause(paused: boolean): void {
    if (paused === this.paused) return;
    this.paused = paused;
    this.run?.pause(paused);
    this.changed();
  }

  protected changed(): void {
    this.run?.count?.lister.update({
      onlyDuplicates: this.query?.count?.onlyDuplicates === true,
      isReading: !this.paused && this.run.places.some(({ state }) => state === "searching"),
    });
    this.publish();
  }

  private start(query: Query, previous: Query | undefined, before: QueryRun | undefined): void {
    try {
      this.begin(query, previous, before);
    } catch (error) {
      // The state has no snapshot, since the rows of the previous query would look like the result of this one.
      this.tell({ status: "failed", failure: asFailure(error) });
    }
  }

  private begin(query: Query, previous: Query | undefined, before: QueryRun | undefined): void {
    checkQuery(query);
    const reading = isOnlyPlace(this.address, query) ? this.chooseReading(query, !previous) : {};
    const { whileLoading = "matching" } = reading;
    const togglesLive = previous && isRepeated({ ...query, live: !query.live }, previous);
    const run: QueryRun =
      (!query.count?.group && this.counted) ||
      new QueryRun(query, {
        sessions: this.sessions,
        address: this.address,
        reading,
        rules: this.rules(),
        consent: this.consent,
        loaded: togglesLive ? before : undefined,
        clock: this.options.clock,
        isTraceHarmless: this.options.isTraceHarmless,
        step: (...request) => this.step(...request),
        changed: () => this.afterStep(),
        onListed: () => run === this.run && this.publish(),
      });
    this.run = run;
    const keepsRange = before && previous && isSameRange(query, previous);
    if (run.count) this.counted = run;
    // Repeating a search asks for the current data.
    else if (keepsRange && whileLoading === "matching" && !isRepeated(query, previous)) run.remember(before);
    run.pause(this.paused);
    const readsOthers = previous && !togglesLive && !(keepsRange && same(query.places, previous.places));
    // Until the first step has ended, rows must not stand in for groups, or for the rows of another range or place.
    if (this.paused || query.count || previous?.count || whileLoading === "none" || readsOthers) this.changed();
  }

  /** Runs the query again. Unlike `refresh`, it leaves a hidden or paused search waiting. */
  private restart(): void {
    const { query, run } = this;
    if (!query || !run) return;
    this.stop(false);
    this.start(query, query, run);
  }

  private stop(keepsCount: boolean): void {
    this.run?.pause(true);
    this.run = undefined;
    if (keepsCount) return;
    this.counted?.count?.lister.dispose();
    this.counted = undefined;
  }

  private publish(): void {
    const state = this.query && this.run?.describe(this.query, this.paused);
    if (!state?.snapshot.places.length) return;
    this.tell({ ...state, snapshot: { ...state.snapshot, searchAgain: () => this.refresh() } });
    this.notifier.check(state.snapshot.places);
  }

  private tell(state: MonitorState<PlacesSnapshot>): void {
    this.state = state;
    this.options.listener(state);
  }
}

/** A hidden panel is paused too, but not by the user. */
export interface Pausing {
  readonly paused?: boolean;
  readonly isHidden?: boolean;
}

export type SearchParts = ConstructorParameters<typeof PanelSearch>;
