import type { Action, Tone } from "../../shared/heading";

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
  /** Present if the column widens to its longest text, up to so many pixels. */
  readonly fitsUpTo?: number;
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
  /** True: the first click on its header puts the highest value first, as for numbers. */
  readonly startsDescending?: boolean;
  /** The views in which the server orders all rows by it. Its header switches between them, instead of sorting the loaded rows. */
  readonly orders?: { readonly ascending: string; readonly descending: string };
  /** true: the searched text is highlighted in its cells */
  readonly showsMatches?: boolean;
  /** the field that its header offers to count by */
  readonly field?: string;
  /** True: it has the whole value, and gives way to `Fields`. A row without any of them shows this cell across them. */
  readonly holdsFields?: boolean;
  /** For its cells without `edit`: the ID of the row's action that a double click or F2 runs, or why nothing edits them. */
  readonly instead?: { readonly action: string } | { readonly whyNot: string };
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
      /** Present if a double click or F2 edits the cell: its exact text, which must be one line. */
      readonly edit?: string;
      readonly title?: string;
      /** the sort key, if it is not the text; decimal strings are compared as numbers of any size */
      readonly sort?: string | number;
    }
  /** a small line chart without axes, oldest number first */
  | {
      readonly kind: "spark";
      readonly values: readonly (number | null)[];
      /** The scale reaches at least this number, so that smaller ones look small. */
      readonly minTop?: number;
      readonly title: string;
      readonly tone?: Tone;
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
      /** True: only the largest unit is shown, as in "4 min ago". */
      readonly isRough?: boolean;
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
  /** True: the main table hides its children until the user expands it. */
  readonly startsFolded?: boolean;
  readonly tone?: Tone;
  /** When the row was seen to appear or change, in milliseconds since 1970. It is highlighted for a moment. */
  readonly changedAt?: number;
  /** ids of the row's actions; absent: none */
  readonly actions?: readonly string[];
  /** the id of an action that a click or Enter runs, instead of opening the details */
  readonly link?: string;
  /** The key in `Content.menus` of the actions that the row shares with the tree. */
  readonly menu?: string;
}

/** An action that an item has wherever it is shown. It sends "itemAction". */
export interface ItemAction extends Pick<Action, "id" | "label" | "icon"> {
  /** The ID of its command, such as `redis.delete`. Its own ID is the last part of that. */
  readonly command: string;
  /** True if it is one of the edits of its system. */
  readonly isEdit?: boolean;
  /** True if a menu lists it in its submenu. */
  readonly isRare?: boolean;
  /** True if it takes several rows at once. */
  readonly many?: boolean;
  /** The key that starts it: Delete or F2. */
  readonly key?: "delete" | "rename";
}

/** Begins the ID of a facet that “Filter by This Value” has made. The rest is a column, whose texts are its values. */
export const CELL_FACET = "cell:";

export interface Facet {
  readonly id: string;
  readonly label: string;
  /** True: the first options are buttons above the table, since their counts are an answer in themselves. */
  readonly hasButtons?: boolean;
  readonly options: readonly {
    readonly value: string;
    readonly label: string;
    readonly count?: number;
    readonly tone?: Tone;
  }[];
}

export interface Sort {
  readonly column: string;
  readonly descending: boolean;
}

/** The fields of the rows' values, which take the place of the column that `holdsFields`. */
export interface Fields {
  /** Each ID is `FIELD` and the field's name. */
  readonly columns: readonly Column[];
  /** The fields that the Columns menu lists. */
  readonly offered: readonly { readonly name: string; readonly label: string }[];
  /** True: the whole value stays after the fields, for example to show a match. */
  readonly keepsValue?: boolean;
}

/** A button for the checked rows. In its label, `{0}` stands for their number. */
export interface SelectionAction extends Action {
  readonly labelForOne?: string;
  /** Its words while a filter is set and no row is checked. It then takes the matching rows, and replaces `Frame.toolbar`. */
  readonly matching?: Pick<Action, "label" | "title">;
}

/** Copy, Filter by This Value and Find Everywhere. The host runs them, since a cell may show only a part of its value. */
export type CellAction = "copy" | "filter" | "find";

/** A text that the user has typed into a cell. */
export interface CellEdit {
  readonly row: string;
  readonly column: string;
  /** The cell's `edit` when the user began to type. The row may have changed since. */
  readonly before: string;
  readonly text: string;
}

/** The row that the user fills in to add an entry. */
export interface NewRow {
  /** The ID of the heading's action that opens it. */
  readonly action: string;
  /** Each is a text, or a choice if it has options. `grow` is its share of the width. */
  readonly inputs: readonly {
    readonly id: string;
    readonly label: string;
    readonly grow: number;
    readonly options?: readonly { readonly value: string; readonly label: string }[];
  }[];
  readonly words: { readonly save: string; readonly cancel: string };
}

/** What was typed into a new row, by the IDs of its inputs. */
export type NewValues = Readonly<Record<string, string>>;
