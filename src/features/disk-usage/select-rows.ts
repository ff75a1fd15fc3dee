import type { DiskTotals } from "../../core/contract/disk-usage";
import { TimeSlice } from "../../core/deadline";
import { matcher } from "../../core/names/matcher";
import { Heap } from "../heap";
import type { DiskRow } from "./measurement";

interface Selection {
  readonly filter: string;
  readonly sort: keyof DiskTotals | "name";
  readonly descending: boolean;
  readonly limit: number;
}

/** The first rows in an order, and the number of all that match the filter. */
export async function selectRows(
  all: readonly DiskRow[],
  { filter, sort, descending, limit }: Selection,
): Promise<{ readonly rows: readonly DiskRow[]; readonly count: number }> {
  const matches = matcher(filter);
  const sortKey = (row: DiskRow): string | bigint => (sort === "name" ? row.name : row.totals[sort]);
  const heap = new Heap<DiskRow>(
    limit,
    (one, other) => compare(sortKey(one), sortKey(other)) * (descending ? -1 : 1) || compare(one.name, other.name),
  );
  const slice = new TimeSlice();
  const { signal } = new AbortController();
  let count = 0;
  for (const [index, row] of all.entries()) {
    if (index % 1_024 === 0 && slice.isOver) await slice.next(signal);
    // The table shows directories with a slash.
    if (!matches(row.name) && !(row.isDirectory && matches(`${row.name}/`))) continue;
    count++;
    heap.add(row);
  }
  return { rows: await heap.sort(signal), count };
}

const compare = <T extends string | bigint>(one: T, other: T): number => (one < other ? -1 : one > other ? 1 : 0);
