import type { Action, Tone } from "../../shared/heading";

export interface Column {
  readonly id: string;
  readonly label: string;
  /** The tooltip of the column header. */
  readonly help?: string;
  readonly align?: "start" | "end";
  /** The column's share of the width, relative to the other columns. The default is 1. */
  readonly grow?: number;
  /** The minimum width in pixels. */
  readonly minWidth?: number;
  /** Lets the column widen to fit its longest text, up to this many pixels. */
  readonly fitsUpTo?: number;
  /**
   * Decides which column is hidden first if space is short: that with the lowest priority, and among equals the last
   * one. The default is 0.
   */
  readonly priority?: number;
  /** The narrow form that the column takes before one with a priority is hidden. Its cells then show `short`. */
  readonly narrow?: { readonly minWidth: number; readonly label?: string };
  /** True if the column is never hidden for lack of space. */
  readonly essential?: boolean;
  /** True to hide the column while no row has a value in it. */
  readonly optional?: boolean;
  /** True to hide the column while all rows have the same text in it. */
  readonly onlyIfVaried?: boolean;
  /** True if the column names the row, so other columns shrink or are hidden before its texts are truncated. */
  readonly isName?: boolean;
  readonly sortable?: boolean;
  /** True if the first click on the header puts the highest value first, as for numbers. */
  readonly startsDescending?: boolean;
  /**
   * The views in which the server orders all rows by this column. The header switches between them, instead of sorting
   * the loaded rows.
   */
  readonly orders?: { readonly ascending: string; readonly descending: string };
  /** True to highlight the searched text in the column's cells. */
  readonly showsMatches?: boolean;
  /** The field that the column's header offers to count by. */
  readonly field?: string;
  /**
   * True if the column shows the whole value, and the columns of `Fields` replace it. A row that has none of those
   * fields shows this cell across them.
   */
  readonly holdsFields?: boolean;
  /** What a double click or F2 does in a cell without `edit`. It runs an action of the row, or says why it cannot. */
  readonly instead?: { readonly action: string } | { readonly whyNot: string };
  /** The IDs of the views that have this column. By default, all views have it. */
  readonly views?: readonly string[];
}

/** The prefix of the ID of a column that shows a field of the rows' values. */
export const FIELD = "field:";

/** The content of a table cell. A string is shown as it is, never as HTML or Markdown. */
export type Cell =
  | string
  | {
      readonly kind?: "text";
      readonly text: string;
      /** The text to show in a narrow column. */
      readonly short?: string;
      readonly tone?: Tone;
      /** True to draw a state as a dot or label in the tone's color. The text alone must tell the states apart. */
      readonly badge?: boolean;
      /** A codicon before the text, and its meaning for screen readers. */
      readonly icon?: { readonly name: string; readonly label: string };
      /** A few characters after the text, which are never truncated. */
      readonly suffix?: string;
      /** The ID of an action that a click on the text runs, in addition to opening the details. */
      readonly link?: string;
      /** The exact text that a double click or F2 edits, if the cell is editable. It must be one line. */
      readonly edit?: string;
      readonly title?: string;
      /** The sort key, if it differs from the text. Decimal strings are compared as numbers of any size. */
      readonly sort?: string | number;
    }
  /** Draws a small line chart without axes. The oldest value comes first. */
  | {
      readonly kind: "spark";
      readonly values: readonly (number | null)[];
      /** The scale reaches at least this number, so that smaller ones look small. */
      readonly minTop?: number;
      readonly title: string;
      readonly tone?: Tone;
      readonly sort?: number;
    }
  /** Draws marks on a line, such as a partition's start, committed offset and end. Positions run from 0 to 1. */
  | {
      readonly kind: "bar";
      readonly marks: readonly Mark[];
      readonly fill?: readonly [number, number];
      readonly title: string;
      readonly tone?: Tone;
      readonly sort?: number;
    }
  /** Counts down to a moment, as "countup" counts up from one. Both take milliseconds since 1970. */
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
      /** The text around the time, in which `{0}` stands for the time. */
      readonly template?: string;
      /** The template to use in a narrow column. */
      readonly short?: string;
      /** True if only the largest unit is shown, as in "4 min ago". */
      readonly isRough?: boolean;
      /** The text that replaces the whole template during the first second. */
      readonly initial?: string;
      readonly title?: string;
      readonly tone?: Tone;
      readonly sort?: number;
    };

export interface Mark {
  /** The position on the line, from 0 to 1. */
  readonly at: number;
  readonly label: string;
  /** The name in the legend above the table, if the label contains more than the name, such as an offset. */
  readonly legend?: string;
  readonly tone?: Tone;
  /** The mark's shape, which is the same in all rows. By default, shapes are assigned in the order of this type. */
  readonly shape?: "start" | "dot" | "ring" | "end";
}

export interface Row {
  /** An ID that is unique in the table, and stable across refreshes. */
  readonly id: string;
  /** The cells by the ID of their column. A missing cell is shown as empty. */
  readonly cells: Readonly<Record<string, Cell>>;
  /** Further texts that the filter searches, one in each line. */
  readonly search?: string;
  /** The row's values for each facet, by the facet's ID. */
  readonly facets?: Readonly<Record<string, readonly string[]>>;
  /** The ID of the parent row in a nested table, such as the topic of a partition. */
  readonly parent?: string;
  /** True if the main table hides the row's children until the user expands it. */
  readonly startsFolded?: boolean;
  readonly tone?: Tone;
  /** When the row was seen to appear or change, in milliseconds since 1970. It is highlighted for a moment. */
  readonly changedAt?: number;
  /** The IDs of the row's actions, if it has any. */
  readonly actions?: readonly string[];
  /** The ID of an action that a click or Enter runs instead of opening the details. */
  readonly link?: string;
  /** The key in `Content.menus` of the actions that the row shares with the tree. */
  readonly menu?: string;
}

/** An action that an item has wherever it is shown. It sends "itemAction". */
export interface ItemAction extends Pick<Action, "id" | "label" | "icon" | "isRare"> {
  /** The ID of the action's command, such as `redis.delete`. The action's own ID is the last part of that. */
  readonly command: string;
  /** True if the action is one of its system's edits. */
  readonly isEdit?: boolean;
  /** True if the action takes several rows at once. */
  readonly many?: boolean;
  /** The key that starts the action. "delete" is Delete, and "rename" is F2. */
  readonly key?: "delete" | "rename";
}

/** The ID prefix of a facet from “Filter by This Value”. The rest names the column whose texts are its values. */
export const CELL_FACET = "cell:";

export interface Facet {
  readonly id: string;
  readonly label: string;
  /** True if the first options are buttons above the table, since their counts are an answer in themselves. */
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
  /** One column for each shown field. Its ID is `FIELD`, followed by the field's name. */
  readonly columns: readonly Column[];
  /** The fields that the Columns menu lists. */
  readonly offered: readonly { readonly name: string; readonly label: string }[];
  /** True if the whole value stays after the fields, for example to show a match. */
  readonly keepsValue?: boolean;
}

/** A button for the checked rows. In its label, `{0}` stands for their number. */
export interface SelectionAction extends Action {
  readonly labelForOne?: string;
  /**
   * The button's words while a filter is set and no row is checked. It then acts on the matching rows, and replaces
   * `Frame.toolbar`.
   */
  readonly matching?: Pick<Action, "label" | "title">;
}

/**
 * The actions Copy, Filter by This Value and Find Everywhere. The host runs them, since a cell may show only a part of
 * its value.
 */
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
  /** The row's inputs. Each is a text box, or a choice if it has options. `grow` is its share of the width. */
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
