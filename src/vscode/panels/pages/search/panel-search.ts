import { connectionKey } from "../../../../connections/session-pool";
import { type Address, formatAddress, parseAddress } from "../../../../core/address";
import { same } from "../../../../core/collections/same";
import type { SearchUnit } from "../../../../core/contract/place-page";
import type { ReadSource } from "../../../../core/contract/read-source";
import {
  type FieldSort,
  hasConditions,
  type SearchFilter,
  type SearchHit,
  type Subscriber,
} from "../../../../core/contract/search";
import type { Clock } from "../../../../core/deadline";
import { asFailure, type Failure } from "../../../../core/failure";
import { checkQueryLength } from "../../../../core/input/query-length";
import type { Text } from "../../../../core/text";
import { narrowToGroup } from "../../../../features/count/counter";
import { parseExpression } from "../../../../features/search/expression";
import { compileFilter, compileQuery } from "../../../../features/search/filter";
import { hiding } from "../../../../features/search/hidden";
import { inOrder, MAX_HITS } from "../../../../features/search/kept-hits";
import { explainKeyTtl } from "../../../../features/search/key-ttl-hint";
import { narrowToNames } from "../../../../features/search/name-pattern";
import {
  RunningSearch,
  type RunningSearchParts,
  type SearchPlan,
  type SearchSnapshot,
} from "../../../../features/search/running-search";
import { explainWildcards } from "../../../../features/search/wildcards";
import type { MonitorState, SubscribeOptions } from "../../../../features/subscription";
import { findLanguage, requireLanguage } from "../../../../observer/search/language";
import { buildRangeHint, checkCountedRange } from "../../../../observer/search/ranges";
import type { Sessions } from "../../../../observer/sessions";
import type { Selection } from "../../../../observer/transfer/export-items";
import type { Choices } from "../../../../webview/panel/protocol/messages";
import { type Query, SHOW_VALUES } from "../../../../webview/panel/protocol/search";
import { staysPaused } from "../../../../webview/panel/search/choices";
import type { CountChoices } from "../../../../webview/shared/count";
import type { CountSnapshot } from "../../../count/groups-view";
import type { PanelSubscription } from "../../frame/kind";
import { findPlaceOffer, findSearchOffer, findUnit, isOnlyPlace } from "../../frame/place-offer";
import { PanelCount } from "./panel-count";
import { PROFILER_SHARE, ProfilerControl } from "./profiler-control";
import { buildPlan, conditionsText, isSameCount, pickConditions, pickRange, toFieldSort } from "./queries";

/** What was found in several places, and how far each of them was searched. */
export interface PlacesSnapshot {
  readonly takenAt: number;
  /** of all places, newest or oldest first */
  readonly hits: readonly SearchHit[];
  /** What the hits are. Absent: things of several kinds. */
  readonly unit?: SearchUnit;
  /** True: the hits are the rows of one collection or table. */
  readonly isTable?: boolean;
  /** True: the hits are the keys of one database or prefix, with their facts. */
  readonly isKeyTable?: boolean;
  /** The sort of a header, which the server has applied if its `table` says so. */
  readonly sort?: FieldSort;
  /** When Live found a hit, in milliseconds since 1970. */
  readonly arrivals?: WeakMap<SearchHit, number>;
  readonly order?: Query["order"];
  readonly wanted?: Pick<Query, "text" | "matchCase"> & Partial<Query>;
  readonly places: readonly (SearchSnapshot & { readonly address: Address; readonly origin?: ReadSource })[];
  /** records that match, but that the rules in the settings hide */
  readonly hidden: number;
  /** see `SearchFilter.explainAbsentFields` and `buildRangeHint` */
  readonly hint?: Text;
  /** present if groups are shown; then there are no hits */
  readonly count?: CountSnapshot;
  /** All matches in one of the places, also those that are not loaded. */
  readonly selectMatches?: (place: Address) => Selection;
  /** See `MatchTest`. */
  readonly readsValues?: boolean;
  /** Repeats the panel's current search, unless the panel was closed. */
  readonly searchAgain?: () => void;
}

