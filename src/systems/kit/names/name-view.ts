import { segment, segmentBytes } from "../../../core/address";
import type { PageRequest } from "../../../core/contract/system";
import { inSlices } from "../../../core/deadline";
import { nameMatcher } from "../../../core/names/stored-forms";
import { RecentCache } from "../recent-cache";
import { compareBytes } from "./arena";
import { firstAfter, type Level, type Names, type Namespace, namespaceIn, walkLevel } from "./level";
import { invalidCursor, type LevelPage, selectTreePage } from "./tree-page";

/** An immutable snapshot of sorted names, with cached levels. */
export class NameView {
  /** the recently listed levels, since several can be open and paged through at once */
  private readonly levels = new RecentCache<Level>(Number.POSITIVE_INFINITY, 6);
  private readonly filtered = new RecentCache<NameView>(Number.POSITIVE_INFINITY, 2);

  constructor(readonly names: Names) {}

  /** A view of the names that match a filter; this view if the filter is empty. */
  async matching(filter: string | undefined, signal: AbortSignal): Promise<NameView> {
    const wanted = filter?.trim().toLowerCase();
    if (!wanted) return this;
    return this.filtered.load(wanted, signal, async () => {
      return new NameView(await inSlices(filterNames(this.names, wanted), signal));
    });
  }

  /**
   * One page of the level below `prefix`. Programs get namespaces first, then names, each sorted by their bytes.
   * @param delimiter separates the parts of a name; if it is empty, there are no namespaces
   */
  async page(
    prefix: Uint8Array,
    delimiter: Uint8Array,
    request: Pick<PageRequest, "cursor" | "limit" | "filter" | "isTree">,
    signal: AbortSignal,
  ): Promise<LevelPage> {
    const key = [prefix, delimiter].map((part) => Buffer.from(part).toString("hex")).join("/");
    const walk = () => inSlices(walkLevel(this.names, prefix, delimiter), signal);
    const level = await this.levels.load(key, signal, walk);
    if (request.isTree) return inSlices(selectTreePage(this.names, level, prefix.length, delimiter, request), signal);
    const { cursor, limit } = request;
    const rows = new Rows(this.names, level, prefix.length, delimiter);
    const begin = cursor === undefined ? 0 : rows.after(cursor);
    const end = Math.min(rows.length, begin + Math.max(1, limit));
    return {
      rows: range(begin, end).map((row) => (row < rows.namespaces ? rows.namespace(row) : rows.name(row))),
      ...(end < rows.length ? { next: rows.cursor(end - 1) } : {}),
      left: rows.length - end,
    };
  }
}

const range = (begin: number, end: number): number[] =>
  Array.from({ length: Math.max(0, end - begin) }, (_, index) => begin + index);

/**
 * The rows of a level by number. A cursor contains the last row that was shown, so that it stays valid when rows are
 * added or removed.
 */
class Rows {
  constructor(
    private readonly all: Names,
    private readonly level: Level,
    private readonly above: number,
    private readonly delimiter: Uint8Array,
  ) {}

  get namespaces(): number {
    return this.level.begins.length;
  }

  get length(): number {
    return this.namespaces + this.level.keys.length;
  }

  namespace(row: number): Namespace {
    return namespaceIn(this.all, this.level, row, this.above, this.delimiter);
  }

  /** The name in a row. It is a copy, because it is still used after the index has been replaced. */
  name(row: number): Buffer {
    return Buffer.from(this.all.arena.name(this.level.keys[row - this.namespaces] ?? 0));
  }

  cursor(row: number): string {
    return row < this.namespaces ? `n/${segment(this.namespace(row).prefix)}` : `k/${segment(this.name(row))}`;
  }

  after(cursor: string): number {
    const [, kind, escaped] = /^([nk])\/(.+)$/s.exec(cursor) ?? [];
    if (kind === undefined || escaped === undefined) throw invalidCursor(cursor);
    const last = segmentBytes(escaped);
    if (kind === "n") return firstAfter(this.namespaces, (row) => compareBytes(this.namespace(row).prefix, last) > 0);
    const { keys } = this.level;
    return (
      this.namespaces + firstAfter(keys.length, (row) => compareBytes(this.all.arena.name(keys[row] ?? 0), last) > 0)
    );
  }
}

/** Number of names after which the generator yields. */
const STEP = 1024;

/** Finds the matching names. The filter is compared with the whole name, as it is shown or in its readable form. */
export function* filterNames({ arena, order }: Names, filter: string, max = order.length): Generator<void, Names> {
  const matches = nameMatcher(filter);
  const kept = new Uint32Array(max);
  let size = 0;
  for (let i = 0; i < order.length && size < max; i++) {
    const position = order[i] ?? 0;
    if (matches(arena.name(position))) kept[size++] = position;
    if (i % STEP === STEP - 1) yield;
  }
  return { arena, order: kept.slice(0, size) };
}
