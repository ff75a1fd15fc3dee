import type { Address } from "../../../core/address";
import type { Gap } from "../../../core/contract/coverage";
import type { LocaleContext, Text } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import type { PanelId } from "../../../features/features";
import type { SubscribeOptions, Subscription } from "../../../features/subscription";
import type { ExportedRows } from "../../../observer/exports/exported-rows";
import type { RowMark } from "../../../observer/exports/row-marks";
import type { SortKey } from "../../../webview/panel/lines";
import type { Choices, Content, Frame } from "../../../webview/panel/protocol/messages";
import type { Query } from "../../../webview/panel/protocol/search";
import type { Section } from "../../../webview/panel/protocol/sections";
import type { CellEdit, NewValues, Row, Sort } from "../../../webview/panel/protocol/table";
import type { FieldColumns } from "./field-columns";

/**
 * What distinguishes one panel from another: Consumer Lag, Lock Status. A kind only turns snapshots into text and
 * numbers. Everything else is shared: messages to the webview, hiding, reloading, copy and export.
 */
export interface PanelKind<S> extends PageKind<S>, TabKind<S> {}

/** What all tabs of a page have in common. */
export interface PageKind<S> {
  /** The kind's ID, such as `lag`. It is part of the webview's type (`clusterObserver.lag`) and of stored keys. */
  readonly id: PanelId | "changes" | "restore";
  /** The beginning of the tab's title and of an exported file's name. */
  readonly title: Text;
  /** Returns a more specific title for what one panel shows, or undefined to use `title`. */
  titleAt?(address: Address, choices: InitialChoices): Text | undefined;
  /** What the title names, if the panel's address is not that of one place. */
  subjectAt?(address: Address): string;
  /** The address that the title names, if a snapshot covers less than the panel's address. */
  scopeOf?(snapshot: S, address: Address): Address | undefined;
  /**
   * What has a panel of its own. By default, each connection does. The address of a profile's panel has no connection.
   * The only panel of a window names no subject, and opens beside the active text editor.
   */
  readonly onePer?: "address" | "profile" | "window";
  /** The IDs of the profiles that a panel shows, if its address does not name them. */
  listProfiles?(address: Address): readonly string[];
  /** Whether a live search at this address burdens the server, so that showing or restoring its tab must not start it. */
  needsRequest?(address: Address): boolean;
  /** Whether a new or restored tab reads once, and polls only after the user has resumed it. */
  startsPaused?(address: Address): boolean;
  /** The message in the details if the open row is no longer in the snapshot. Without one, the details close. */
  readonly gone?: Text;
  subscribe(connection: Address, options: SubscribeOptions<S>): PanelSubscription<S>;
  /** Adds a listener for changes of information outside the snapshot, and returns a function that removes it. */
  onDidChange?(listener: () => void): () => void;
}

/** What each tab of a page has for itself. See `tabs/select-tab.ts`. */
export interface TabKind<S> {
  /**
   * Builds the heading, tabs, columns, actions and the message for an empty table. It is also called before there is a
   * snapshot.
   */
  frame(reader: LocaleContext, connection: Address, snapshot?: S, choices?: Choices): FrameParts;
  /** Builds all rows. Long tables are written in slices, so that the event loop is not blocked. */
  table(snapshot: S, view: RowView): Promise<Table>;
  /** Builds a row with its expensive parts, such as charts and tooltips, which only visible and open rows have. */
  visibleRow?(snapshot: S, row: string, view: RowView): Row | undefined;
  /** Builds the details of a row, or returns undefined if the row does not exist. */
  details(snapshot: S, row: string, view: RowView): Details | undefined;
  /**
   * Reads the whole value of a cell whose text is cut or formatted. Returns undefined if the cell itself has the value.
   */
  readCell?(snapshot: S, row: string, column: string): Promise<CellValue | undefined>;
  /** What an icon says about a row, if an export must say it too. */
  markRow?(snapshot: S, row: string): RowMark | undefined;
  /**
   * Lists all matching rows for an export. Returns undefined if the table has them all, or if they cannot be read
   * again.
   */
  listMatches?(snapshot: S, view: RowView): Matches | undefined;
  /** Returns what Copy and Export write for these rows, in this order. */
  exported(snapshot: S, rows: readonly string[], choices?: Choices): ExportedRows | Promise<ExportedRows>;
  /**
   * Runs an action of a row. The caller reports its failure.
   * @param snapshot The snapshot that the panel shows, since the user's decision is based on it.
   */
  act(action: string, row: string, connection: Address, snapshot: S | undefined, reader: LocaleContext): Promise<void>;
  /** The actions that edit data. The page takes the focus back after their dialogs, so that Ctrl+Z reaches it. */
  readonly editActions?: readonly string[];
  /** Plans, confirms and saves what was typed into a cell. Resolves with true if it was saved. */
  edit?(edit: CellEdit, connection: Address, snapshot: S): Promise<boolean>;
  /** Works like `edit`, for the values that were typed into `Frame.newRow`. */
  add?(values: NewValues, connection: Address, snapshot: S): Promise<boolean>;
  /** Runs one of `allActions` or `selection` on these rows. */
  actOnAll?(action: string, rows: readonly string[], snapshot: S, shown?: ShownRows): Promise<void>;
  /**
   * Wraps an edit of the items of these rows, for a page that would not notice it by itself.
   * @param run Runs the edit, and resolves with true if data was changed.
   */
  wrapItemEdit?(run: () => Promise<boolean>, rows: readonly string[], snapshot: S, connection: Address): Promise<void>;
}

