import type { Action, Tone } from "../../shared/heading";
import type { Sentence } from "./sections";

/** The answer of a page, whose evidence is in the table of another tab, or on other pages. */
export interface Overview {
  readonly blocks: readonly Block[];
  /** True: the summary will change in a moment, so it is not announced. */
  readonly isBusy?: boolean;
  /** True: no table stands behind it, so there are no rows to copy, and it takes the whole width. */
  readonly isWholePage?: boolean;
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
  readonly flows?: readonly Flow[];
  readonly tiles?: readonly Tile[];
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
  /** The name that the sentence is about. It stands before it, in bold. */
  readonly subject?: string;
  readonly buttons?: readonly Link[];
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

export type Link = NonNullable<Sentence["link"]>;

/** Boxes in columns, and the arrows between them. The host lays them out, and the page stretches the columns to its width. */
export interface Flow {
  readonly id: string;
  readonly title: string;
  readonly columns: number;
  /** Pixels, like each `y`. */
  readonly height: number;
  readonly nodes: readonly FlowNode[];
  readonly edges: readonly FlowEdge[];
}

export const FLOW_NODE_HEIGHT = 32;

/** The middle of a box, or where an arrow crosses a column. */
export interface FlowPoint {
  readonly column: number;
  readonly y: number;
}

export interface FlowNode extends FlowPoint {
  readonly id: string;
  readonly name: string;
  /** What it is: "topic". */
  readonly kind: string;
  readonly icon: string;
  /** Its rate or verdict. */
  readonly value: string;
  /** Present if it is in trouble. */
  readonly tone?: Tone;
  readonly trend?: readonly (number | null)[];
  /** Its label has the box and its arrows in words, for screen readers and the tooltip. */
  readonly link: Link;
}

export interface FlowEdge {
  /** The IDs of nodes. */
  readonly from: string;
  readonly to: string;
  /** Includes both nodes. */
  readonly points: readonly FlowPoint[];
  readonly tone?: Tone;
  readonly isDashed?: boolean;
}

/** The card of a server. */
export interface Tile {
  readonly id: string;
  /** Its label is the title. */
  readonly link: Link;
  readonly note: string;
  readonly state: { readonly tone: Tone; readonly text: string };
  readonly main?: TileFigure & { readonly trend: readonly (number | null)[] };
  readonly figures: readonly TileFigure[];
}

export interface TileFigure {
  readonly label: string;
  readonly value: string;
  /** Stands below the value. */
  readonly caveat?: string;
  /** The tooltip. */
  readonly title: string;
}
