import type { Action, Tone } from "../../shared/heading";
import type { Sentence } from "./sections";

/** The answer of a page, whose evidence is in the table of another tab. */
export interface Overview {
  readonly blocks: readonly Block[];
  /** True: the summary will change in a moment, so it is not announced. */
  readonly isBusy?: boolean;
}

/** A part of an overview. Its members are drawn in this order. */
export interface Block {
  readonly id: string;
  readonly title?: string;
  /** The tooltip of the title. */
  readonly help?: string;
  /** Stands beside the title, and sends "action" with an empty row ID. */
  readonly link?: Action;
  readonly cards?: readonly Card[];
  readonly table?: { readonly columns: readonly string[]; readonly lines: readonly OverviewLine[] };
  /** A click on a remark shows its note. */
  readonly remarks?: readonly Sentence[];
}

/** Opens a tab, and narrows its table to one value of a facet. */
export interface Selector {
  readonly tab: string;
  readonly facet: string;
  readonly value: string;
}

/** Something that needs attention, or did in an earlier run. */
export interface Card {
  readonly id: string;
  readonly tone: Tone;
  readonly text: string;
  /** Precedes the text: "still there". */
  readonly tag?: string;
  /** What it means, or how to fix it. A click on the text shows it. */
  readonly note?: string;
  /** The ID of its rule, which its menu opens in the manual. */
  readonly rule?: string;
  /** The button that shows its rows; absent if it has none. */
  readonly show?: Selector & { readonly label: string };
  /** The IDs of the actions in its menu, which are sent with `id` as their row. */
  readonly actions?: readonly string[];
}

/** A line of a small table. Its first column has `name`, `aspect` and `place`, and the others have `values`. */
export interface OverviewLine {
  readonly id: string;
  readonly name: string;
  /** What the values are of: "time to live". */
  readonly aspect?: string;
  readonly place: string;
  readonly values: readonly string[];
  readonly isMuted?: boolean;
  /** Makes the name a button. */
  readonly show?: Selector;
  /** Has the last column, and sends "action" with `id` as its row. */
  readonly link?: Action;
}
