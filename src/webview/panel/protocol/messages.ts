import type { ToData } from "../../data/protocol";
import type { FieldsView } from "../../shared/fields";
import type { Action, Heading, Tabs } from "../../shared/heading";
import type { Words } from "../words";
import type { Overview } from "./overview";
import type { Query, SearchChoices, SearchControls, SearchView } from "./search";
import type { Section, Sentence } from "./sections";
import type {
  CellAction,
  CellEdit,
  Column,
  Facet,
  Fields,
  ItemAction,
  NewRow,
  NewValues,
  Row,
  SelectionAction,
  Sort,
} from "./table";

/**
 * The messages between the extension host and the webview of a panel; both sides compile this folder.
 *
 * A panel is data: columns, rows of cells, and the details of the open row. The webview draws cells and knows nothing
 * about lag or locks; the host sends every word in the user's language. Everything is JSON: 64-bit numbers are decimal
 * strings, formatted for the user if they are shown.
 */

/** The progress of the scan that finds the rows. */
export interface Scan {
  /** The progress as a sentence, such as "Scanned 12,000 of about 1,000,000 keys." */
  readonly text: string;
  /** Describes the last complete scan. `at` is its time in milliseconds since 1970, and its age replaces `{0}`. */
  readonly complete?: { readonly at: number; readonly text: string };
}

/** What a panel has read, apart from its rows. */
export type Content = ContentFacts & Body;

/** Sections, such as a schema, or an overview replace the toolbar and the table. A page never has both. */
type Body =
  | { readonly sections?: readonly Section[]; readonly overview?: undefined }
  | { readonly sections?: undefined; readonly overview?: Overview };

interface ContentFacts {
  readonly facets: readonly Facet[];
  /** When the content was read, in milliseconds since 1970. It is absent if nothing has been read. */
  readonly takenAt?: number;
  /** One sentence about all rows, which screen readers announce: "214 groups, 6 in trouble". */
  readonly summary: string;
  readonly fields?: Fields;
  /** The menus that `Row.menu` refers to. */
  readonly menus?: Readonly<Record<string, readonly ItemAction[]>>;
  /** Which rows the table has, at the end of the toolbar: "Newest 200", with the link "Load More". */
  readonly extent?: Sentence;
  /** True if there are more rows than the table has. The webview then says which rows its sort or filter covers. */
  readonly isPartial?: boolean;
  /** True if the server has sorted the rows as `Choices.sort` asks, so the webview keeps their order. */
  readonly isSorted?: boolean;
  /** True if the rows of the selected tab are still being read. */
  readonly isLoading?: boolean;
  /** The row that the page opens by itself, such as the worst one. */
  readonly suggested?: string;
  /** A remark on what the rows cover, above the table. Unlike `missing`, it is no warning. */
  readonly note?: string;
  readonly scan?: Scan;
  readonly search?: SearchView;
  /** The content of the Fields tab. */
  readonly fieldsView?: FieldsView;
  readonly missing: readonly Sentence[];
}

/**
 * How the host narrows the rows of a table.
 * - `search`: it runs the search that the user describes.
 * - `find`: it asks the server for the rows that match the text of the filter.
 * - `select`: it has too many rows to send all, so it filters and sorts them.
 * - `group`: it also groups them, so the webview shows all that it gets.
 */
export type Filtering = "search" | "find" | "select" | "group";

/** The ID of the tab whose `Frame.body` is "grid". */
export const GRID_TAB = "rows";

