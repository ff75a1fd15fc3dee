import type { KeptChoices } from "../data/kept-view";
import type { CountChoices } from "../shared/count";
import type { KeptWidths } from "../shared/kept-widths";
import { buildLines, filterRows, type Line } from "./lines";
import type { Choices, Content, Frame, FromPanel, SavedTab, Status, ToPanel } from "./protocol/messages";
import type { SearchChoices } from "./protocol/search";
import { type CellEdit, FIELD, type Fields, type NewRow, type NewValues, type Row } from "./protocol/table";
import { buildQuery, EVERYTHING, staysPaused } from "./search/choices";

export type DetailsMessage = Extract<ToPanel, { type: "details" }>;

/** The state of the panel. Immutable: each message and each choice creates a new one. */
export interface PanelState {
  readonly frame?: Frame;
  readonly choices: Choices;
  readonly store: RowStore;
  /** absent until the first rows have come */
  readonly taken?: Omit<Content, "takenAt"> & { readonly at?: number };
  /** The IDs of the rows whose box is checked. */
  readonly checked?: ReadonlySet<string>;
  /** The groups that the user has folded (true) or unfolded (false), by their IDs. */
  readonly folded?: ReadonlyMap<string, boolean>;
  readonly editing?: Editing;
  readonly adding?: Adding;
  /** milliseconds that the host's clock is ahead of the reader's */
  readonly skew: number;
  readonly status: Status;
  /** of the open row; absent until they have come */
  readonly details?: DetailsMessage;
}

/** The cell that the user is typing in. */
export interface Editing extends CellEdit {
  /** True while the host asks for confirmation, or writes. */
  readonly isSaving?: boolean;
}

/** The new row that the user is typing in. It keeps its inputs, since the frame loses them if the key vanishes. */
export interface Adding extends NewRow {
  readonly values: NewValues;
  readonly isSaving?: boolean;
}

/** What the main parts of a panel are drawn from. */
export interface PanelProps {
  readonly model: PanelModel;
  readonly state: PanelState;
  readonly frame: Frame;
}

export interface LinesProps extends PanelProps {
  /** The rows that the table shows, which are also those that are copied and exported. */
  readonly lines: readonly Line[];
}

/** What the user has typed into the search box of a panel, in place of the searched text. */
export interface Draft {
  readonly panel: string | undefined;
  readonly searched: string;
  readonly typed: string;
}

/** What the user has typed into a cell or a new row, and has not saved yet. */
export type Unsaved = Pick<PanelState, "editing" | "adding"> & Pick<Choices, "panel">;

export interface SavedState extends KeptWidths {
  readonly unsaved?: Unsaved;
  readonly draft?: Draft;
  readonly choices?: Choices;
  readonly tab?: SavedTab;
  readonly grid?: KeptChoices;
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
  readUnsaved?(): Unsaved | undefined;
  keepUnsaved?(unsaved: Unsaved): void;
}

/** milliseconds without typing after which a filter is sent */
const TYPING_PAUSE = 200;