/** The keys that a condition or a pattern loads at once, so that the buttons for all matches can usually say how many there are. */
const COUNTED_KEYS = 1_000;

interface SearchPlace {
  readonly address: Address;
  readonly search: RunningSearch;
}

interface PanelSearchOptions extends SubscribeOptions<PlacesSnapshot> {
  /** Reports the first new match of a hidden panel, or the failure that ended its search. */
  notify?(failure?: Failure): void;
  /** Sets `allowTrace` in the connection of a place. */
  saveAllowTrace?(place: Address): void;
  /** Set for a profiler. Asks before each start, if that is needed; false: the user has declined. */
  confirmProfiler?(): Promise<boolean>;
  readonly clock?: Clock;
}

/** The search of one panel, in one place or several. Each query replaces the one before. */
export class PanelSearch implements PanelSubscription<PlacesSnapshot> {
  state: MonitorState<PlacesSnapshot> = { status: "waiting" };
  private places: readonly SearchPlace[] = [];
  private readonly origins = new WeakMap<RunningSearch, ReadSource>();
  private readonly arrivals = new WeakMap<SearchHit, number>();
  /** when the search began, or its last step succeeded */
  private readAt = 0;
  private paused = false;
  private query: Query | undefined;
  /** True until the user searches or refreshes, which asks for the current data. */
  private isFirstQuery = true;
  /** the connections at which the user has continued a paused search, and is not asked about accesses again */
  private readonly continued = new Set<string>();
  /** those of them whose trace the user has allowed, also for the places that are still listing names */
  private readonly traceAllowed = new Set<string>();
  private filter: SearchFilter | undefined;
  /** Whether the user has sorted by any column. */
  private isSorted = false;
  private sort: FieldSort | undefined;
  private range: Pick<SearchPlan, "from" | "to"> = {};
  private selectMatches: PlacesSnapshot["selectMatches"];
  private readsValues = true;
  private hidden: () => number = () => 0;
  /** The count with its searches. It is kept, paused, while the rows of one of its groups are shown. */
  private counted: { readonly count: PanelCount; readonly places: readonly SearchPlace[]; readAt: number } | undefined;
  /** present while the panel's own address may be subscribed to */
  private subscription: AbortController | undefined;
  private readonly profiler: ProfilerControl | undefined;
  /** Unlike `paused`, false if the panel is only hidden. Also true for a profiler that has stopped by itself. */
  private pausedByUser = false;
  /** see `Choices.notifies` */
  private notifies = false;
  /** the number of live hits when the panel was hidden; undefined unless it is hidden and waits for a match */
  private arrivedWhenHidden: number | undefined;

  /** @param rules expressions: what fulfils one of them is hidden */
  constructor(
    private readonly sessions: Sessions,
    private readonly address: Address,
    private readonly rules: () => readonly string[],
    private readonly options: PanelSearchOptions,
  ) {
    const { confirmProfiler: confirm, clock } = options;
    const [stop, publish] = [() => this.stopProfiler(), () => this.changed()];
    this.profiler = confirm && new ProfilerControl({ confirm, stop, publish }, clock);
  }

