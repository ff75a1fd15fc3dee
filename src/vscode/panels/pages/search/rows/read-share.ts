import type { SearchedRange } from "../../../../../core/contract/search";

/** Undefined without a total. Keys and files count only once they are read, so it is also unknown within the first. */
export function findReadShare(ranges: readonly SearchedRange[]): number | undefined {
  let [read, all] = [0n, 0n];
  for (const { from, to, of = 0n } of ranges) [read, all] = [read + to - from, all + of];
  return read > 0n && all > 0n ? Number(read) / Number(all) : undefined;
}