export class PanelModel {
  state: PanelState = { choices: NO_CHOICES, store: NO_ROWS, skew: 0, status: { state: "waiting" } };
  private readonly listeners = new Set<() => void>();
  private wantedColumn: string | undefined;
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
        if (message.frame.filtering === "search") this.restoreSearch();
        break;
      case "frameChanged":
        this.changeFrame(message.frame);
        break;
      case "rows": {
        const { type, whole, rows, gone, order, frame, takenAt: at, sentAt, ...content } = message;
        const store = applyRows(this.state.store, message);
        const skew = sentAt === undefined ? this.state.skew : sentAt - now;
        // A row that comes back, such as a job that has failed again, is not checked any longer.
        const checked = new Set([...(this.state.checked ?? [])].filter((id) => store.byId.has(id)));
        const isFirst = !this.state.taken;
        this.set({ store, taken: { at, ...content }, skew, checked });
        if (frame) this.changeFrame(frame);
        if (isFirst) this.restoreUnsaved();
        if (content.fields && store.rows.length) this.takeColumns(content.fields);
        break;
      }
      case "edited": {
        const { editing, adding } = this.state;
        if (adding?.isSaving) this.add(message.isSaved ? undefined : { ...adding, isSaving: false });
        else this.edit(editing && !message.isSaved ? { ...editing, isSaving: false } : undefined);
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
        if (message.tab !== undefined) this.selectTab(message.tab);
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

  readonly act = (action: string, row: string): void => {
    const { frame: { newRow } = {}, adding } = this.state;
    if (action !== newRow?.action) this.post({ type: "action", action, row });
    else if (!adding) {
      const values = Object.fromEntries(newRow.inputs.map(({ id, options }) => [id, options?.[0]?.value ?? ""]));
      this.add({ ...newRow, values });
    }
  };

  /** Another tab has other rows, so what narrowed or ordered the old ones is dropped. */
  selectTab(tab: string): void {
    if (tab === (this.state.choices.tab ?? this.state.frame?.tabs?.selected)) return;
    const filter = this.state.frame?.tabs?.sharesFilter ? this.state.choices.filter : "";
    this.choose({ tab, open: undefined, filter, sort: undefined, facets: {} });
  }

  /** Shows the first tab. Once it has its columns, one more field gets the first of them. */
  addColumn(name: string): void {
    this.wantedColumn = name;
    this.selectFirstTab();
  }

  private takeColumns({ columns, offered }: Fields): void {
    const { wantedColumn: name } = this;
    if (name === undefined || !offered.length) return;
    this.wantedColumn = undefined;
    this.chooseColumns([...new Set([name, ...columns.map(({ id }) => id.slice(FIELD.length))])]);
  }

  /** @param fields undefined: the host chooses again */
  chooseColumns(fields: readonly string[] | undefined): void {
    const { search } = this.state.choices;
    this.choose({ fields, ...(search && { search: { ...search, fields: [] } }) });
  }

  selectFirstTab(): void {
    const [first] = this.state.frame?.tabs?.all ?? [];
    if (first) this.selectTab(first.id);
  }

  check(rows: readonly string[], isChecked: boolean): void {
    const checked = new Set(this.state.checked);
    for (const row of rows) checked[isChecked ? "add" : "delete"](row);
    this.set({ checked });
  }

  fold(row: string, isFolded: boolean): void {
    this.set({ folded: new Map(this.state.folded).set(row, isFolded) });
  }

  /** Begins, changes or ends the edit of a cell. */
  edit(editing: Editing | undefined): void {
    this.set({ editing });
    this.keepUnsaved();
  }

  /** Sends the typed text. It stays in its cell until the host has saved it. */
  saveEdit(): void {
    const { editing } = this.state;
    if (!editing || this.isSaving) return;
    const { row, column, before, text } = editing;
    this.edit(text === before ? undefined : { ...editing, isSaving: true });
    if (text !== before) this.post({ type: "edit", row, column, before, text });
  }

  /** Begins, changes or discards the new row. */
  add(adding: Adding | undefined): void {
    this.set({ adding });
    this.keepUnsaved();
  }

  /** A hidden tab loses its page, as when the user fetches a value from another tab. */
  private keepUnsaved(): void {
    const { editing, adding, choices } = this.state;
    // What was sent may be written while the page is gone, so it must not come back.
    this.host.keepUnsaved?.(this.isSaving ? {} : { editing, adding, panel: choices.panel });
  }

  private restoreUnsaved(): void {
    const { editing, adding, panel } = this.host.readUnsaved?.() ?? {};
    if (panel === undefined || panel !== this.state.choices.panel) return;
    this.set({ adding, editing: editing && this.state.store.byId.has(editing.row) ? editing : undefined });
  }

  /** Sends the new row. It stays until the host has saved it. */
  saveAdded(): void {
    const { adding } = this.state;
    if (!adding || this.isSaving) return;
    this.add({ ...adding, isSaving: true });
    this.post({ type: "add", values: adding.values });
  }

  /** One text is saved at a time, since the response does not say which. */
  private get isSaving(): boolean {
    return Boolean(this.state.editing?.isSaving || this.state.adding?.isSaving);
  }

  private changeFrame(frame: Frame): void {
    const before = this.state.frame;
    const isOtherTab = frame.tabs?.selected !== before?.tabs?.selected;
    this.set({ frame, ...(isOtherTab && { checked: undefined, editing: undefined }) });
    if (frame.filtering === "search" && before?.filtering !== "search") this.restoreSearch();
  }

  private restoreSearch(): void {
    const { search = EVERYTHING, paused } = this.state.choices;
    this.begin(search, paused && staysPaused(search), true);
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
    // A query brings its own order and columns, which the sort of an earlier header must not override.
    const isOtherQuery = (search.isStatement || choices.search?.isStatement) && search.text !== choices.search?.text;
    if (isOtherQuery && choices.sort) this.choose({ sort: undefined });
    const isStopped = frame?.search?.profiler && choices.search?.live && (choices.paused || status.state === "failed");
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
    if (this.state.frame?.search?.profiler && this.state.choices.paused) this.choose({ paused: false });
    else this.post({ type: "now" });
  }

  /** Starts, changes or ends the count. Only that of a profiler follows new records. */
  count(count: CountChoices | undefined): void {
    this.choose({ open: undefined });
    const { search = EVERYTHING } = this.state.choices;
    this.search({ ...search, live: search.live && this.state.frame?.search?.profiler !== undefined, count });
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

/** The rows that pass the filter and the facets, as far as the webview applies those. */
function listNarrowedRows({ store, frame, choices: { filter, facets } }: PanelState): readonly Row[] {
  if (frame?.filtering === "group") return store.rows;
  return filterRows(store.rows, { filter: frame?.filtering === "find" ? "" : filter, facets });
}

export const hasGrid = (frame: Frame | undefined): boolean => frame?.body === "grid" || frame?.body === "gridFields";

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

/** The lines that the table shows: filtered, sorted, and without the rows of folded groups. */
export function listLines(state: PanelState): readonly Line[] {
  const { store, frame, taken, choices, folded } = state;
  return buildLines(listNarrowedRows(state), {
    sort: taken?.isSorted ? undefined : (choices.sort ?? frame?.sort),
    locale: frame?.locale ?? "en",
    isOpen: (row) => !(folded?.get(row) ?? store.byId.get(row)?.startsFolded),
  });
}
