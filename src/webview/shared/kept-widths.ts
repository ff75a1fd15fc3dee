export type Widths = readonly (readonly [column: string, pixels: number])[];

/** The part of a page's state that has the widths that the user has set, by table. */
export interface KeptWidths {
  readonly widths?: Readonly<Record<string, Widths>>;
}

/**
 * The key of the width that a column had when an edge on its right was dragged. A flexible column stays that wide, so
 * that the edge follows the pointer, but still widens for its content.
 */
export const toHeldKey = (column: string): string => `held ${column}`;
