import type { ApiCoverage } from "../api";
import { hasCode } from "../core/failure";
import { finishScan, type ScanOptions } from "../observer/operations/finish-scan";
import type { Results } from "../observer/operations/operations";

/** The member with the rows, for each operation whose cursor is followed. */
const ROWS = { list: "nodes", decode: "rows", search: "hits", jobs: "jobs" } as const;

export type Paged = keyof typeof ROWS;
type Page = Results<string>[Paged];

export interface Paging extends ScanOptions {
  /** max rows of all pages together */
  readonly limit: number;
  readonly pageSize: number;
}

export function getRows(operation: Paged, page: Page): readonly unknown[] {
  const members: Partial<Record<(typeof ROWS)[Paged], readonly unknown[]>> = page;
  return members[ROWS[operation]] ?? [];
}

/** Follows cursors up to the limit. The last page has a cursor if there is more. */
export async function* readPages<P extends Page>(
  operation: Paged,
  call: (options: object) => Promise<P>,
  { limit, pageSize, ...scan }: Paging,
): AsyncGenerator<P> {
  let cursor: string | undefined;
  for (let left = limit; left > 0;) {
    const request = { limit: Math.min(left, pageSize), ...(cursor !== undefined && { cursor }) };
    const page = await (operation === "list" ? finishScan(call, request, scan) : call(request));
    yield page;
    const rows = getRows(operation, page).length;
    // The entries of one value are a single page, whatever their number.
    if (operation === "decode" && !("rows" in page)) return;
    // A search that returns early has paused, at a failure or at its budget.
    if (page.cursor === undefined || (operation === "search" ? rows === 0 : page.cursor === cursor)) return;
    cursor = page.cursor;
    left -= rows;
  }
  if (operation !== "decode") return;
  // A file without a row count has a cursor even after its last row. A failure beyond the limit leaves the result partial.
  const beyond = await call({ limit: 1, cursor }).catch((error: unknown) => {
    if (hasCode(error, "cancelled")) throw error;
    return undefined;
  });
  if (beyond && getRows(operation, beyond).length === 0) yield beyond;
}

/** The status of two pages as that of one. It has the rows of the later page. */
export function mergeStatus<P extends Page>(operation: Paged, earlier: P | undefined, page: P): P {
  if (!earlier) return page;
  const merged = { ...earlier, cursor: undefined, why: undefined, ...page };
  // The coverage of a search includes its earlier pages.
  if (operation === "search") return merged;
  const gaps = [...earlier.coverage.gaps, ...page.coverage.gaps];
  const coverage: ApiCoverage = {
    ...page.coverage,
    read: page.coverage.read + earlier.coverage.read,
    // A list repeats its gaps on each page.
    gaps: operation === "decode" ? gaps : [...new Map(gaps.map((gap) => [gap.why, gap])).values()],
  };
  const why =
    [...new Set([earlier.why, page.why].flatMap((lines) => lines?.split("\n") ?? []))].join("\n") || undefined;
  return { ...merged, complete: gaps.length === 0, coverage, why, ...(operation === "decode" && { problem: why }) };
}

/** All pages as one result. */
export async function mergePages<P extends Page>(operation: Paged, pages: AsyncIterable<P>): Promise<P> {
  const rows: (readonly unknown[])[] = [];
  let status: P | undefined;
  for await (const page of pages) {
    rows.push(getRows(operation, page));
    status = mergeStatus(operation, status, page);
  }
  if (!status) throw new Error("There is no page.");
  return rows.length > 1 ? { ...status, [ROWS[operation]]: rows.flat() } : status;
}
