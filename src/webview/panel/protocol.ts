import type { CountChoices, GroupsView } from "../shared/count";
import type { Words } from "./words";

/**
 * The messages between the extension host and the webview of a panel; both sides compile this file.
 *
 * A panel is data: columns, rows of cells, and the details of the open row. The webview draws cells and knows nothing
 * about lag or locks; the host sends every word in the user's language. Everything is JSON: 64-bit numbers are decimal
 * strings, formatted for the user if they are shown.
 */

export type Tone = "ok" | "info" | "warning" | "error" | "muted";

export interface Column {
  readonly id: string;
  readonly label: string;
  /** the tooltip of the column header */
  readonly help?: string;
  readonly align?: "start" | "end";
  /** share of the width, relative to the other columns; 1 if absent */
  readonly grow?: number;
  /** least width in pixels */
  readonly minWidth?: number;
  /** Without enough space, the lowest priority is hidden first, and among equals the last column. Default: 0. */
  readonly priority?: number;
  /** its form if a column with a priority would otherwise be hidden; its cells then show their `short` text */
  readonly narrow?: { readonly minWidth: number; readonly label?: string };
  /** true: it is never hidden */
  readonly essential?: boolean;
  /** true: hidden while no row has a value in it */
  readonly optional?: boolean;
  /** true: hidden while all rows have the same text in it */
  readonly onlyIfVaried?: boolean;
  /** true: it names the row, so other columns shrink or are hidden before its texts are cut */
  readonly isName?: boolean;
  readonly sortable?: boolean;
  /** true: the searched text is highlighted in its cells */
  readonly showsMatches?: boolean;
  /** the field that its header offers to count by */
  readonly field?: string;
  /** ids of the views that have it; absent: all */
  readonly views?: readonly string[];
}

/** begins the id of the column of a record's field */
export const FIELD = "field:";

/** A string is shown as it is, never as HTML or markdown. */
export type Cell =
  | string
  | {
      readonly kind?: "text";
      readonly text: string;
      /** the text in a narrow column */
      readonly short?: string;
      readonly tone?: Tone;
      /**
       * shows a dot or a label in the colour of the tone, for states; the text alone must be enough to tell them apart
       */
      readonly badge?: boolean;
      /** a codicon before the text, and its meaning for screen readers */
      readonly icon?: { readonly name: string; readonly label: string };
      /** a few characters after the text, which are never cut */
      readonly suffix?: string;
      /** the id of an action that a click on the text runs, in addition to opening the details */
      readonly link?: string;
      readonly title?: string;
      /** the sort key, if it is not the text; decimal strings are compared as numbers of any size */
      readonly sort?: string | number;
    }
  /** a small line chart without axes, oldest number first */
  | {
      readonly kind: "spark";
      readonly values: readonly (number | null)[];
      readonly title: string;
      readonly sort?: number;
    }
  /** marks on a line, with positions from 0 to 1: log start, committed, last stable, end */
  | {
      readonly kind: "bar";
      readonly marks: readonly Mark[];
      readonly fill?: readonly [number, number];
      readonly title: string;
      readonly tone?: Tone;
      readonly sort?: number;
    }
  /** a countdown to (or the time since) a moment, in milliseconds since 1970 */
  | {
      readonly kind: "countdown";
      readonly to: number;
      readonly title?: string;
      readonly tone?: Tone;
      readonly sort?: number;
    }
  | {
      readonly kind: "countup";
      readonly from: number;
      /** the text around the time, which replaces `{0}` */
      readonly template?: string;
      /** the template in a narrow column */
      readonly short?: string;
      /** the whole text during the first second */
      readonly initial?: string;
      readonly title?: string;
      readonly tone?: Tone;
      readonly sort?: number;
    };

export interface Mark {
  /** position from 0 to 1 */
  readonly at: number;
  readonly label: string;
  /** the name in the legend above the table, if the label contains more than the name, such as an offset */
  readonly legend?: string;
  readonly tone?: Tone;
  /** the shape of the mark, the same in all rows; absent: assigned in this order */
  readonly shape?: "start" | "dot" | "ring" | "end";
}

export interface Row {
  /** true: its details need the panel's width, so they are below the table */
  readonly hasWideDetails?: boolean;
  /** unique in its table, and stable across refreshes */
  readonly id: string;
  /** by column id; missing cells are empty */
  readonly cells: Readonly<Record<string, Cell>>;
  /** additional text that the filter searches, one per line */
  readonly search?: string;
  /** by facet id: the values of the row */
  readonly facets?: Readonly<Record<string, readonly string[]>>;
  /** id of the parent row, in a tree: partitions below their topic */
  readonly parent?: string;
  readonly tone?: Tone;
  /** ids of the row's actions; absent: none */
  readonly actions?: readonly string[];
  /** the id of an action that a click or Enter runs, instead of opening the details */
  readonly link?: string;
  /** a checkbox before the first cell; a click on it, or Space, sends the action */
  readonly check?: { readonly action: string; readonly isChecked: boolean; readonly label: string };
}

