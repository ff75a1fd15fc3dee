import type { CountChoices } from "../shared/count";
import type { Choices, Frame, FromPanel, SavedTab, Scan, Status, ToPanel } from "./protocol/messages";
import type { Overview } from "./protocol/overview";
import type { SearchChoices, SearchView } from "./protocol/search";
import type { Sentence } from "./protocol/sections";
import type { Facet, Row } from "./protocol/table";
import { buildQuery, EVERYTHING, staysPaused } from "./search/choices";

export type DetailsMessage = Extract<ToPanel, { type: "details" }>;

/** The state of the panel. Immutable: each message and each choice creates a new one. */
export interface PanelState {
  readonly frame?: Frame;
  readonly choices: Choices;
  readonly store: RowStore;
  /** absent until the first rows have come */
  readonly taken?: {
    readonly at?: number;
    readonly summary: string;
    readonly scan?: Scan;
    readonly search?: SearchView;
    readonly overview?: Overview;
    readonly facets: readonly Facet[];
    readonly missing: readonly Sentence[];
  };
  /** milliseconds that the host's clock is ahead of the reader's */
  readonly skew: number;
  readonly status: Status;
  /** of the open row; absent until they have come */
  readonly details?: DetailsMessage;
}

/** What the user has typed into the search box of a panel, in place of the searched text. */
export interface Draft {
  readonly panel: string | undefined;
  readonly searched: string;
  readonly typed: string;
}

export interface SavedState {
  readonly draft?: Draft;
  readonly choices?: Choices;
  readonly tab?: SavedTab;
  /** part of the panel that the details take, beside and below the table */
  readonly beside?: number;
  readonly below?: number;
}

const NO_CHOICES: Choices = { filter: "", facets: {}, intervalMs: 0, paused: false, utc: false };

/** Sends messages to the extension host, and keeps the choices over a reload. */
export interface Host {
  post(message: FromPanel): void;
  keep(choices: Choices): void;
  /** The page's draft, which outlasts a hidden tab too. */
  readDraft?(): Draft | undefined;
  keepDraft?(draft: Draft | undefined): void;
}

/** milliseconds without typing after which a filter is sent */
const TYPING_PAUSE = 200;

export class PanelModel {
  state: PanelState = { choices: NO_CHOICES, store: NO_ROWS, skew: 0, status: { state: "waiting" } };
  private readonly listeners = new Set<() => void>();
  private pendingSend: ReturnType<typeof setTimeout> | undefined;

  constructor(private readonly host: Host) {}

