/** The cursor of a search of a table, which continues at this row. */
export const formatRowCursor = (row: number): string => `row ${row}`;

/** Undefined for the cursor of a search of something that is no table. */
export function parseRowCursor(cursor: string): number | undefined {
  const [, row] = /^row (\d+)$/.exec(cursor) ?? [];
  return row === undefined ? undefined : Number(row);
}