export interface ShownRows {
  /** The row whose details are shown. */
  readonly open?: string;
  readonly checked?: readonly string[];
}

/** A panel that searches gets its rows from a subscription that takes queries. */
export interface PanelSubscription<S> extends Subscription<S> {
  /** True while the panel keeps a subscription open at the server. */
  readonly isSubscribed?: boolean;
  /** Runs a query. With `isRestored`, an existing search continues if it has the same query. */
  search?(query: Query, isRestored: boolean): void;
  /** Gets the user's choices at the beginning and after each change, if they decide what is read. */
  choose?(choices: Choices): void;
  /**
   * Continues the search in a place where it had found enough, or had left something out.
   * @param isAlways True to also allow the traces of the place's connection permanently.
   */
  more?(place: string, isAlways?: boolean): void;
  /** Stops reading fields, or reads the rest of them. */
  readFields?(reads: boolean): void;
  /** Drops what was read at or below a place that was created again, and reads it anew. */
  startAfresh?(place: Address): void;
  /** Reads the rows again if an edit has written one of these records into their place. */
  showWritten?(records: readonly Address[]): void;
}

export interface FrameParts extends Omit<Frame, "title" | "intervals" | "words" | "locale"> {
  readonly noRows: string;
  /** The label of the filter box, if it is not "Filter". */
  readonly filterLabel?: string;
}

export interface RowView {
  readonly reader: LocaleContext;
  /** The panel's address: a connection, or the place that it searches. */
  readonly connection: Address;
  readonly choices: Choices;
  /** The panel's memory of its field columns. Without it, they are chosen anew for each table. */
  readonly fieldColumns?: FieldColumns;
}

/** The content of the message "rows", with all rows. */
export type Table = Content & { readonly rows: readonly PageRow[] };

export interface PageRow extends Row {
  /** What the row shows, if the tree has a row for it too. The frame then adds the actions of that row. */
  readonly item?: PageItem;
}

export interface PageItem {
  readonly address: Address;
  /** See `System.traitsAt`. */
  readonly type?: string;
  /** The tree's actions that would only open this page, or that the page has under another ID. */
  readonly omits?: readonly string[];
}

export const NO_ROWS = { rows: [], facets: [], summary: "", missing: [] } as const satisfies Table;

export interface CellValue {
  readonly value: Decoded;
  /** The value's path in a condition, such as `value.total`. It is absent if no condition can name the value. */
  readonly field?: string;
  /** The condition of “Filter by This Value”, where equality would not do. */
  readonly condition?: string;
  /** True if only a part of the value was read. */
  readonly isPart?: boolean;
}

/** The rows of an export. They are read one by one, so there may be any number of them. */
export interface Matches {
  /** The direction for each of the rows' `sortKeys`. Without any, the rows keep the order in which they are read. */
  readonly order?: readonly Pick<Sort, "descending">[];
  /** Yields the rows, and appends what could not be read to `gaps`. */
  read(gaps: Gap[], signal: AbortSignal): AsyncIterable<MatchedRow> | Iterable<MatchedRow>;
}

export interface MatchedRow {
  readonly sortKeys?: readonly SortKey[];
  readonly mark?: RowMark;
  readCell(column: string): Promise<CellValue | undefined> | CellValue | undefined;
}

export interface Details {
  readonly title: string;
  readonly sections: readonly Section[];
  readonly actions: readonly string[];
}

/** What a panel shows first: an open group, or only the groups of a topic. */
export type InitialChoices = Partial<Pick<Choices, "open" | "facets" | "filter" | "search" | "view" | "tab">>;
