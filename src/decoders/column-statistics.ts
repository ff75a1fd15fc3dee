/** What the footer of a file says about all values of a column. An absent member is unknown. */
export interface ColumnStatistics {
  /** The size of the column as it is stored, after compression. */
  readonly bytes?: number;
  readonly nulls?: bigint;
  readonly min?: ColumnBound;
  readonly max?: ColumnBound;
}

export interface ColumnBound {
  readonly text: string;
  /** Orders the bounds of columns that have the same type. A string is the value of a partition. */
  readonly key: bigint | boolean | number | string | Uint8Array;
}

const NUMBER = /^-?\d+(\.\d+)?$/;

/** Orders two bounds. The names of folders have no types, but `hour=9` comes before `hour=10`. */
export function compareBounds(one: ColumnBound["key"], other: ColumnBound["key"]): number {
  if (one instanceof Uint8Array && other instanceof Uint8Array) return Buffer.compare(one, other);
  const areNumbers = typeof one === "string" && typeof other === "string" && NUMBER.test(one) && NUMBER.test(other);
  return (areNumbers && Number(one) - Number(other)) || (one < other ? -1 : one > other ? 1 : 0);
}