/** A labelled button that sends "action". */
export interface Button {
  readonly label: string;
  /** a codicon's name */
  readonly icon: string;
  readonly action: string;
  readonly row: string;
}

export interface Action {
  readonly id: string;
  readonly label: string;
  /** a codicon's name */
  readonly icon?: string;
  /** true: a double click on a row runs it */
  readonly isDefault?: boolean;
  /** true: the details show its label, however many actions they have */
  readonly hasLabel?: boolean;
}

export interface Facet {
  readonly id: string;
  readonly label: string;
  readonly options: readonly {
    readonly value: string;
    readonly label: string;
    readonly count?: number;
    readonly tone?: Tone;
  }[];
}

/** The parts of the details, in this order. */
export type Section =
  | {
      readonly kind: "sentences";
      readonly id: string;
      readonly title?: string;
      readonly lines: readonly Sentence[];
      readonly collapsed?: boolean;
    }
  | {
      readonly kind: "facts";
      readonly id: string;
      readonly title?: string;
      readonly facts: readonly { readonly label: string; readonly value: string }[];
      /** true: the searched text is highlighted in the values */
      readonly showsMatches?: boolean;
    }
  /** figures side by side; one with a `link` is a button that sends that action for `row` */
  | {
      readonly kind: "counts";
      readonly id: string;
      readonly row: string;
      readonly counts: readonly {
        readonly label: string;
        readonly value: string;
        readonly link?: string;
        readonly isSelected?: boolean;
      }[];
    }
  /** a text of many lines, such as a value as JSON */
  | {
      readonly kind: "code";
      readonly id: string;
      readonly title: string;
      readonly code: string;
      readonly isJson?: boolean;
      /** ranges of `code` that send "action", in ascending order */
      readonly links?: readonly {
        readonly from: number;
        readonly to: number;
        readonly action: string;
        readonly row: string;
      }[];
      readonly collapsed?: boolean;
    }
  | {
      readonly kind: "table";
      readonly id: string;
      readonly title: string;
      readonly columns: readonly Column[];
      readonly rows: readonly Row[];
      readonly empty?: string;
      /** the id of the row that the following sections describe */
      readonly selected?: string;
      /** above the rows */
      readonly buttons?: readonly Button[];
      /** present if the rows are one page of many: "11–20", and links that send "action" */
      readonly pager?: { readonly range: string; readonly links: readonly NonNullable<Sentence["link"]>[] };
    }
  | {
      readonly kind: "chart";
      readonly id: string;
      readonly title: string;
      readonly unit: string;
      readonly times: readonly number[];
      readonly series: readonly Series[];
    }
  | {
      readonly kind: "timeline";
      readonly id: string;
      readonly title: string;
      readonly note?: string;
      readonly events: readonly TimelineEvent[];
    }
  | {
      readonly kind: "diagram";
      readonly id: string;
      readonly title: string;
      readonly note: string;
      readonly groups: readonly DiagramGroup[];
    };

/** Boxes that belong together. The leader stands above the others, with a line to each. */
export interface DiagramGroup {
  readonly id: string;
  readonly title: string;
  readonly nodes: readonly DiagramNode[];
  readonly note?: string;
}

export interface DiagramNode {
  readonly id: string;
  readonly label: string;
  readonly lines: readonly string[];
  readonly tone: Tone;
  readonly isLeader?: boolean;
  /** shown below the group while the node is selected */
  readonly note: string;
}

/** A button that narrows the table to one value of a facet. */
export interface Selector {
  readonly facet: string;
  readonly value: string;
  readonly label: string;
}

/** Something that looks wrong or unusual, or did in an earlier run. */
export interface FindingLine extends Selector {
  readonly tone: Tone;
  /** the ID of its rule; a hint has none */
  readonly rule?: string;
  /** "still there", "hint" */
  readonly tag?: string;
  /** what it means, or how to fix it */
  readonly help: string;
  /** ids, which are sent with `value` as their row */
  readonly actions: readonly string[];
}

/** How a run differs from the previous one. Nothing in it is said to be wrong. */
export interface Differences {
  readonly heading: string;
  /** The tooltip of the heading. */
  readonly help: string;
  /** It sends "action" with an empty row id. */
  readonly link: Action & { readonly title: string };
  readonly lines: readonly DifferenceLine[];
}

