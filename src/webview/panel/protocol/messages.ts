import type { ToData } from "../../data/protocol";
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
  /** "Scanned 40,000 of about 1,000,000 keys." */
  readonly text: string;
  /** the text about the last complete scan: `{0}` is replaced by the time since `at`, in milliseconds since 1970 */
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
  /** Absent: nothing has been read. */
  readonly takenAt?: number;
  /** One sentence about all rows, which screen readers announce: "214 groups, 6 in trouble". */
  readonly summary: string;
  readonly fields?: Fields;
  /** The menus that `Row.menu` refers to. */
  readonly menus?: Readonly<Record<string, readonly ItemAction[]>>;
  /** Which rows the table has, at the end of the toolbar: "Newest 200", with the link "Load More". */
  readonly extent?: Sentence;
  /** True: there are more rows than the table has, so a sort or filter by the webview says what it covers. */
  readonly isPartial?: boolean;
  /** True: the server has sorted the rows as `Choices.sort` asks, so the webview keeps their order. */
  readonly isSorted?: boolean;
  /** True: the rows of the selected tab are still being read. */
  readonly isLoading?: boolean;
  /** The row that the page opens by itself, such as the worst one. */
  readonly suggested?: string;
  readonly scan?: Scan;
  readonly search?: SearchView;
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

/** What surrounds the rows of a panel. It is sent again when it has changed. */
export interface Frame {
  readonly title: string;
  readonly heading: Heading;
  readonly tabs?: Tabs;
  readonly columns: readonly Column[];
  /** the initial order; absent: as the host sends the rows, worst first */
  readonly sort?: Sort;
  readonly actions: readonly Action[];
  /** what can be done with all rows of the table together */
  readonly allActions?: readonly Action[];
  /** Further choices of “Export…”, which run like `allActions`. */
  readonly exports?: readonly Action[];
  /** Present if rows have check boxes: the buttons that send "actionOnAll" with the checked rows. */
  readonly selection?: readonly SelectionAction[];
  /** Buttons at the end of the toolbar while no row is checked. They send "action" with an empty row id. */
  readonly toolbar?: readonly Action[];
  readonly newRow?: NewRow;
  /** What the last edit of a cell did, and the action that Ctrl+Z runs. It is sent with an empty row ID. */
  readonly lastEdit?: { readonly text: string; readonly undo?: Action };
  readonly intervals: readonly { readonly ms: number; readonly label: string }[];
  /** the webview's own words, by the keys of `WORDS` */
  readonly words: Words;
  /** BCP 47 */
  readonly locale: string;
  /** True: the grid of the table editor replaces the toolbar, the table and the details. */
  readonly hasGrid?: boolean;
  /** Absent: the webview has all rows, and filters them. */
  readonly filtering?: Filtering;
  readonly search?: SearchControls;
  /** Says in the box how its text was understood, and sends "action" with an empty row id to change that. */
  readonly filterMode?: Action;
  /** ways to see the same data, the first by default: single keys, or keys by their pattern */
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
  /** Present while a recording runs: the word in the header, and its tooltip. */
  readonly recording?: { readonly label: string; readonly title: string };
  /** A button below the message of an empty table. It sends "action" with an empty row ID. */
  readonly emptyAction?: Action;
}

/** The user's choices. The webview keeps them in its state, so that they survive a reload of the window. */
export interface Choices {
  readonly filter: string;
  /** by facet id: the selected values; none selected: all rows */
  readonly facets: Readonly<Record<string, readonly string[]>>;
  readonly sort?: Sort;
  /** id of the open row */
  readonly open?: string;
  readonly intervalMs: number;
  readonly paused: boolean;
  readonly utc: boolean;
  /** identifies the connection of the panel after a reload; the webview returns it unchanged */
  readonly panel?: string;
  /** of a panel that searches */
  readonly search?: SearchChoices;
  /** true: a live search continues while its panel is hidden, and reports its first new match */
  readonly notifies?: boolean;
  /** The ID of one of `Frame.tabs`. Absent or unknown: the host chooses. */
  readonly tab?: string;
  /** The fields that have a column. Absent: those that the values share. */
  readonly fields?: readonly string[];
  /** the id of one of `Frame.views` */
  readonly view?: string;
  /** One of `Frame.periods`. Absent or unknown: the host chooses. */
  readonly periodMs?: number;
}

