import type { Address } from "../address";
import type { Text } from "../text";
import type { Missing } from "./lag";

/** Reads a connection's main list, such as its topics, with the figures to compare its items by. */
export type ReadListTable = (signal: AbortSignal) => Promise<ListTable>;

export interface ListTable {
  /** the heading of the names */
  readonly nameLabel: Text;
  /** the columns after the name; in a narrow panel, the last ones are hidden first */
  readonly columns: readonly ListColumn[];
  readonly rows: readonly ListRow[];
  /** Totals of all rows: "6 topics". */
  readonly facts: readonly Text[];
  /** why figures are unknown, or rows may be missing */
  readonly missing: readonly Missing[];
}

export interface ListColumn {
  readonly id: string;
  readonly label: Text;
  readonly help?: Text;
  /** least width in pixels, if the texts are longer than a number */
  readonly minWidth?: number;
}

export interface ListRow {
  readonly address: Address;
  /** unique in the table, and safe to show */
  readonly name: string;
  /** true: a click opens the Search panel with its content; false: its row in the tree */
  readonly opensSearch: boolean;
  /** by column id */
  readonly figures: Readonly<Record<string, ListFigure>>;
  readonly problems: readonly Text[];
}

export interface ListFigure {
  /** as shown, with "≤" or "≥" if the value is only a bound */
  readonly text: Text;
  /** what is sorted and exported; absent if it is unknown */
  readonly value?: bigint | number | "unlimited";
  /** the tooltip */
  readonly note?: Text;
}
