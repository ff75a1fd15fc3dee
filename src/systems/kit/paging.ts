import type { Node, Page, PageRequest } from "../../core/contract/system";
import { coverageOf } from "../../core/coverage";
import { Failure } from "../../core/failure";
import { nameMatcher } from "../../core/names/stored-forms";
import { advise, text } from "../../core/text";
import { SortedRows, type TreePosition, toPosition } from "./tree-order";

export interface Piece<T> {
  readonly items: readonly T[];
  readonly next?: string;
  readonly left?: number;
}

/**
 * One page of a complete list. The cursor is the key of the last row, so that it stays valid when rows are added or
 * removed.
 * @param items sorted by their keys, as `compare` orders them
 */
export function slicePage<T>(
  items: readonly T[],
  request: Pick<PageRequest, "cursor" | "limit">,
  getKey: (item: T) => string,
  compare = compareNames,
): Piece<T> {
  const { cursor, limit } = request;
  const begin = cursor === undefined ? 0 : items.findIndex((item) => compare(getKey(item), cursor) > 0);
  if (begin < 0) return { items: [] };
  const piece = items.slice(begin, begin + Math.max(1, limit));
  const left = items.length - begin - piece.length;
  const last = piece.at(-1);
  return left > 0 && last !== undefined ? { items: piece, next: getKey(last), left } : { items: piece };
}

export type NamePageRequest = Pick<PageRequest, "cursor" | "limit" | "filter" | "shownIn">;

/** The order of each list that is being paged through, with the filter that it was ranked for. */
const orders = new WeakMap<readonly unknown[], { readonly exact?: string; readonly rows: SortedRows }>();

/**
 * Like `slicePage`, for an unsorted list of names. The name that equals the filter comes first, and the others are in the
 * order of `comparePositions`. A caller that passes the same array for each page has it sorted only once.
 */
export function sliceNames<T>(items: readonly T[], request: NamePageRequest, getName: (item: T) => string): Piece<T> {
  const { cursor, limit } = request;
  const exact = request.filter?.trim().toLowerCase();
  const locate = (name: string) => toPosition(exact && name.toLowerCase() === exact ? 0 : 1, Buffer.from(name));
  let order = orders.get(items);
  if (!order || order.exact !== exact) {
    const positions = items.map((item) => locate(getName(item)));
    order = { exact, rows: new SortedRows(items.length, (index) => positions[index] as TreePosition) };
    orders.set(items, order);
  }
  const paging = order.rows.page(cursor === undefined ? undefined : locate(cursor), limit);
  let step = paging.next();
  while (!step.done) step = paging.next();
  const { indexes, left } = step.value;
  const piece = indexes.map((index) => items[index] as T);
  const last = piece.at(-1);
  return left > 0 && last !== undefined ? { items: piece, next: getName(last), left } : { items: piece };
}

/** A name for `sliceNames` that sorts by a digit first. The space keeps that apart from a number in the name. */
export const rankName = (rank: number, name: string): string => `${rank} ${name}`;

/** Marks the cursors of a list that was sorted here. Those of a server's pages begin with a digit. */
const SORTED = "sorted/";
/** How many times `maxItems` a sorted list may grow to between two of its pages. */
const MAX_GROWTH = 4;

/**
 * One page of a list that the server pages in its own order. If it is shown, a list of up to `maxItems` is read completely
 * and passed to `sliceNames`. The first page decides, so that the order does not change while a list grows.
 * @returns the page, with the other members of the last piece that was read
 */
export async function sliceServerList<T, P extends Piece<T>>(
  request: NamePageRequest,
  maxItems: number,
  getName: (item: T) => string,
  read: (request: Pick<PageRequest, "cursor" | "limit">) => Promise<P>,
): Promise<P> {
  const { cursor, limit, shownIn } = request;
  const after = cursor?.startsWith(SORTED) ? cursor.slice(SORTED.length) : undefined;
  if (!shownIn || (cursor !== undefined && after === undefined)) return read({ cursor, limit });
  let piece = await read({ cursor: undefined, limit });
  const all = [...piece.items];
  if (after === undefined && piece.next !== undefined && all.length + (piece.left ?? maxItems) > maxItems) return piece;
  while (piece.next !== undefined) {
    if (all.length > MAX_GROWTH * maxItems)
      throw new Failure({
        code: "changed",
        what: text("The list has grown too long to be sorted."),
        fix: advise(text("Refresh the list."), { outside: "Try again." }),
      });
    piece = await read({ cursor: piece.next, limit: maxItems });
    all.push(...piece.items);
  }
  const { items, next, left } = sliceNames(all, { ...request, cursor: after }, getName);
  return { ...piece, items, next: next === undefined ? undefined : SORTED + next, left };
}

/** Compares by code units, regardless of locale, as Kafka's own tools do. */
export const compareNames = (one: string, other: string): number => (one < other ? -1 : one > other ? 1 : 0);

/** Without a filter, this is the same array, whose order `sliceNames` may know. */
export function filtered<T>(
  items: readonly T[],
  filter: string | undefined,
  getName: (item: T) => string,
): readonly T[] {
  if (!filter?.trim()) return items;
  const matches = nameMatcher(filter);
  return items.filter((item) => matches(getName(item)));
}

/** Builds a page with the cursor from `slicePage`. Without a cursor, the page is the whole list. */
export const buildPage = (nodes: readonly Node[], { next, left }: Omit<Piece<unknown>, "items"> = {}): Page => ({
  nodes,
  ...(next === undefined ? {} : { next, left }),
  coverage: coverageOf(nodes.length),
});

/** One page of a few rows that are always the same, in their given order. */
export function fixedPage(nodes: readonly Node[], request: Pick<PageRequest, "cursor" | "limit">): Page {
  const piece = slicePage(nodes, request, (node) => String(nodes.indexOf(node)), compareNumbers);
  return buildPage(piece.items, piece);
}

export const compareNumbers = (one: string, other: string): number => Number(one) - Number(other);
