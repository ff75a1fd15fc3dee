import type { RemoteFile } from "../table";
import type { ByteRange, Step, Steps } from "./steps";

/** The bytes of one request. */
export interface Piece {
  readonly start: number;
  readonly end: number;
  readonly step: number;
  /** The last read in the range that the piece was cut from. A piece of whole ranges has none. */
  readonly lastRead?: { start: number; end: number };
  /** Undefined until the piece is requested, and again after a request has failed. */
  bytes?: Promise<Uint8Array>;
  isReached?: boolean;
}

/** The key of a plan that reads all of a file. */
export const SEQUENTIAL = "";

export const MAX_PIECE_BYTES = 1024 * 1024;
/** Text is parsed so fast that smaller requests would add much to the time on a near server. */
const SEQUENTIAL_PIECE_BYTES = 2 * MAX_PIECE_BYTES;
const MIN_PIECE_BYTES = 64 * 1024;
/** The first pieces of a read grow from this size, so that an early match costs little. */
const FIRST_PIECE_BYTES = 256 * 1024;
/** Each range of a step keeps the piece that it is in, so a step with many ranges gets smaller pieces. */
const MAX_REACHED_BYTES = 16 * 1024 * 1024;
/** The bytes between two small ranges that are fetched along with them. A request of its own would take longer. */
export const MAX_GAP_BYTES = 64 * 1024;
/** A reader asks again for the record or page that its last read has cut off. */
const MAX_REREAD_BYTES = 512 * 1024;

/** The pieces of one file that a reader has not yet passed. They are planned a step at a time. */
export class FilePlan {
  /** The pieces in the order in which they will be needed. */
  pieces: readonly Piece[] = [];
  /** Undefined while the file is being opened. */
  file: RemoteFile | undefined;
  isComplete = false;
  /** The step that is being planned. */
  extending: Promise<void> | undefined;
  /** The offset after the last planned range. */
  end = 0;
  private planned = 0;
  private readonly steps: AsyncIterator<Step>;

  /**
   * @param key Tells the plans of different readings of a file apart.
   * @param isFirst True if a read that may stop early begins with this plan.
   */
  constructor(
    readonly key: string,
    steps: Steps,
    private readonly isFirst: boolean,
  ) {
    this.steps = iterate(steps);
  }

  /** Plans the next step. A failure ends the plan: the reader then reads for itself, and reports what is wrong. */
  extend(): Promise<void> {
    this.extending ??= this.steps
      .next()
      .catch(() => undefined)
      .then((next) => {
        this.extending = undefined;
        if (!next || next.done) this.isComplete = true;
        else this.add(next.value);
      });
    return this.extending;
  }

  /** Returns the pieces that overlap a read, by their offsets, and forgets those that the reader is done with. */
  take(start: number, end: number): readonly Piece[] {
    const taken = this.pieces
      .filter((piece) => piece.start < end && start < piece.end)
      .sort((one, other) => one.start - other.start);
    const keptFrom = new Map<Piece["lastRead"], number>();
    for (const { lastRead } of taken) {
      if (!lastRead || keptFrom.has(lastRead)) continue;
      // After a jump, the reader may come back: Parquet reads a dictionary after the header of the page behind it.
      keptFrom.set(lastRead, start > lastRead.end ? lastRead.start : end - MAX_REREAD_BYTES);
      Object.assign(lastRead, { start, end });
    }
    const step = taken[0]?.step ?? 0;
    this.pieces = this.pieces.filter((piece) => piece.step >= step && piece.end > (keptFrom.get(piece.lastRead) ?? 0));
    return taken;
  }

  private add(ranges: Step): void {
    const step = this.planned++;
    const large = ranges.filter(({ start, end }) => end - start > MIN_PIECE_BYTES).length;
    const usualBytes = this.key === SEQUENTIAL ? SEQUENTIAL_PIECE_BYTES : MAX_PIECE_BYTES;
    const maxBytes = Math.max(MIN_PIECE_BYTES, Math.min(usualBytes, Math.ceil(MAX_REACHED_BYTES / large)));
    const firstBytes = this.isFirst && step === 0 ? FIRST_PIECE_BYTES : maxBytes;
    const added: { readonly piece: Piece; readonly share: number }[] = [];
    for (const { start, end, bytes } of joinSmallRanges(ranges, maxBytes, this.file?.tailOffset ?? 0)) {
      if (bytes || end - start <= maxBytes) {
        added.push({ piece: { start, end, step, bytes: bytes && Promise.resolve(bytes) }, share: 0 });
        continue;
      }
      const lastRead = { start, end: start };
      for (let at = start; at < end;) {
        const length = Math.min(maxBytes, Math.max(firstBytes, at - start));
        // A small rest is not worth a request.
        const next = end - at - length < length / 4 ? end : at + length;
        added.push({ piece: { start: at, end: next, step, lastRead }, share: (at - start) / (end - start) });
        at = next;
      }
    }
    for (const { end } of ranges) if (end > this.end) this.end = end;
    this.pieces = [...this.pieces, ...added.sort((one, other) => one.share - other.share).map(({ piece }) => piece)];
  }
}

async function* iterate(steps: Steps): AsyncGenerator<Step> {
  yield* steps;
}

/** Sorts ranges, and joins small neighbors. Those of a damaged file may overlap, or lie outside it. */
function joinSmallRanges(ranges: Step, maxBytes: number, maxEnd: number): Step {
  const joined: ByteRange[] = [];
  for (const range of ranges.toSorted((one, other) => one.start - other.start)) {
    const last = joined.at(-1);
    const start = Math.max(range.start, last?.end ?? 0);
    const end = Math.min(range.end, maxEnd);
    if (!(start < end)) continue;
    if (range.bytes) joined.push({ start, end, bytes: range.bytes.subarray(start - range.start, end - range.start) });
    else if (last && !last.bytes && start - last.end <= MAX_GAP_BYTES && end - last.start <= maxBytes)
      joined[joined.length - 1] = { start: last.start, end };
    else joined.push({ start, end });
  }
  return joined;
}
