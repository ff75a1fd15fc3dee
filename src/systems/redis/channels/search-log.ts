import type { Gap } from "../../../core/contract/coverage";
import type {
  SearchedItem,
  SearchHit,
  SearchRequest,
  SearchSink,
  SearchStep,
  TimeSpan,
} from "../../../core/contract/search";
import { coverageOf, gap, IN_PROGRESS, searchStatus } from "../../../core/coverage";
import { TimeSlice } from "../../../core/deadline";
import { type Text, text, time } from "../../../core/text";
import type { Received, ReceivedLog } from "./received-log";

/** How a search sees the entries of a log. */
export interface EntryReader<Entry, Item extends SearchedItem> {
  createItem(entry: Entry): Item;
  /** Called only for a match, since an address takes time to build. */
  locate(entry: Entry, item: Item): Pick<SearchHit, "address" | "channel" | "command">;
}

/** The position of a search in a log. */
interface Cursor {
  readonly next: number;
  readonly dropped: number;
  /** from the entry before the first dropped one to the entry after the last */
  readonly droppedTime?: TimeSpan;
  /** when the last entry that was read had been received */
  readonly lastTime?: number;
  readonly undecided: number;
  /** why the first undecided entry is */
  readonly why?: Text;
}

const STEP_MS = 300;
const NO_RANGE = text("The range applies only while Live is off.");

/** The number of the first entry that each count has not had yet, since a step may be repeated. */
const counted = new WeakMap<SearchSink, number>();

/** One step of a search or a count in a log. */
export async function searchLog<Entry extends Received, Item extends SearchedItem>(
  log: ReceivedLog<Entry>,
  reader: EntryReader<Entry, Item>,
  request: SearchRequest,
  signal: AbortSignal,
): Promise<SearchStep> {
  const { filter, limit, follow, sink } = request;
  let { next, dropped, droppedTime, lastTime, undecided, why } = parseCursor(request.cursor);
  const { end } = log;
  const hits: SearchHit[] = [];
  const read = { records: 0, bytes: 0 };
  const slice = new TimeSlice();
  const deadline = performance.now() + STEP_MS;
  while (next < end && hits.length < limit && performance.now() < deadline) {
    const entry = log.at(next);
    const advance = entry ? 1 : log.first - next;
    next += advance;
    read.records += advance;
    if (!entry) {
      dropped += advance;
      droppedTime = { from: droppedTime?.from ?? lastTime ?? log.since ?? 0, to: log.at(next)?.time ?? Date.now() };
      continue;
    }
    lastTime = entry.time;
    if (!isInRange(entry, request)) continue;
    read.bytes += log.kind.weigh(entry);
    const item = reader.createItem(entry);
    const found = await filter.matches(item);
    const result = sink && typeof found === "string" ? await sink.prepare(item) : found;
    if (typeof result === "string")
      hits.push({
        ...reader.locate(entry, item),
        time: entry.time,
        sequence: BigInt(entry.number),
        found: result,
        item,
      });
    else if (typeof result === "object") [undecided, why] = [undecided + 1, why ?? result.why];
    else if (result && sink && entry.number >= (counted.get(sink) ?? 0)) {
      counted.set(sink, next);
      result();
    }
    if (slice.isOver) await slice.next(signal);
  }
  const coverage = coverageOf(
    next - dropped,
    next < end ? IN_PROGRESS : undefined,
    dropped ? gap(log.kind.dropped, { count: dropped, unit: "items" }) : undefined,
    why && gap(why, { count: undecided, unit: "items" }),
    ...log.gaps,
  );
  const cursor =
    follow || next < end
      ? JSON.stringify({ next, dropped, droppedTime, lastTime, undecided, why } satisfies Cursor, withoutBigints)
      : undefined;
  const progress = log.kind.describeProgress(end, time(log.since ?? Date.now()));
  const unread = droppedTime ? [droppedTime, ...log.missedTimes] : log.missedTimes;
  return { hits, searched: [], unread, progress, read, ...searchStatus(coverage, cursor, follow) };
}

/** The step for stored data while Live is on. The search that follows also reads what was received before it began. */
export const skipStored = (progress: Text, { from, to }: SearchRequest): SearchStep =>
  emptyStep(progress, from || to ? gap(NO_RANGE) : undefined);

const isInRange = ({ time }: Received, { from, to }: SearchRequest): boolean =>
  !(from && "time" in from && time < from.time) && !(to && "time" in to && time >= to.time);

const withoutBigints = (_: string, value: unknown): unknown => (typeof value === "bigint" ? String(value) : value);

/** Only panels have a log, so a cursor never comes from outside. */
const parseCursor = (cursor: string | undefined): Cursor =>
  cursor === undefined ? { next: 0, dropped: 0, undecided: 0 } : JSON.parse(cursor);

export const emptyStep = (progress: Text, why?: Gap): SearchStep => ({
  hits: [],
  searched: [],
  progress,
  read: { records: 0, bytes: 0 },
  ...searchStatus(coverageOf(0, why), undefined),
});