/** The differences of one pattern, whose name is the label. */
export interface DifferenceLine extends Selector {
  /** What stands before that name: `redis/2/`. */
  readonly place: string;
  readonly text: string;
  /** False: only the previous run has the pattern. */
  readonly hasRows: boolean;
}

/** What stands above a table, to be read first. */
export interface Overview {
  /** what the table covers */
  readonly note: string;
  /** the tooltip of the note */
  readonly help?: string;
  /** after the note; they send "action" with an empty row id */
  readonly links?: readonly (Action & { readonly title: string })[];
  /** present if there is no table yet: the next step, which sends "action" with an empty row id */
  readonly button?: Action;
  readonly findings: readonly FindingLine[];
  /** whether the findings are complete; without a tone, it is still open */
  readonly verdict?: Sentence;
  /** what the servers have counted, which is no finding; a click shows the note */
  readonly evidence?: Sentence;
  readonly differences?: Differences;
  readonly totals: readonly (Selector & { readonly counts: string; readonly title: string; readonly tone?: Tone })[];
  /** "and 12 more" */
  readonly moreTotals?: string;
  /** "25 of 571 rows"; empty: there is no footer */
  readonly footer?: string;
  /** true: the summary will change in a moment, so it is not announced */
  readonly isBusy?: boolean;
}

/** The progress of the scan that finds the rows. */
export interface Scan {
  /** "Scanned 40,000 of about 1,000,000 keys." */
  readonly text: string;
  /** the text about the last complete scan: `{0}` is replaced by the time since `at`, in milliseconds since 1970 */
  readonly complete?: { readonly at: number; readonly text: string };
}

/** The action that opens a rule's section of the manual, in any panel. Its row is the rule's ID. */
export const OPEN_RULE = "openRule";

export interface Sentence {
  readonly text: string;
  readonly tone?: Tone;
  /** a second line */
  readonly note?: string;
  /** the IDs of the rules that report it, which link to the manual */
  readonly rules?: readonly string[];
  /** a link that sends "action" */
  readonly link?: { readonly label: string; readonly action: string; readonly row: string };
}

/** `values` has one number for each of the chart's `times` (milliseconds since 1970), or null if it is unknown. */
export interface Series {
  readonly label: string;
  readonly values: readonly (number | null)[];
}

export interface TimelineEvent {
  readonly at: number;
  readonly text: string;
  readonly tone?: Tone;
}

/**
 * What a panel that searches is asked for. The webview keeps it with the other choices, and sends it as a `Query` when the
 * search begins: "10 minutes ago" is another time then.
 */
export interface SearchChoices {
  /** the addresses that are searched; empty: what the panel was opened for */
  readonly places: readonly string[];
  /** occurs in the key, the value or the headers */
  readonly text: string;
  readonly matchCase: boolean;
  /** expressions such as `value.amount > 100`; all have to hold */
  readonly conditions: readonly string[];
  /** the exact key; empty: any */
  readonly key: string;
  readonly from: Bound;
  readonly to: Bound;
  /** `0, 3-5`; empty: all */
  readonly partitions: string;
  readonly order: "newest" | "oldest";
  /** true: what is written from now on is shown as well */
  readonly live: boolean;
  /** fields with a column of their own: `value.customer` */
  readonly fields: readonly string[];
  /** present if the matches are counted */
  readonly count?: CountChoices;
}

/** The beginning or the end of a search, as it is chosen. */
export type Bound =
  | { readonly kind: "open" }
  | { readonly kind: "ago"; readonly ms: number }
  /** midnight so many days ago */
  | { readonly kind: "day"; readonly days: number }
  /** `2026-12-23T14:00:00`, in the time zone that the panel shows */
  | { readonly kind: "time"; readonly at: string }
  | { readonly kind: "offset"; readonly offset: string }
  /** what a consumer group has read */
  | { readonly kind: "group"; readonly group: string };

export interface Query extends Omit<SearchChoices, "from" | "to" | "fields"> {
  readonly from?: Position;
  readonly to?: Position;
  /** of typed times; the host adds the zone in which it writes the rows */
  readonly timeZone?: string;
}

/** `at` and `offset` are as typed; the host parses them. */
export type Position =
  | { readonly time: number }
  | { readonly at: string }
  | { readonly offset: string }
  | { readonly group: string };