  search(wanted: Query, isRestored = false): void {
    const previous = this.query;
    if (isRestored && previous && conditionsText(wanted) === conditionsText(previous)) return;
    const keepsCount = previous !== undefined && isSameCount(wanted, previous);
    // The rows of a group are those of the counted range, although “10 minutes ago” has moved since.
    const query = keepsCount ? { ...wanted, from: previous.from, to: previous.to } : wanted;
    const before = this.places;
    this.stopSearches(keepsCount);
    // Restoring a panel must not subscribe or count again after the user has paused it.
    this.paused = this.pausedByUser = isRestored && staysPaused(query) && this.pausedByUser;
    this.updateSubscription(query);
    try {
      const isSameRange = JSON.stringify(pickRange(query)) === JSON.stringify(previous && pickRange(previous));
      // Repeating a search asks for the current data.
      const isRepeated = previous !== undefined && conditionsText(query) === conditionsText(previous);
      const togglesLive =
        previous !== undefined && conditionsText({ ...query, live: !query.live }) === conditionsText(previous);
      this.query = query;
      this.isFirstQuery = previous === undefined;
      checkQueryLength(query.statement, query.pattern, query.text, query.key);
      // Each is checked alone, so that an error names its position in what the user typed.
      for (const condition of query.conditions) parseExpression(condition, query.timeZone);
      if (query.count && !query.count.group) this.showGroups(query, query.count);
      else this.findRows(query, isSameRange && !isRepeated && !this.isTable ? before : [], togglesLive ? before : []);
      for (const { search } of this.places) search.pause(this.paused);
      const readsOthers =
        previous && !togglesLive && !(before.length && isSameRange && same(query.places, previous.places));
      // Until the first step has ended, rows must not stand in for groups, or for the rows of another range or place.
      if (this.paused || query.count || previous?.count || this.isTable || readsOthers) this.changed();
    } catch (error) {
      // The rows of the previous query would look like the result of this one.
      this.places = [];
      const cleared = this.isTable && { snapshot: { takenAt: 0, hits: [], places: [], hidden: 0, isTable: true } };
      this.tell({ ...cleared, status: "failed", failure: asFailure(error) });
    }
  }

  /** Keys come in no order, so sorting only their first page would not find the largest ones. */
  private get loadsAll(): boolean {
    return this.isSorted && this.isKeyTable;
  }

  /** The first page of a table of keys, if it is larger than usual. */
  private get firstKeys(): number | undefined {
    if (this.loadsAll) return MAX_HITS;
    return this.isKeyTable && (this.query?.conditions.length || this.query?.pattern) ? COUNTED_KEYS : undefined;
  }

  private get isKeyTable(): boolean {
    return isOnlyPlace(this.address, this.query) && findPlaceOffer(this.sessions, this.address)?.hasKeyTable === true;
  }

  private get isTable(): boolean {
    return isOnlyPlace(this.address, this.query) && findLanguage(this.sessions, this.address) !== undefined;
  }

  /**
   * @param before searches of the same range, whose hits are shown meanwhile if they still match
   * @param loaded searches that differ only in Live, of which as many rows are loaded again
   */
  private findRows(query: Query, before: readonly SearchPlace[], loaded: readonly SearchPlace[]): void {
    const { count } = query;
    const rules = this.rules();
    const reading = buildPlan(query);
    const { from, to, partitions, statement, keys } = reading;
    const isFiltered = hasConditions(pickConditions(query)) || count !== undefined || rules.length > 0;
    const compile = () => {
      const own = compileFilter(pickConditions(query));
      const all = keys ? narrowToNames(own, keys, !isFiltered) : own;
      return hiding(count?.group ? narrowToGroup(all, count.by, count.group.id) : all, rules);
    };
    const { filter, hidden } = compile();
    this.filter = filter;
    this.hidden = hidden;
    this.readAt = Date.now();
    const plan = {
      filter,
      ...reading,
      ...(this.isTable && { table: { sort: this.sort } }),
      ...(this.isKeyTable && { keyTable: { sharesScan: this.isFirstQuery } }),
    };
    this.range = plan;
    const isNarrowed = isFiltered || from || to || partitions || statement || keys;
    this.readsValues =
      Boolean(query.text || count || rules.length) ||
      compileQuery(pickConditions(query)).fields.some(({ part }) => part !== "key");
    this.selectMatches = (place) => ({
      places: [place],
      // A filter counts what it hides, so the panel's own is not shared.
      search: isNarrowed
        ? { filter: compile().filter, from, to, partitions, ...(statement && { statement }), ...(keys && { keys }) }
        : undefined,
      allowTrace: this.traceAllowed.has(connectionKey(place)),
    });
    this.places = this.beginAll(query, () => plan, loaded);
    for (const { address, search } of this.places) {
      const known = findHitsAt(before, address);
      if (known) void search.remember(known);
    }
  }

