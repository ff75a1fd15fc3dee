import type { Address } from "../../../../../core/address";
import { same } from "../../../../../core/collections/same";
import { asFailure } from "../../../../../core/failure";
import { FieldCollector } from "../../../../../features/fields/collector";
import type { FieldsSummary } from "../../../../../features/fields/summary";
import type { MonitorState } from "../../../../../features/subscription";
import type { Sessions } from "../../../../../observer/sessions";
import type { Query } from "../../../../../webview/panel/protocol/search";
import type { FieldsView } from "../../../../../webview/shared/fields";
import { MAX_UNASKED_MS } from "../../../../fields/fields-view";
import { pickConditions } from "../reading/queries";
import { QueryRun } from "../reading/query-run";
import type { PlacesSnapshot } from "../reading/snapshot";
import { TraceConsent } from "../reading/trace-consent";

export interface FieldsHost {
  readonly sessions: Sessions;
  /** Expressions: what fulfils one of them is hidden. */
  listHidingRules(): readonly string[];
  saveAllowTrace?(place: Address): void;
  copy?(content: string): Promise<void>;
}

export interface FoundFields extends PlacesSnapshot {
  readonly wanted: Query;
  readonly summary: FieldsSummary;
  readonly state: FieldsView["state"];
}

interface Run {
  readonly query: Query;
  readonly collector: FieldCollector;
  readonly search: QueryRun;
  /** The time of reading at which it pauses. */
  maxSpentMs: number;
}

/** Reads the fields of a page's matches while their tab is shown. What it has read stays until the query changes. */
export class FieldsSearch {
  state: MonitorState<FoundFields> = { status: "waiting" };
  private run: Run | undefined;
  private isShown = false;
  private readonly consent: TraceConsent;

  constructor(
    private readonly host: FieldsHost,
    private readonly address: Address,
    private readonly changed: () => void,
  ) {
    this.consent = new TraceConsent(host.saveAllowTrace);
  }

  /** @param wanted undefined while the tab is not shown */
  follow(wanted: Query | undefined): void {
    const query = wanted && ({ ...wanted, count: undefined, live: false, order: "oldest" } as const);
    const isNew = query && !same(query, this.run?.query);
    if (!isNew && this.isShown === (query !== undefined)) return;
    this.isShown = query !== undefined;
    if (isNew) this.start(query);
    this.update();
  }

  setReading(reads: boolean): void {
    if (this.run) this.run.maxSpentMs = reads ? Number.POSITIVE_INFINITY : 0;
    this.update();
  }

  /** Continues where the search has paused by itself, as it does before a trace. */
  more(isAlways: boolean): void {
    this.run?.search.more(this.address, isAlways);
    this.update();
  }

  /** The next `follow` reads again. */
  forget(): void {
    this.run?.search.pause(true);
    this.run = undefined;
    this.state = { status: "waiting" };
  }

  private start(query: Query): void {
    const { host, address, consent } = this;
    const { sessions } = host;
    this.forget();
    try {
      const collector = new FieldCollector(pickConditions(query));
      const search = new QueryRun(query, {
        sessions,
        address,
        consent,
        sink: collector,
        reading: {},
        rules: host.listHidingRules(),
        isTraceHarmless: (...request) => sessions.isTraceHarmless(...request),
        step: (...request) => sessions.searchStep(...request),
        changed: () => {
          this.update();
          this.changed();
        },
      });
      this.run = { query, collector, search, maxSpentMs: MAX_UNASKED_MS };
    } catch (error) {
      this.state = { status: "failed", failure: asFailure(error) };
    }
  }

  private update(): void {
    if (!this.run) return;
    const { query, collector, search, maxSpentMs } = this.run;
    const isOver = search.places.some(({ spent }) => spent >= maxSpentMs);
    search.pause(isOver || !this.isShown);
    if (!this.isShown) return;
    const { snapshot, failure } = search.describe(query, false);
    const hasMore = snapshot.places.some(({ state }) => state === "searching");
    const state = hasMore ? (isOver ? "paused" : "reading") : "done";
    const summary = collector.summarize();
    // The other hints explain why nothing was found.
    const hint = summary.items ? (hasMore ? undefined : collector.filter.explainAbsentFields?.(true)) : snapshot.hint;
    const status = failure ? "failed" : state === "reading" ? "searching" : "done";
    this.state = { status, failure, snapshot: { ...snapshot, wanted: query, hint, summary, state } };
  }
}
