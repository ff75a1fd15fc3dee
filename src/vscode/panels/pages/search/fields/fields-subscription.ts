import type { Address } from "../../../../../core/address";
import type { MonitorState } from "../../../../../features/subscription";
import type { Choices } from "../../../../../webview/panel/protocol/messages";
import type { Query } from "../../../../../webview/panel/protocol/search";
import { FIELDS_TAB } from "../../../../../webview/shared/fields";
import type { PanelSubscription } from "../../../frame/kind";
import { type FieldsHost, FieldsSearch, type FoundFields } from "./fields-search";

/** A page's snapshot has `fields` while that tab is chosen. */
export type WithFields<S> = S & { readonly fields?: FoundFields };

type Options = Parameters<PanelSubscription<unknown>["set"]>[0];

interface SubscriptionParts<S> {
  readonly host: FieldsHost;
  readonly address: Address;
  subscribe(listener: () => void): PanelSubscription<S>;
  /** The query of the rows in a snapshot. Undefined if the page has no Fields tab then. */
  findQuery(snapshot: S): Query | undefined;
  listener(state: MonitorState<WithFields<S>>): void;
}

/** Adds Fields to the subscription of a page. Its rows wait behind that tab, and their query says what it reads. */
export class FieldsSubscription<S extends object> implements PanelSubscription<WithFields<S>> {
  private readonly rows: PanelSubscription<S> | undefined;
  private readonly fields: FieldsSearch;
  private joined: MonitorState<WithFields<S>> | undefined;
  private choices: Pick<Choices, "tab" | "notifies"> = {};
  private options: Options = {};
  private holdsRows = false;

  constructor(private readonly parts: SubscriptionParts<S>) {
    this.fields = new FieldsSearch(parts.host, parts.address, () => this.publish());
    this.rows = parts.subscribe(() => this.publish());
  }

  get state(): MonitorState<WithFields<S>> {
    return this.joined ?? this.rows?.state ?? { status: "waiting" };
  }

  get isSubscribed(): boolean | undefined {
    return this.rows?.isSubscribed;
  }

  search(query: Query, isRestored: boolean): void {
    this.rows?.search?.(query, isRestored);
    // A new search is not paused.
    if (this.holdsRows) this.rows?.set({ ...this.options, paused: true });
  }

  choose(choices: Choices): void {
    const isOtherTab = choices.tab !== this.choices.tab;
    this.choices = choices;
    this.rows?.choose?.(choices);
    if (isOtherTab) this.publish();
  }

  set(options: Options): void {
    this.options = { ...this.options, isHidden: false, ...options };
    this.rows?.set(this.holdsRows ? { ...options, paused: true } : options);
    if (this.choices.tab === FIELDS_TAB) this.publish();
  }

  readFields(reads: boolean): void {
    this.fields.setReading(reads);
    this.publish();
  }

  more(place: string, isAlways = false): void {
    if (this.joined) {
      this.fields.more(isAlways);
      this.publish();
    } else this.rows?.more?.(place, isAlways);
  }

  setVisibleRows(ids: readonly string[]): void {
    this.rows?.setVisibleRows(ids);
  }

  read(): void {
    this.rows?.read();
  }

  refresh(): void {
    if (!this.joined) this.rows?.refresh();
    this.readAgain();
  }

  recover(): void {
    this.rows?.recover?.();
    if (this.fields.state.failure) this.readAgain();
  }

  startAfresh(place: Address): void {
    this.rows?.startAfresh?.(place);
    this.readAgain();
  }

  showWritten(records: readonly Address[]): void {
    this.rows?.showWritten?.(records);
  }

  dispose(): void {
    this.fields.forget();
    this.rows?.dispose();
  }

  private readAgain(): void {
    this.fields.forget();
    if (this.joined) this.publish();
  }

  private publish(): void {
    const { snapshot } = this.rows?.state ?? {};
    const query = snapshot && this.choices.tab === FIELDS_TAB ? this.parts.findQuery(snapshot) : undefined;
    this.fields.follow(this.options.isHidden ? undefined : query);
    const { snapshot: fields, ...state } = this.fields.state;
    this.joined = snapshot && query && { ...state, snapshot: { ...snapshot, fields } };
    this.parts.listener(this.state);
    // Whoever waits for a match is still told of it.
    const holdsRows = query !== undefined && !this.choices.notifies;
    if (holdsRows === this.holdsRows) return;
    this.holdsRows = holdsRows;
    this.rows?.set({ ...this.options, paused: holdsRows || this.options.paused === true });
  }
}