  listen(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  post(message: FromPanel): void {
    // Pending choices are sent first: an action refers to what the user sees.
    this.sendChoices();
    this.host.post(message);
  }

  receive(message: ToPanel, now = Date.now()): void {
    switch (message.type) {
      case "frame":
        this.set({ frame: message.frame, choices: message.choices });
        // Without saved state, a panel that the user never touched could not be restored.
        this.host.keep(message.choices);
        if (message.frame.searches) {
          const { search = EVERYTHING, paused } = message.choices;
          this.begin(search, paused && staysPaused(search), true);
        }
        break;
      case "rows": {
        const { takenAt: at, sentAt, summary, scan, search, overview, facets, missing } = message;
        const { frame = this.state.frame } = message;
        const store = applyRows(this.state.store, message);
        const skew = sentAt === undefined ? this.state.skew : sentAt - now;
        this.set({
          frame,
          store,
          taken: { at, summary, scan, search, ...(overview && { overview }), facets, missing },
          skew,
        });
        break;
      }
      case "details":
        if (message.row === this.state.choices.open) this.set({ details: message });
        break;
      case "closeDetails":
        if (message.row === this.state.choices.open) this.choose({ open: undefined });
        break;
      case "status":
        this.set({ status: message.status });
        break;
      case "show": {
        const { choices } = this.state;
        const { open = choices.open, filter = choices.filter, view } = message;
        this.choose({ open, filter, ...(view ? { view } : {}), facets: { ...choices.facets, ...message.facets } });
        if (message.search) this.begin(message.search, false, false);
        break;
      }
    }
  }

  /** @param later true while the user is typing: not every letter is sent */
  choose(change: Partial<Choices>, later = false): void {
    const choices = { ...this.state.choices, ...change };
    const details = this.state.details?.row === choices.open ? this.state.details : undefined;
    this.set({ choices, details });
    this.host.keep(choices);
    clearTimeout(this.pendingSend);
    this.pendingSend = setTimeout(() => this.sendChoices(), TYPING_PAUSE);
    if (!later) this.sendChoices();
  }

  /** The text of the search box. */
  get typed(): string {
    const { panel, search = EVERYTHING } = this.state.choices;
    const draft = this.host.readDraft?.();
    return draft && draft.panel === panel && draft.searched === search.text ? draft.typed : search.text;
  }

  set typed(typed: string) {
    const { panel, search = EVERYTHING } = this.state.choices;
    this.host.keepDraft?.({ panel, searched: search.text, typed });
  }

  /** Begins a new search, also if nothing has changed: then for what is new. */
  search(search: SearchChoices = this.state.choices.search ?? EVERYTHING): void {
    const { choices, frame, status } = this.state;
    const isStopped = frame?.profiler && choices.search?.live && (choices.paused || status.state === "failed");
    if (isStopped) {
      // Whoever filters or sums up what a stopped profiler has received does not ask to start it again.
      // So Live has to be off before the pause ends.
      this.begin({ ...search, live: false }, choices.paused, false);
      this.choose({ paused: false });
    } else this.begin(search, false, false);
  }

  private begin(search: SearchChoices, paused: boolean, isRestored: boolean): void {
    const draft = this.host.readDraft?.();
    if (draft && draft.searched !== search.text) this.host.keepDraft?.(undefined);
    this.choose({ search, paused });
    this.post({ type: "search", query: buildQuery(search, this.state.choices.utc), isRestored });
  }

  /** Reads again after a failure. A profiler must not run while its panel says that it is paused. */
  retry(): void {
    if (this.state.frame?.profiler && this.state.choices.paused) this.choose({ paused: false });
    else this.post({ type: "now" });
  }

  /** Starts, changes or ends the count. Only that of a profiler follows new records. */
  count(count: CountChoices | undefined): void {
    this.choose({ open: undefined });
    const { search = EVERYTHING } = this.state.choices;
    this.search({ ...search, live: search.live && this.state.frame?.profiler !== undefined, count });
  }

  /** Sends the choices that wait for a pause in typing. */
  sendChoices(): void {
    if (this.pendingSend === undefined) return;
    clearTimeout(this.pendingSend);
    this.pendingSend = undefined;
    this.host.post({ type: "choices", choices: this.state.choices });
  }

  private set(change: Partial<PanelState>): void {
    this.state = { ...this.state, ...change };
    for (const listener of this.listeners) listener();
  }
}

export const inTrouble = (rows: readonly Row[]): number =>
  rows.reduce((sum, { tone }) => (tone === "error" || tone === "warning" ? sum + 1 : sum), 0);

type RowsMessage = Extract<ToPanel, { type: "rows" }>;

/** The rows as the host last sent them. Immutable: each message creates a new one. */
export interface RowStore {
  readonly byId: ReadonlyMap<string, Row>;
  /** in the host's order, worst first */
  readonly rows: readonly Row[];
}

export const NO_ROWS: RowStore = { byId: new Map(), rows: [] };

type RowsChange = Pick<RowsMessage, "whole" | "rows" | "gone" | "order">;

/**
 * Applies a change. New rows that are missing in `order` come last, and unknown ids in `order` are
 * ignored. Rows that `order` omits follow those that it names, so that none is lost or shown twice.
 */
export function applyRows(store: RowStore, { whole, rows, gone, order }: RowsChange): RowStore {
  const byId = new Map<string, Row>(whole ? [] : store.byId);
  for (const id of gone) byId.delete(id);
  for (const row of rows) byId.set(row.id, row);
  const ordered = new Map<string, Row>();
  for (const id of [...(order ?? []), ...(whole ? [] : store.rows.map((row) => row.id)), ...byId.keys()]) {
    const row = byId.get(id);
    if (row) ordered.set(id, row);
  }
  return { byId, rows: [...ordered.values()] };
}
