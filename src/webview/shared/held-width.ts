/**
 * The key of the width that a column had when an edge on its right was dragged. A flexible column stays that wide, so
 * that the edge follows the pointer, but still widens for its content.
 */
export const toHeldKey = (column: string): string => `held ${column}`;