/** What surrounds the rows of a panel. It is sent again when it has changed. */
export interface Frame {
  readonly title: string;
  readonly heading: Heading;
  readonly tabs?: Tabs;
  readonly columns: readonly Column[];
  /** The initial order. By default, the rows keep the order in which the host sends them, such as worst first. */
  readonly sort?: Sort;
  readonly actions: readonly Action[];
  /** The actions that apply to all rows of the table together. */
  readonly allActions?: readonly Action[];
  /** Further choices of “Export…”, which run like `allActions`. */
  readonly exports?: readonly Action[];
  /** The buttons that send "actionOnAll" with the checked rows. Rows have check boxes only if this is present. */
  readonly selection?: readonly SelectionAction[];
  /** Buttons at the end of the toolbar while no row is checked. They send "action" with an empty row id. */
  readonly toolbar?: readonly Action[];
  readonly newRow?: NewRow;
  /** What the last edit of a cell did, and the action that Ctrl+Z runs. It is sent with an empty row ID. */
  readonly lastEdit?: { readonly text: string; readonly undo?: Action };
  readonly intervals: readonly { readonly ms: number; readonly label: string }[];
  /** The translations of the webview's own words, by the keys of `WORDS`. */
  readonly words: Words;
  /** The user's locale as a BCP 47 tag. */
  readonly locale: string;
  /**
   * What replaces the table and the details.
   * - `fields`: the content's `fieldsView`.
   * - `grid`, `gridFields`: the rows or the fields of the table editor, with its toolbar.
   */
  readonly body?: "fields" | "grid" | "gridFields";
  /** How the host narrows the rows. If it is absent, the webview has all rows and filters them itself. */
  readonly filtering?: Filtering;
  readonly search?: SearchControls;
  /** A button in the filter box that says how its text was understood. It sends "action" with an empty row ID. */
  readonly filterMode?: Action;
  /** The ways to see the same data, such as single keys or keys by their pattern. The first is the default. */
  readonly views?: readonly { readonly id: string; readonly label: string }[];
  /** The lengths of the past that the page can show, and the one that it shows. */
  readonly periods?: { readonly offered: Frame["intervals"]; readonly selected: number };
  /**
   * How the table and the details share the page.
   * - `fewRows`: the table has a few long rows, so the details are always below it and take the remaining height.
   * - `longDetails`: the details matter as much as the table, so they get half of the page, and more beside a few rows.
   */
  readonly layout?: "fewRows" | "longDetails";
  /**
   * How the rows are updated. By default, the page polls at the chosen interval.
   * - `onRequest`: it reads everything once, and again after a Refresh.
   * - `pushed`: polling does not change this tab, so it has no controls for that.
   */
  readonly updates?: "onRequest" | "pushed";
  /** The word in the header and its tooltip, while a recording runs. */
  readonly recording?: { readonly label: string; readonly title: string };
  /** A button below the message of an empty table. It sends "action" with an empty row ID. */
  readonly emptyAction?: Action;
}

/** The user's choices. The webview keeps them in its state, so that they survive a reload of the window. */
export interface Choices {
  readonly filter: string;
  /** The selected values by the ID of their facet. A facet without a selection lets all rows pass. */
  readonly facets: Readonly<Record<string, readonly string[]>>;
  readonly sort?: Sort;
  /** The ID of the row whose details are open. */
  readonly open?: string;
  readonly intervalMs: number;
  readonly paused: boolean;
  readonly utc: boolean;
  /** Identifies the panel's connection after a reload. The webview returns it unchanged. */
  readonly panel?: string;
  /** The search's choices, in a panel that searches. */
  readonly search?: SearchChoices;
  /** True if a live search continues while its panel is hidden, and reports its first new match. */
  readonly notifies?: boolean;
  /** The ID of one of `Frame.tabs`. If it is absent or unknown, the host chooses. */
  readonly tab?: string;
  /** The fields that have a column. The default is the fields that the values share. */
  readonly fields?: readonly string[];
  /** The ID of one of `Frame.views`. */
  readonly view?: string;
  /** The length of one of `Frame.periods`. If it is absent or unknown, the host chooses. */
  readonly periodMs?: number;
}

