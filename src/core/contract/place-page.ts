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
  /** The same in every locale: "CQL". */
  readonly name: string;
  /** Matches the beginning of a text that is meant as a query. It is used without regard to case. */
  readonly start: RegExp;
  readonly example: string;
}

/** What is known of a place from its address alone, so that its heading is drawn before any request. */
export interface PlaceOffer {
  /** Its own name, safe to show. */
  readonly name: Text;
  /** What it is: "Topic". */
  readonly kind?: Text;
  /** A codicon's name. */
  readonly icon: string;
  /** Replaces the unit of the system's search. */
  readonly unit?: SearchUnit;
  /** Present for a collection or table. Its search takes `SearchRequest.statement` and `SearchRequest.table`. */
  readonly language?: QueryLanguage;
  /** True: its search takes `SearchRequest.keyTable`. */
  readonly hasKeyTable?: boolean;
  /** The edit of the page's primary button. */
  readonly primary?: PageEdit;
  /** The edits in the page's menu. */
  readonly edits?: readonly PageEdit[];
  /** Present if `Session.pages` has facts and these tabs for it. */
  readonly page?: PageOffer;
}

export interface PageOffer {
  /** The label of the first tab: "Records". */
  readonly label: Text;
  /** Present if Consumer Lag knows who reads the place, which makes the second tab. The edits' target is a group. */
  readonly consumers?: { readonly edits: readonly PageEdit[] };
  /** True: `PageSource.readHistogram` counts its records over time. */
  readonly hasHistogram?: boolean;
  readonly tabs: readonly TabOffer[];
}

export interface TabOffer {
  /** It is stored with a panel's choices. */
  readonly id: string;
  readonly label: Text;
  /** True: not every place has it. It is read once with the facts, and shown unless it has no content. */
  readonly isOptional?: boolean;
  /** The edits in its toolbar, whose target is the place. */
  readonly edits?: readonly PageEdit[];
  /** The edits of each of its rows. */
  readonly rowEdits?: readonly PageEdit[];
}

/** One of `System.edits` as a button. */
export interface PageEdit {
  readonly id: string;
  /** Absent: the edit's title. */
  readonly label?: Text;
  readonly icon: string;
  /** True: a double click on its row starts it. */
  readonly isDefault?: boolean;
  /** The inputs that the page answers. */
  readonly answers?: Answers;
}

/** The tab that lists the topics or queues below an address. */
export const LIST_TAB = "list";

/** A visible page repeats these calls. So they leave no trace, and their cost does not grow with other places. */
export interface PageSource {
  readSummary?(address: Address, signal: AbortSignal): Promise<PageSummary>;
  /** Reads a tab of a `PageOffer` or a `ServerPage`, or `LIST_TAB`. Undefined if the place lacks an optional tab. */
  readTab(address: Address, tab: string, signal: AbortSignal): Promise<TabContent | undefined>;
  readHistogram?(address: Address, scope: HistogramScope, signal: AbortSignal): Promise<Histogram>;
}

export interface PageSummary {
  /** The number of items first. A fact that the user may not read is left out. */
  readonly facts: readonly PageFact[];
  /** A counter of all items that were ever written, from which the page computes a rate. */
  readonly written?: { readonly total: bigint; readonly isUpperBound: boolean };
  /** By the ID of a tab. */
  readonly tabs: Readonly<Record<string, { readonly count: number; readonly problem?: PageProblem }>>;
}

export interface PageFact {
  /** A short phrase, whose first argument is emphasized. It has "≤" or "≥" if its figure is only a bound. */
  readonly text: Text;
  /** The tooltip. */
  readonly note?: Text;
  /** True if it needs attention, also because a failure has made it unknown or incomplete. */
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
  /** The first one names the row. */
  readonly columns: readonly TabColumn[];
  readonly rows: readonly TabRow[];
  /** Why there are no rows. */
  readonly empty?: Text;
  readonly missing: readonly Missing[];
  /** The number on its tab, which includes rows that the user may not see. */
  readonly count?: number;
  /** The totals of a list, for its heading: "6 topics". */
  readonly facts?: readonly PageFact[];
  /** True: reading it burdens the server, so a server's page reads it again only on request. */
  readonly isCostly?: boolean;
}

export interface TabColumn {
  readonly id: string;
  readonly label: Text;
  readonly help?: Text;
  /** The least width in pixels, if the texts are longer than a number. */
  readonly minWidth?: number;
  /** "prose" is a long explanation, which takes the remaining width. Absent: figures. */
  readonly content?: "text" | "prose";
}

export interface TabRow {
  readonly id: string;
  /** The title of its details. */
  readonly title: Text;
  /** By the ID of a column. */
  readonly cells: Readonly<Record<string, TabCell>>;
  readonly problem?: PageProblem;
  /** True: it is a command that this extension has sent, which a page hides at first. */
  readonly isOwn?: boolean;
  /** The target of its edits, and the inputs that the row answers. */
  readonly address: Address;
  readonly answers?: Answers;
  /** Present if the first tab can be narrowed to it; see `SearchRequest.partitions`. */
  readonly partition?: number;
  /** True: a click on it in a list shows it in the tree, since it has no content to open. */
  readonly hasNoPage?: boolean;
}

export interface TabCell {
  /** It has "≤" or "≥" if the value is only a bound. */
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
  /** Follows the title: its format and version. */
  readonly note: Text;
  readonly content: string;
}
