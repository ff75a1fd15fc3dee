import { type Clock, inSlices, systemClock } from "../../core/deadline";
import type { Decoded } from "../../core/values/decoded";
import { formatValue } from "../../core/values/format-value";
import { GroupKey, identifyGroup } from "../../features/count/group-key";
import type { Group, GroupList, Groups } from "../../features/count/groups";
import { shortenMean } from "../../features/count/mean";
import type { GroupRow } from "../../webview/shared/count";

/** Max groups that are listed while a count reads, and when it is at rest. */
const MAX_LISTED = { reading: 200, atRest: 10_000 };
/** Min milliseconds between two lists while a count reads. */
const MIN_PAUSE_MS = 250;
/** A list scans all groups. Pausing this many times as long leaves most of the time for counting. */
const PAUSE_FACTOR = 10;
const MAX_CELL_LENGTH = 300;

export interface ListRequest {
  readonly onlyDuplicates: boolean;
  /** true: more is being counted */
  readonly isReading: boolean;
}

export interface ListedGroups extends GroupList, ListRequest {
  /** one for each of `groups` */
  readonly rows: readonly GroupRow[];
}

/** Keeps the list of a count's largest groups up to date while they change. */
export class GroupLister {
  /** the latest list; undefined until there is one */
  listed: ListedGroups | undefined;
  private wanted: ListRequest | undefined;
  private isListing = false;
  private nextAt = 0;
  private cancelTimer = () => {};
  private readonly disposed = new AbortController();

  constructor(
    private readonly groups: Groups,
    private readonly onListed: () => void,
    private readonly clock: Clock = systemClock,
  ) {}

  /** Whether `listed` has everything that was counted before the last `update`. */
  get isCurrent(): boolean {
    return !this.wanted && !this.isListing;
  }

  /** Requests a new list. While the count reads, lists are throttled. */
  update(request: ListRequest): void {
    this.wanted = request;
    this.schedule();
  }

  dispose(): void {
    this.disposed.abort();
    this.cancelTimer();
  }

  private schedule(): void {
    const { wanted } = this;
    this.cancelTimer();
    if (!wanted || this.isListing || this.disposed.signal.aborted) return;
    const isThrottled = wanted.isReading && wanted.onlyDuplicates === this.listed?.onlyDuplicates;
    const delay = isThrottled ? this.nextAt - this.clock.now() : 0;
    if (delay > 0) this.cancelTimer = this.clock.after(delay, () => this.schedule());
    else void this.list(wanted);
  }

  private async list(request: ListRequest): Promise<void> {
    const { signal } = this.disposed;
    const begin = this.clock.now();
    this.wanted = undefined;
    this.isListing = true;
    try {
      const limit = request.isReading ? MAX_LISTED.reading : MAX_LISTED.atRest;
      const list = await this.groups.list(request.onlyDuplicates ? 2 : 1, limit, signal);
      this.listed = { ...list, ...request, rows: await inSlices(buildGroupRows(list.groups), signal) };
    } catch (error) {
      if (!signal.aborted) throw error;
    }
    if (signal.aborted) return;
    this.isListing = false;
    this.nextAt = this.clock.now() + Math.max(MIN_PAUSE_MS, (this.clock.now() - begin) * PAUSE_FACTOR);
    this.schedule();
    this.onListed();
  }
}

/** The values of a listed group, by the `id` of its row. */
export const findGroupValues = (listed: ListedGroups | undefined, id: string): readonly Decoded[] | undefined =>
  listed?.groups[listed.rows.findIndex((row) => row.id === id)]?.values;

export function* buildGroupRows(groups: readonly Group[]): Generator<void, readonly GroupRow[]> {
  const key = new GroupKey();
  const isMixed = groups[0]?.values.map((_, at) =>
    groups.some(({ values }) => values[at] !== null && typeof values[at] !== "string"),
  );
  const rows: GroupRow[] = [];
  for (const group of groups) {
    const { values, count, sum = "", min, max = "" } = group;
    rows.push({
      id: identifyGroup(values, key) ?? `${rows.length}`,
      values: values.map((value, at) => formatGroupValue(value, isMixed?.[at] === true)),
      count,
      ...(min !== undefined && { figures: [sum, min, max, shortenMean(group) ?? ""] }),
    });
    yield;
  }
  return rows;
}

/**
 * A value in one line. Text is quoted where two groups would otherwise look alike.
 * @param isMixed true: other groups have values that are not text, such as 5 beside "5"
 */
function formatGroupValue(value: Decoded, isMixed: boolean): string | null {
  if (value === null) return null;
  const whole = formatValue(value, MAX_CELL_LENGTH);
  const line = whole.length > MAX_CELL_LENGTH ? `${whole.slice(0, MAX_CELL_LENGTH).toWellFormed()}…` : whole;
  return typeof value === "string" && (isMixed || /^(\s|$|null$)|\s$/.test(line)) ? JSON.stringify(line) : line;
}
