import { type Address, formatAddress } from "../../core/address";
import type { Node, Page, ShownLevel } from "../../core/contract/system";
import { coverageOf, isComplete } from "../../core/coverage";
import type { Sessions } from "../sessions";

/** The most rows outside the loaded pages that are read again. Each costs a request. */
const MAX_KEPT_ROWS = 20;

export interface Listing {
  /** All loaded pages, joined into one. */
  readonly page: Page;
  /** The rows to keep that still exist, but are not in `page`. */
  readonly kept: readonly Node[];
}

/** The rows that stay in a level although new ones have displaced them. */
export interface KeptRows {
  /** The rows that are read again by name, such as a selected one. */
  readonly addresses?: readonly Address[];
  /** The number of rows up to which the level grows, so that all of its rows stay. */
  readonly maxRows?: number;
}

/** Lists a level again, with as many rows as were loaded. */
export async function listAgain(
  sessions: Pick<Sessions, "children" | "find">,
  { parent, limit, filter, keptFolders, nodes: shown }: ShownLevel,
  { addresses: keep = [], maxRows = 0 }: KeptRows,
  signal: AbortSignal,
): Promise<Listing> {
  const common = { filter, keptFolders, shownIn: "sidebar" as const, isPoll: true };
  let page = await sessions.children(parent, { ...common, limit, withParent: true }, signal);
  // A server may limit the size of a page. The last one is cut to what is missing, so that the level does not grow.
  const wanted = Math.min(limit, shown.length);
  while (page.next !== undefined) {
    const room = maxRows - page.nodes.length;
    const displaced = room > 0 ? Math.min(room, countDisplaced(shown, page)) : 0;
    const missing = Math.max(wanted - page.nodes.length, displaced);
    if (missing <= 0) break;
    const more = await sessions.children(parent, { ...common, cursor: page.next, limit: missing }, signal);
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
  const listed = listIds(page);
  const outside = keep.filter((address) => !listed.has(formatAddress(address))).slice(0, MAX_KEPT_ROWS);
  const found = await Promise.all(outside.map((address) => sessions.find(address, signal)));
  return { page, kept: found.filter((node) => node !== undefined) };
}

const listIds = ({ nodes }: Page): ReadonlySet<string> => new Set(nodes.map(({ address }) => formatAddress(address)));

/** The number of shown rows after the last one that a page has, less the new ones that may have replaced them. */
function countDisplaced(shown: readonly Node[], page: Page): number {
  const listed = listIds(page);
  const ids = shown.map(({ address }) => formatAddress(address));
  const last = ids.findLastIndex((id) => listed.has(id));
  if (last < 0) return shown.length;
  const position = page.nodes.findLastIndex(({ address }) => formatAddress(address) === ids[last]);
  return shown.length - last - (page.nodes.length - position);
}

/** Whether a listing ends with this page and is complete, so that an item which it lacks does not exist. */
export const hasAllRows = ({ coverage, next, listedAt }: Page): boolean =>
  isComplete(coverage) && next === undefined && listedAt === undefined;