/** How far a search has come. */
export interface SearchView {
  readonly places: readonly SearchedPlace[];
  /** "1.2 million records and 300 MB per second", while it reads */
  readonly speed?: string;
  /** "12 hidden by your rules" */
  readonly hidden?: string;
  /** names a field of the conditions that no item has, or a range that is ignored */
  readonly hint?: string;
  /** true: the text to find is also a valid condition */
  readonly isExpression?: boolean;
  /** the fields that were seen, for columns and conditions */
  readonly fields: readonly string[];
  /** shown instead of rows */
  readonly groups?: GroupsView;
  /** hits by time, for the histogram: the first time and the width of a bar in milliseconds */
  readonly times?: {
    readonly from: number;
    readonly step: number;
    readonly counts: readonly number[];
    /** the indexes of the bars whose time was not searched completely, so that they may be too low */
    readonly partial?: readonly number[];
  };
}

/** How far one of the places was searched. */
export interface SearchedPlace {
  /** its address */
  readonly id: string;
  readonly label: string;
  readonly state: "searching" | "enough" | "paused" | "complete" | "failed";
  /** "Scanned 812,004 of 1,000,000 offsets" */
  readonly text: string;
  /** from 0 to 1 */
  readonly progress?: number;
  /** why it has stopped, and what continuing would do */
  readonly why?: string;
  readonly link?: Sentence["link"];
  readonly canContinue: boolean;
  /** the name of its connection, if continuing leaves a trace there; one answer holds for the whole connection */
  readonly traceAt?: string;
}

/** The parts of a panel that rarely change. */
export interface Frame {
  readonly title: string;
  readonly columns: readonly Column[];
  /** the initial order; absent: as the host sends the rows, worst first */
  readonly sort?: Sort;
  readonly actions: readonly Action[];
  /** what can be done with all rows of the table together */
  readonly allActions?: readonly Action[];
  /** buttons beside the filter, which send "action" with an empty row id */
  readonly toolbar?: readonly Action[];
  readonly intervals: readonly { readonly ms: number; readonly label: string }[];
  /** the webview's own words, by the keys of `WORDS` */
  readonly words: Words;
  /** BCP 47 */
  readonly locale: string;
  /** true: the rows are found by a search, which the reader describes */
  readonly searches?: boolean;
  /** true: nothing that is searched has a time */
  readonly withoutRange?: boolean;
  /** true: nothing that is searched can be followed */
  readonly withoutLive?: boolean;
  /** true: something that is searched cannot be counted */
  readonly withoutCount?: boolean;
  /** Present for a profiler, which has one place and counts while it is live. `by`: the fields of its summary. */
  readonly profiler?: { readonly summary: string; readonly by: readonly string[] };
  /** true: the host finds the rows for the text of the filter, and the webview shows all that it gets */
  readonly finds?: boolean;
  /** ways to see the same data, the first by default: single keys, or keys by their pattern */
  readonly views?: readonly { readonly id: string; readonly label: string }[];
  /** true: the table has a few long rows, so the details are always below it and take the remaining height */
  readonly hasFewRows?: boolean;
  /** true: it reads everything once, and not at intervals */
  readonly readsOnce?: boolean;
  /** true: there are too many rows to send all, so that the host filters and sorts them */
  readonly selects?: boolean;
  /** true: the host also groups the rows, so the webview shows all that it gets */
  readonly isGrouped?: boolean;
}

export interface Sort {
  readonly column: string;
  readonly descending: boolean;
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
  /** the id of one of `Frame.views` */
  readonly view?: string;
}

/** From the host to the webview. */
export type ToPanel =
  /** the webview saves the choices at once, so that the panel can be restored even if the user never touched it */
  | { readonly type: "frame"; readonly frame: Frame; readonly choices: Choices }
  /** `whole`: these are all rows; otherwise only those that changed, and `order` if the order did */
  | {
      readonly type: "rows";
      readonly whole: boolean;
      readonly rows: readonly Row[];
      readonly gone: readonly string[];
      /** all ids in the host's order; absent: the order has not changed */
      readonly order?: readonly string[];
      /** present if it has changed, since columns and actions may depend on what was read */
      readonly frame?: Frame;
      readonly facets: readonly Facet[];
      /** absent: nothing has been read */
      readonly takenAt?: number;
      /** the host's clock when it sent this, which corrects countdowns if the clocks differ */
      readonly sentAt?: number;
      /** one sentence about all: "214 groups, 6 in trouble" */
      readonly summary: string;
      readonly scan?: Scan;
      readonly search?: SearchView;
      readonly overview?: Overview;
      readonly missing: readonly Sentence[];
    }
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
  /** asks which places to search */
  | { readonly type: "places" }
  | { readonly type: "action"; readonly action: string; readonly row: string }
  /** one of `Frame.allActions` */
  | { readonly type: "actionOnAll"; readonly action: string; readonly rows: readonly string[] }
  /** `rows`: ids of the rows in the table, in their order */
  | { readonly type: "copy" | "export"; readonly format: "csv" | "json"; readonly rows: readonly string[] };
