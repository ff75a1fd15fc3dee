import type { CountChoices, GroupsView } from "../../shared/count";
import type { Sentence } from "./sections";

/**
 * What a panel that searches is asked for. The webview keeps it with the other choices, and sends it as a `Query` when the
 * search begins: "10 minutes ago" is another time then.
 */
export interface SearchChoices {
  /** the addresses that are searched; empty: what the panel was opened for */
  readonly places: readonly string[];
  /** occurs in the key, the value or the headers */
  readonly text: string;
  /** True: `text` is an expression, like those of `conditions`. Searches of earlier releases lack it. */
  readonly isCondition?: boolean;
  /** True: `text` is a query in the language of the database. */
  readonly isStatement?: boolean;
  /** True: `text` is a pattern for the names of keys. Without it, `*` and `?` stand for themselves. */
  readonly isPattern?: boolean;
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
  /** The columns of a favorite, such as `value.customer`. Unless it is empty, it overrides `Choices.fields`. */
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

export interface Query
  extends Omit<SearchChoices, "from" | "to" | "fields" | "isCondition" | "isStatement" | "isPattern"> {
  readonly statement?: string;
  readonly pattern?: string;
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
  /** "300 MB a second", while it reads */
  readonly speed?: string;
  /** "12 hidden by your rules" */
  readonly hidden?: string;
  /** names a field of the conditions that no item has, or a range that is ignored */
  readonly hint?: string;
  readonly hintLink?: Sentence["link"];
  /** Why rows lack their values, which `SHOW_VALUES` reads. */
  readonly unreadValues?: string;
  /** A condition that fits the rows, for the empty search box. */
  readonly example?: string;
  /** What a database says about the query: "2,052 documents match · No index used". */
  readonly plan?: string;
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
    /** Present if the server has counted all records. Otherwise the bars count the listed rows, exactly. */
    readonly precision?: "about" | "upTo";
    /** What the server has counted: "Records per 5 min". */
    readonly title?: string;
    /** The listed rows in each bar, if the bars also count records that do not match. */
    readonly matches?: readonly number[];
  };
  /** Present if the server can count all records by time. */
  readonly histogram?: { readonly status: "unasked" | "reading" | "read"; readonly note?: string };
}

/** The `place` of a "more" message that asks the server to count all records by time. */
export const WHOLE_HISTOGRAM = "histogram";

/** The `place` of a "more" message that allows the trace of reading the values of listed keys. */
export const SHOW_VALUES = "values";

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

/** How the controls of a search differ from those of a topic. */
export interface SearchControls {
  /** Present if the search box also takes queries. `start` is the pattern by which they begin, in any case. */
  readonly language?: { readonly name: string; readonly start: string; readonly example: string };
  /** True: only keys are searched, so the search box takes `*` and `?` as wildcards for their names. */
  readonly takesPatterns?: boolean;
  /** True: nothing that is searched has a time. */
  readonly withoutRange?: boolean;
  /** True: nothing that is searched can be followed. */
  readonly withoutLive?: boolean;
  /** True: something that is searched cannot be counted. */
  readonly withoutCount?: boolean;
  /** Present for a profiler, which has one place and counts while it is live. `by`: the fields of its summary. */
  readonly profiler?: { readonly summary: string; readonly by: readonly string[] };
}