/** From the host to the webview. */
export type ToPanel =
  /** the webview saves the choices at once, so that the panel can be restored even if the user never touched it */
  | { readonly type: "frame"; readonly frame: Frame; readonly choices: Choices }
  /** `whole`: these are all rows; otherwise only those that changed, and `order` if the order did */
  | ({
      readonly type: "rows";
      readonly whole: boolean;
      readonly rows: readonly Row[];
      readonly gone: readonly string[];
      /** all ids in the host's order; absent: the order has not changed */
      readonly order?: readonly string[];
      /** present if it has changed, since columns and actions may depend on what was read */
      readonly frame?: Frame;
      /** the host's clock when it sent this, which corrects countdowns if the clocks differ */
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
  /** opens a row, or filters the table, after the panel was opened from the tree */
  | {
      readonly type: "show";
      readonly search?: SearchChoices;
      readonly open?: string;
      readonly filter?: string;
      readonly view?: string;
      readonly tab?: string;
      /** by facet id: replaces the selected values */
      readonly facets?: Choices["facets"];
    };

/** What the page saves about its tab, beside the choices. */
export interface SavedTab {
  /** the kind of panel that the choices belong to */
  readonly kind: string;
  readonly isPreview: boolean;
}

/** From the host to the page, which outlasts the panels that its tab shows. */
export type ToPage =
  | ToPanel
  | { readonly type: "grid"; readonly message: ToData }
  /** The page forgets all that it shows, and adds `visit` to its further messages. */
  | { readonly type: "clear"; readonly visit: number }
  | { readonly type: "tab"; readonly tab: SavedTab };

export interface Status {
  readonly state: "waiting" | "live" | "paused" | "backingOff" | "failed" | "searching" | "done";
  /** time of the next refresh, in milliseconds since 1970 */
  readonly nextAt?: number;
  /** the failure of the last refresh, shown above the old data */
  readonly problem?: {
    readonly what: string;
    readonly why?: string;
    readonly fix?: string;
    readonly link?: Sentence["link"];
  };
}

/** From the webview to the host. */
export type FromPanel =
  | { readonly type: "ready"; readonly timeZone: string; readonly choices?: Choices }
  | { readonly type: "choices"; readonly choices: Choices }
  /** the visible rows, for which the host reads more */
  | { readonly type: "inSight"; readonly rows: readonly string[] }
  | { readonly type: "now" }
  /** the user has begun to type in a preview */
  | { readonly type: "typing" }
  /**
   * Begins a new search; what was found and still matches stays. `isRestored`: the webview was hidden or reloaded, so that the
   * search that it had goes on.
   */
  | { readonly type: "search"; readonly query: Query; readonly isRestored: boolean }
  /** the search of a place has found enough or was paused, and goes on */
  | { readonly type: "more"; readonly place: string; readonly isAlways?: boolean }
  | { readonly type: "action"; readonly action: string; readonly row: string }
  | ({ readonly type: "edit" } & CellEdit)
  | { readonly type: "add"; readonly values: NewValues }
  | { readonly type: "cell"; readonly action: CellAction; readonly row: string; readonly column: string }
  /** one of `Frame.allActions` or `Frame.selection` */
  | { readonly type: "actionOnAll"; readonly action: string; readonly rows: readonly string[] }
  /** Runs one of `Content.menus` on the items of these rows. */
  | { readonly type: "itemAction"; readonly action: string; readonly rows: readonly string[] }
  /** `rows`: their IDs, in the table's order. `isWhole`: they are all that it lists, and not a selection. */
  | { readonly type: "copy" | "export"; readonly rows: readonly string[]; readonly isWhole?: boolean };