  private showGroups(query: Query, { by, measure }: CountChoices): void {
    if (!this.counted) {
      const reading = buildPlan(query);
      const onListed = () => {
        if (this.shownCount) this.publish();
      };
      const count = new PanelCount({ by, measure }, pickConditions(query), this.rules(), onListed, reading.keys);
      const plan = {
        ...reading,
        filter: count.filter,
        order: "oldest",
        live: !!this.profiler && query.live,
      } as const;
      this.counted = {
        count,
        places: this.beginAll(query, () => ({ ...plan, sink: count.createSink() })),
        readAt: Date.now(),
      };
    }
    const { count, places, readAt } = this.counted;
    this.filter = count.filter;
    this.hidden = count.hidden;
    this.readAt = readAt;
    this.places = places;
  }

  get isSubscribed(): boolean {
    return this.subscription !== undefined;
  }

  private get shownCount(): PanelCount | undefined {
    return this.counted?.places === this.places ? this.counted.count : undefined;
  }

  more(place: string, isAlways = false): void {
    if (place === SHOW_VALUES) {
      this.traceAllowed.add(connectionKey(this.address));
      if (isAlways) this.options.saveAllowTrace?.(this.address);
      this.refresh();
      return;
    }
    const found = this.places.find(({ address }) => formatAddress(address) === place);
    if (this.profiler && found?.search.snapshot.failure && !this.paused) {
      this.pausedByUser = false;
      this.updateSubscription(this.query);
    }
    // A table of keys also pauses at the scan limit, and continuing there allows no trace.
    if (found?.search.snapshot.state === "paused" && !this.isKeyTable) this.continued.add(connectionKey(found.address));
    if (found?.search.snapshot.asksAboutTrace) {
      this.traceAllowed.add(connectionKey(found.address));
      if (isAlways) this.options.saveAllowTrace?.(found.address);
      for (const { address, search } of this.places)
        if (search.snapshot.asksAboutTrace && connectionKey(address) === connectionKey(found.address)) search.more();
    } else found?.search.more();
    this.changed();
  }

  choose({ notifies = false, sort: chosen }: Pick<Choices, "notifies" | "sort">): void {
    this.notifies = notifies;
    const loadedAll = this.loadsAll;
    this.isSorted = chosen !== undefined;
    const search = this.places[0]?.search;
    if (this.loadsAll && !loadedAll && search?.snapshot.state === "enough") {
      search.more(MAX_HITS);
      this.changed();
    }
    const sort = toFieldSort(chosen);
    if (same(sort, this.sort)) return;
    this.sort = sort;
    if (!this.isTable || this.shownCount) return;
    // Until the server has answered, it is unknown whether it sorts.
    const { sortable = "any", isSorted } = this.places[0]?.search.snapshot.table ?? {};
    if (isSorted || sortable === "any" || (sort && sortable.includes(sort.field))) this.refresh();
  }

  set({ paused = this.paused, isHidden }: { readonly paused?: boolean; readonly isHidden?: boolean }): void {
    // A hidden panel stays subscribed: what is published while the user looks at the code cannot be read later.
    if (!isHidden) this.pausedByUser = paused;
    this.updateSubscription(this.query);
    this.profiler?.setHidden(isHidden === true);
    // A profiler reads on until it stops, since resuming it to see those commands would start MONITOR again.
    if (isHidden && this.profiler && this.subscription && !this.paused) return;
    if (isHidden && this.notifies && this.query?.live && !this.paused) {
      this.arrivedWhenHidden ??= this.countArrived();
      return;
    }
    this.arrivedWhenHidden = undefined;
    // Resuming a profiler that has failed is another attempt.
    if (this.profiler && this.paused && !paused)
      for (const { search } of this.places) if (search.snapshot.failure) search.more();
    this.pause(paused);
  }

