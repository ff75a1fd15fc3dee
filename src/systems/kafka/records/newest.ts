import { DelayFailure } from "../client/delays";
import { greater, lesser } from "../client/offsets";
import type { Entry, LogReader, Piece, RecordEntry, UnreadableEntry } from "../client/records/log";

/** The entries that are shown as rows: all but transaction markers. */
export type NewestEntry = RecordEntry | UnreadableEntry;

export interface Newest {
  /** newest first */
  readonly entries: readonly NewestEntry[];
  /** there may be older records: ask again for those before this offset */
  readonly before?: bigint;
  /** set with `before` */
  readonly surplus?: Surplus;
}

/** What a page has read beyond its last record. */
export interface Surplus {
  /** newest first: all entries from `from` up to the page */
  readonly entries: readonly NewestEntry[];
  readonly from: bigint;
  /** average bytes per offset */
  readonly density: number | undefined;
}

export interface Span {
  /** the first offset in the log */
  readonly start: bigint;
  /** the offset after the last wanted one */
  readonly before: bigint;
  readonly limit: number;
  /** of the page that ended at `before` */
  readonly surplus?: Surplus;
}

/** bytes of the first read in a window, and the maximum; each read is twice as large as the last */
const PIECE = [256 * 1024, 2 * 1024 * 1024] as const;
/** requested beyond the estimated size of a window, so that one request is usually enough */
const SPARE_BYTES = 8 * 1024;
/** bytes after which a window is narrowed, and a page is full */
const WINDOW_BYTES = 8 * 1024 * 1024;
const PAGE_BYTES = 16 * 1024 * 1024;

/**
 * The last `limit` records before an offset. Offsets have gaps because of compaction and transaction markers. So
 * windows of offsets are read further and further back, wider if they contain little and narrower if they contain
 * much. A page may be shorter if the records are large.
 */
export async function newest(log: LogReader, span: Span): Promise<Newest> {
  const { start, limit, surplus } = span;
  const isInLog = (entry: NewestEntry) => (entry.is === "unreadable" ? entry.last : entry.offset) >= start;
  const entries = surplus?.entries.filter(isInLog) ?? [];
  let density = surplus?.density;
  let floor = start;
  let upper = surplus?.from ?? span.before;
  let width = BigInt(limit);
  let bytes = 0;
  while (upper > floor && entries.length < limit && (bytes < PAGE_BYTES || !entries.length)) {
    const lower = greater(upper - width, floor);
    const window = await readWindow(log, lower, upper, density).catch(
      async (error: unknown): Promise<Window | undefined> => {
        if (!(error instanceof DelayFailure)) throw error;
        // The page ends early, and the next one tries again.
        if (entries.length) return undefined;
        const local = (await log.localStart?.()) ?? upper;
        if (local <= lower || local >= upper) throw error;
        floor = local;
        return { entries: [], bytes: 0, narrower: upper - local };
      },
    );
    if (!window) break;
    if (window.narrower === 0n) return { entries };
    bytes += window.bytes;
    if (window.narrower !== undefined) {
      width = window.narrower;
      continue;
    }
    density = window.density ?? density;
    for (const entry of window.entries.toReversed()) if (isInLog(entry)) entries.push(entry);
    // The first batch is read whole, even if it begins before the window.
    upper = lesser(entries.at(-1)?.offset ?? lower, lower);
    width *= 4n;
  }
  const shown = entries.slice(0, limit);
  const before = entries.length > shown.length ? (shown.at(-1)?.offset ?? upper) : upper;
  if (before <= start) return { entries: shown };
  return { entries: shown, before, surplus: { entries: entries.slice(limit), from: upper, density } };
}

interface Window {
  readonly entries: readonly NewestEntry[];
  readonly bytes: number;
  readonly density?: number;
  /** set if the window was too large or began before the log: try again with this many offsets; 0 if none is left */
  readonly narrower?: bigint;
}

async function readWindow(log: LogReader, lower: bigint, upper: bigint, expectedDensity?: number): Promise<Window> {
  const entries: NewestEntry[] = [];
  let bytes = 0;
  let step: number = PIECE[0];
  let density = expectedDensity;
  for (let at = lower; at < upper;) {
    // The bytes after `upper` are those of the previous page.
    const needed = density ? Math.ceil(Number(upper - at) * density) + SPARE_BYTES : step;
    const piece: Piece | undefined = await log.read(at, upper, Math.min(step, needed));
    // The beginning of the log was deleted in the meantime. The rest of the window may still exist.
    if (!piece) return { entries: [], bytes, narrower: (upper - at) / 2n };
    bytes += piece.bytes;
    density = piece.density;
    if (at === lower) for (const entry of piece.earlier ?? []) if (isShown(entry)) entries.push(entry);
    for (const entry of piece.entries) if (isShown(entry) && entry.offset < upper) entries.push(entry);
    at = piece.next;
    step = Math.min(step * 2, PIECE[1]);
    if (at < upper && bytes > WINDOW_BYTES && upper - lower > 1n) {
      return { entries: [], bytes, narrower: narrower(upper - lower, at - lower, bytes) };
    }
  }
  return { entries, bytes, density };
}

/** The number of offsets that should fit, estimated from what was read; less than half of the last window. */
function narrower(width: bigint, passed: bigint, bytes: number): bigint {
  const fit = (passed * BigInt(WINDOW_BYTES / 2)) / BigInt(bytes);
  return greater(lesser(fit, width / 2n), 1n);
}

const isShown = (entry: Entry): entry is NewestEntry => entry.is !== "mark";
