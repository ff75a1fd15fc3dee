import { type Address, formatAddress } from "../../core/address";
import type { Node, Page, ShownLevel } from "../../core/contract/system";
import { coverageOf, isComplete } from "../../core/coverage";
import type { Sessions } from "../sessions";

/** Rows outside the loaded pages that are read again. Each costs a request. */
const MAX_KEPT_ROWS = 20;

export interface Listing {
  /** all loaded pages as one */
  readonly page: Page;
  /** the rows to keep that still exist, but are not in `page` */
  readonly kept: readonly Node[];
}

/**
 * Lists a level again, with as many rows as were loaded.
 * @param keep rows that stay even if they are outside of these pages, such as a selected one that new rows have displaced
 */
export async function listAgain(
  sessions: Pick<Sessions, "children" | "find">,
  { parent, limit, filter, nodes: shown }: ShownLevel,
  keep: readonly Address[],
  signal: AbortSignal,
): Promise<Listing> {
  let page = await sessions.children(parent, { limit, filter, isPoll: true, withParent: true }, signal);
  // A server may limit the size of a page. The last one is cut to what is missing, so that the level does not grow.
  const wanted = Math.min(limit, shown.length);
  while (page.next !== undefined && page.nodes.length < wanted) {
    const request = { cursor: page.next, limit: wanted - page.nodes.length, filter, isPoll: true };
    const more = await sessions.children(parent, request, signal);
    const nodes = [...page.nodes, ...more.nodes];
    const skipped = page.coverage.gaps.filter(({ state }) => state === "final");
    page = {
      ...page,
      nodes,
      next: more.next,
      left: more.left,
      coverage: coverageOf(nodes.length, ...skipped, ...more.coverage.gaps),
    };
    if (more.nodes.length === 0) break;
  }
  if (keep.length === 0 || (hasAllRows(page) && !filter)) return { page, kept: [] };
  const listed = new Set(page.nodes.map(({ address }) => formatAddress(address)));
  const outside = keep.filter((address) => !listed.has(formatAddress(address))).slice(0, MAX_KEPT_ROWS);
  const found = await Promise.all(outside.map((address) => sessions.find(address, signal)));
  return { page, kept: found.filter((node) => node !== undefined) };
}

/** Whether an item that is in neither this page nor those before it does not exist. */
export const hasAllRows = ({ coverage, next, listedAt }: Page): boolean =>
  isComplete(coverage) && next === undefined && listedAt === undefined;