  /** Disconnects until the user asks again. */
  private stopProfiler(): void {
    this.pausedByUser = true;
    this.updateSubscription(this.query);
    if (this.profiler?.isHidden) this.pause(true);
  }

  private pause(paused: boolean): void {
    if (paused === this.paused) return;
    this.paused = paused;
    for (const { search } of this.places) search.pause(paused);
    this.changed();
  }

  /** What was found does not change. */
  setVisibleRows(): void {}
  read(): void {}

  refresh(): void {
    if (this.query) this.search(this.query);
  }

  dispose(): void {
    this.query = undefined;
    this.stopSearches(false);
    this.updateSubscription(undefined);
    this.profiler?.dispose();
  }

  private stopSearches(keepsCount: boolean): void {
    const { counted, shownCount } = this;
    if (counted && shownCount) counted.readAt = this.readAt;
    for (const { search } of this.places) {
      if (shownCount) search.pause(true);
      else search.dispose();
    }
    if (keepsCount) return;
    counted?.count.lister.dispose();
    this.counted = undefined;
    if (shownCount) this.places = [];
  }

  /** A subscription outlasts a change of the conditions, so that no message is missed in between. */
  private updateSubscription(query: Query | undefined): void {
    const isSearched = query && (!query.places.length || query.places.includes(formatAddress(this.address)));
    if (isSearched && query.live && !this.pausedByUser) this.subscription ??= new AbortController();
    else {
      this.subscription?.abort();
      this.subscription = undefined;
    }
  }

  private subscriberAt(address: Address): Subscriber | undefined {
    const isOwn = formatAddress(address) === formatAddress(this.address);
    return isOwn ? { owner: this, signal: this.subscription?.signal } : undefined;
  }

  private beginAll(
    { places }: Query,
    createPlan: () => SearchPlan,
    loaded: readonly SearchPlace[] = [],
  ): readonly SearchPlace[] {
    const addresses = places.length ? places.flatMap((place) => parseAddress(place) ?? []) : [this.address];
    return addresses.map((address) => ({
      address,
      search: this.begin(address, createPlan(), {
        share: this.profiler ? PROFILER_SHARE : 1 / addresses.length,
        firstPage: this.firstKeys ?? findHitsAt(loaded, address)?.length,
      }),
    }));
  }

  private begin(
    address: Address,
    plan: SearchPlan,
    limits: Pick<RunningSearchParts, "share" | "firstPage">,
  ): RunningSearch {
    const allowTrace = this.continued.has(connectionKey(address));
    const search: RunningSearch = new RunningSearch(allowTrace ? { ...plan, allowTrace } : plan, {
      step: async (given, signal) => {
        const request = this.hasEntries(address) ? { ...given, entries: true } : given;
        if (request.statement) requireLanguage(this.sessions, address);
        if (request.sink) checkCountedRange(this.sessions.connection(address), request);
        const subscriber = this.subscriberAt(address);
        if (subscriber?.signal && this.profiler) await this.profiler.confirmStart(subscriber.signal);
        const step = await this.sessions.searchStep(
          address,
          {
            ...request,
            ...(this.traceAllowed.has(connectionKey(address)) && { allowTrace: true }),
            subscriber,
          },
          signal,
        );
        this.readAt = Date.now();
        if (request.follow) for (const hit of step.hits) this.arrivals.set(hit, this.readAt);
        if (step.origin) this.origins.set(search, step.origin);
        return step;
      },
      changed: () => (this.profiler ? this.profiler.changed(search.snapshot.failure !== undefined) : this.changed()),
      clock: this.options.clock,
      ...limits,
    });
    return search;
  }

  private hasEntries(address: Address): boolean {
    return findSearchOffer(this.sessions, address)?.hasEntries?.(address) ?? false;
  }