/** A message from the host to the webview. */
export type ToPanel =
  /** The webview saves these choices at once, so that the panel can be restored even if the user never touches it. */
  | { readonly type: "frame"; readonly frame: Frame; readonly choices: Choices }
  /** Sends all rows if `whole` is true, and otherwise only those that have changed. */
  | ({
      readonly type: "rows";
      readonly whole: boolean;
      readonly rows: readonly Row[];
      readonly gone: readonly string[];
      /** The IDs of all rows in the host's order. The list is absent if the order has not changed. */
      readonly order?: readonly string[];
      /** The frame, if it has changed. Columns and actions may depend on what was read. */
      readonly frame?: Frame;
      /** The host's time when it sent this message. It corrects countdowns if the two clocks differ. */
      readonly sentAt?: number;
    } & Content)
  /** Replaces the frame while there are no rows yet. */
  | { readonly type: "frameChanged"; readonly frame: Frame }
  /** The response to "edit" and "add". A text that was not saved stays in its cell's input. */
  | { readonly type: "edited"; readonly isSaved: boolean }
  | {
      readonly type: "details";
      readonly row: string;
      readonly title: string;
      readonly sections: readonly Section[];
      readonly actions: readonly string[];
    }
  | { readonly type: "status"; readonly status: Status }
  /** The open row no longer exists. */
  | { readonly type: "closeDetails"; readonly row: string }
  /** Opens a row or filters the table, after the panel was opened from the tree. */
  | {
      readonly type: "show";
      readonly search?: SearchChoices;
      readonly open?: string;
      readonly filter?: string;
      readonly view?: string;
      readonly tab?: string;
      /** Replaces the selected values, by the ID of their facet. */
      readonly facets?: Choices["facets"];
    };

/** What the page saves about its tab, beside the choices. */
export interface SavedTab {
  /** The kind of panel that the choices belong to. */
  readonly kind: string;
  readonly isPreview: boolean;
}

/** A message from the host to the page, which outlasts the panels that its tab shows. */
export type ToPage =
  | ToPanel
  | { readonly type: "grid"; readonly message: ToData }
  /** The page forgets all that it shows, and adds `visit` to its further messages. */
  | { readonly type: "clear"; readonly visit: number }
  | { readonly type: "tab"; readonly tab: SavedTab };

export interface Status {
  readonly state: "waiting" | "live" | "paused" | "backingOff" | "failed" | "notRunning" | "searching" | "done";
  /** True if the server is "notRunning" because its container is paused. */
  readonly isServerPaused?: boolean;
  /** The time of the next refresh, in milliseconds since 1970. */
  readonly nextAt?: number;
  /** The failure of the last refresh, which is shown above the old data. */
  readonly problem?: {
    readonly what: string;
    readonly why?: string;
    readonly fix?: string;
    readonly link?: Sentence["link"];
  };
}

/** A message from the webview to the host. */
export type FromPanel =
  | { readonly type: "ready"; readonly timeZone: string; readonly choices?: Choices }
  | { readonly type: "choices"; readonly choices: Choices }
  /** Names the visible rows, so that the host can read more about them. */
  | { readonly type: "inSight"; readonly rows: readonly string[] }
  | { readonly type: "now" }
  /** The user has begun to type in a preview tab. */
  | { readonly type: "typing" }
  /**
   * Begins a new search, which keeps the earlier hits that still match. With `isRestored`, the webview was only hidden
   * or reloaded, so its previous search continues.
   */
  | { readonly type: "search"; readonly query: Query; readonly isRestored: boolean }
  /** Continues the search of a place that has found enough or has paused. */
  | { readonly type: "more"; readonly place: string; readonly isAlways?: boolean }
  /** Shows the rows of the first tab that also meet a condition. */
  | { readonly type: "narrow"; readonly condition: string }
  /** Stops reading fields, or reads the rest. */
  | { readonly type: "readFields"; readonly reads: boolean }
  | { readonly type: "action"; readonly action: string; readonly row: string }
  | ({ readonly type: "edit" } & CellEdit)
  | { readonly type: "add"; readonly values: NewValues }
  | { readonly type: "cell"; readonly action: CellAction; readonly row: string; readonly column: string }
  /** Runs one of `Frame.allActions` or `Frame.selection`. The former gets all listed rows, and which are checked. */
  | {
      readonly type: "actionOnAll";
      readonly action: string;
      readonly rows: readonly string[];
      readonly checked?: readonly string[];
    }
  /** Runs one of `Content.menus` on the items of these rows. */
  | { readonly type: "itemAction"; readonly action: string; readonly rows: readonly string[] }
  /** Copies or exports the rows with these IDs, in the table's order. With `isWhole`, they are all that it lists. */
  | { readonly type: "copy" | "export"; readonly rows: readonly string[]; readonly isWhole?: boolean };
