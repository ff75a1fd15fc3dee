// The page of a searched place, such as a topic. Its first tab is the search; the system adds facts, tabs and edits.
// The tabs of a server, and lists such as that of all topics, are read in the same way.
import type { Address } from "../address";
import type { Text } from "../text";
import type { Answers } from "./edit";
import type { Histogram, HistogramScope } from "./histogram";
import type { Missing } from "./lag";

/** What the users of a system call the things that its search finds. */
export type SearchUnit = "records" | "keys" | "files" | "messages" | "commands" | "documents" | "rows" | "znodes";

/** The query language of a database. */
export interface QueryLanguage {
  /** The name of the language, such as "CQL". It is never translated. */
  readonly name: string;
  /** Matches the beginning of a text that is meant as a query. It is used without regard to case. */
  readonly start: RegExp;
  readonly example: string;
}

/** What is known of a place from its address alone, so that its heading is drawn before any request. */
export interface PlaceOffer {
  /** The name of the place, in a form that is safe to show. */
  readonly name: Text;
  /** A word for the kind of place, such as "Topic". */
  readonly kind?: Text;
  /** A codicon's name. */
  readonly icon: string;
  /** Replaces the unit of the system's search. */
  readonly unit?: SearchUnit;
  /** The query language of a collection or table, whose search takes `statement` and `table` in its request. */
  readonly language?: QueryLanguage;
  /** True if the search of this place takes `SearchRequest.keyTable`. */
  readonly hasKeyTable?: boolean;
  /** The edit of the page's primary button. */
  readonly primary?: PageEdit;
  /** The edits in the page's menu. */
  readonly edits?: readonly PageEdit[];
  /** The tabs of the page. It is present if `Session.pages` can read them and the facts of this place. */
  readonly page?: PageOffer;
}

export interface PageOffer {
  /** The label of the first tab: "Records". */
  readonly label: Text;
  /** The second tab, which lists the place's readers from Consumer Lag. The target of its edits is a group. */
  readonly consumers?: { readonly edits: readonly PageEdit[] };
  /** True if `PageSource.readHistogram` can count the place's records over time. */
  readonly hasHistogram?: boolean;
  readonly tabs: readonly TabOffer[];
}

export interface TabOffer {
  /** The tab's ID, which is stored with a panel's choices. */
  readonly id: string;
  readonly label: Text;
  /** True if not every place has this tab. It is then read once with the facts, and shown only if it has content. */
  readonly isOptional?: boolean;
  /** The edits in its toolbar, whose target is the place. */
  readonly edits?: readonly PageEdit[];
  /** The edits of each of its rows. */
  readonly rowEdits?: readonly PageEdit[];
}

/** One of `System.edits` as a button. */
export interface PageEdit {
  readonly id: string;
  /** The label of the button. The default is the edit's title. */
  readonly label?: Text;
  readonly icon: string;
  /** True if a double click on a row starts this edit. */
  readonly isDefault?: boolean;
  /** The answers that the page supplies, so that the user is not asked for them. */
  readonly answers?: Answers;
}

/** The tab that lists the topics or queues below an address. */
export const LIST_TAB = "list";

/**
 * Reads the facts and tabs of pages. A visible page repeats these calls, so they leave no trace, and their cost does
 * not grow with the number of other places.
 */
export interface PageSource {
  readSummary?(address: Address, signal: AbortSignal): Promise<PageSummary>;
  /** Reads a tab of a `PageOffer` or a `ServerPage`, or `LIST_TAB`. Undefined if the place lacks an optional tab. */
  readTab(address: Address, tab: string, signal: AbortSignal): Promise<TabContent | undefined>;
  readHistogram?(address: Address, scope: HistogramScope, signal: AbortSignal): Promise<Histogram>;
}

export interface PageSummary {
  /** The facts for the heading, with the number of items first. A fact that the user may not read is left out. */
  readonly facts: readonly PageFact[];
  /** The number of offsets in a topic. A search that has read as many has the exact number of records. */
  readonly offsets?: bigint;
  /** The number of offsets that were ever used, from which the page computes the upper bound of a rate. */
  readonly written?: bigint;
  /** The count and the problem that each tab shows, by its ID. */
  readonly tabs: Readonly<Record<string, { readonly count: number; readonly problem?: PageProblem }>>;
}

export interface PageFact {
  /** A short phrase, whose first argument is emphasized. It has "≤" or "≥" if its figure is only a bound. */
  readonly text: Text;
  /** The tooltip. */
  readonly note?: Text;
  /** True if the fact needs attention, which includes that a failure has made it unknown or incomplete. */
  readonly isTrouble?: boolean;
}

export interface PageProblem {
  readonly text: Text;
  readonly severity: "warning" | "error";
}

export type TabContent = TabTable | { readonly documents: readonly TabDocument[] };

export const getTable = (content: TabContent | undefined): TabTable =>
  content && "rows" in content ? content : { columns: [], rows: [], missing: [] };

export interface TabTable {
  /** The columns, of which the first names the row. */
  readonly columns: readonly TabColumn[];
  readonly rows: readonly TabRow[];
  /** Why there are no rows. */
  readonly empty?: Text;
  readonly missing: readonly Missing[];
  /** The number on its tab, which includes rows that the user may not see. */
  readonly count?: number;
  /** The totals of a list, for its heading: "6 topics". */
  readonly facts?: readonly PageFact[];
  /** True if reading the table burdens the server, so a server's page reads it again only on request. */
  readonly isCostly?: boolean;
}

export interface TabColumn {
  readonly id: string;
  readonly label: Text;
  readonly help?: Text;
  /** The least width in pixels, if the texts are longer than a number. */
  readonly minWidth?: number;
  /** What the cells hold, by default figures. "prose" is a long explanation, which takes the remaining width. */
  readonly content?: "text" | "prose";
}

export interface TabRow {
  readonly id: string;
  /** The title of the row's details. */
  readonly title: Text;
  /** The cells by the ID of their column. */
  readonly cells: Readonly<Record<string, TabCell>>;
  readonly problem?: PageProblem;
  /** True if the row is a command that this extension has sent. A page hides such rows at first. */
  readonly isOwn?: boolean;
  /** The target of the row's edits. `answers` has the inputs that the row supplies to them. */
  readonly address: Address;
  readonly answers?: Answers;
  /** The row's partition, if the first tab can be narrowed to it. See `SearchRequest.partitions`. */
  readonly partition?: number;
  /** True if the row has no content to open, so a click in a list reveals it in the tree. */
  readonly hasNoPage?: boolean;
}

export interface TabCell {
  /** The text of the cell. It includes "≤" or "≥" if the value is only a bound. */
  readonly text: Text;
  /** What a figure is sorted by and exported as. Absent if it is unknown. */
  readonly value?: bigint | number | "unlimited";
  /** The tooltip. */
  readonly note?: Text;
  readonly isMuted?: boolean;
}

/** A text of many lines, such as a schema. */
export interface TabDocument {
  readonly address: Address;
  readonly title: Text;
  /** The document's format and version, which are shown after the title. */
  readonly note: Text;
  readonly content: string;
}