  private get isReading(): boolean {
    return !this.paused && this.places.some(({ search }) => search.snapshot.state === "searching");
  }

  private changed(): void {
    const onlyDuplicates = this.query?.count?.onlyDuplicates === true;
    this.shownCount?.lister.update({ onlyDuplicates, isReading: this.isReading });
    this.publish();
  }

  private publish(): void {
    const places = this.places.map(({ address, search }) => ({
      address,
      origin: this.origins.get(search),
      ...search.snapshot,
    }));
    if (!places.length) return;
    const { isTable } = this;
    const found = places.flatMap((place) => place.hits);
    const hits = isTable ? found : inOrder(found, this.query?.order);
    const count = this.shownCount?.snapshot(places, this.isReading);
    const isSearching = places.some(({ state }) => state === "searching") || count?.state === "reading";
    // Whoever stops a count that has only the group null needs the hint, too.
    const absent =
      isSearching && count?.state !== "partial" ? undefined : this.filter?.explainAbsentFields?.(hits.length > 0);
    const withHits = places.filter((place) => place.hits.length).map(({ address }) => address);
    const isEmpty = !isSearching && !hits.length && !count?.listed?.total;
    const unit = findUnit(
      this.sessions,
      places.map(({ address }) => address),
    );
    // The wildcards in a text for keys have a hint of their own: see `findPatternHint`.
    const conditions = this.query && { ...pickConditions(this.query), ...(unit === "keys" && { text: "" }) };
    const wildcards = isEmpty && conditions ? explainWildcards(conditions) : undefined;
    const hasKeys = places.some(({ address }) => findUnit(this.sessions, [address]) === "keys");
    const ttl = isEmpty && hasKeys ? explainKeyTtl(this.query?.conditions.join(" ") ?? "") : undefined;
    const snapshot = {
      takenAt: this.readAt,
      hits,
      ...(isTable && { isTable, sort: this.sort }),
      ...(this.isKeyTable && { isKeyTable: true }),
      unit,
      order: this.query?.order,
      arrivals: this.arrivals,
      wanted: this.query,
      places,
      hidden: this.hidden(),
      hint:
        ttl ??
        absent ??
        wildcards ??
        buildRangeHint(this.sessions, withHits, {
          ...this.range,
          entries: withHits.every((address) => this.hasEntries(address)),
        }),
      count,
      selectMatches: count ? undefined : this.selectMatches,
      readsValues: this.readsValues,
      searchAgain: () => this.refresh(),
    };
    const isLive = places.some(({ live }) => live);
    const atRest = places.some(({ canContinue, failure }) => canContinue && !failure) ? "paused" : "done";
    // Of several places, each one says itself why it has failed.
    const failure = places.length === 1 ? places[0]?.failure : undefined;
    const status = this.paused ? "paused" : isSearching ? "searching" : isLive ? "live" : atRest;
    this.tell(failure ? { status: "failed", snapshot, failure } : { status, snapshot });
    this.notifyOnce(places.find((place) => place.failure)?.failure);
  }

  private countArrived(): number {
    return this.places.reduce((sum, { search }) => sum + search.snapshot.arrived, 0);
  }

  /** One notification each time the panel is hidden. After it, the search pauses like that of any hidden panel. */
  private notifyOnce(failure: Failure | undefined): void {
    if (this.arrivedWhenHidden === undefined) return;
    const hasMatch = this.countArrived() > this.arrivedWhenHidden;
    if (!hasMatch && !failure) return;
    this.arrivedWhenHidden = undefined;
    this.pause(true);
    this.options.notify?.(hasMatch ? undefined : failure);
  }

  private tell(state: MonitorState<PlacesSnapshot>): void {
    this.state = state;
    this.options.listener(state);
  }
}

const findHitsAt = (places: readonly SearchPlace[], address: Address): readonly SearchHit[] | undefined =>
  places.find((place) => formatAddress(place.address) === formatAddress(address))?.search.snapshot.hits;
