import { TimeSlice } from "../../../core/deadline";
import { Budget, DecodeError, isDamage } from "../../budget";
import { NEW_ARRAYS, Scratch } from "../../scratch";
import { MAX_ROW_BYTES } from "../row-budget";
import { type OrcVector, openColumns } from "./columns";
import { type OrcFile, openStripe, type StripeCall, type StripeRange } from "./stripe";

const [FIRST_BATCH_ROWS, MAX_BATCH_ROWS] = [1_024, 32_768];
/** The memory that a batch should take, judged by the one before it. */
const BATCH_BYTES = 3 * 1024 * 1024;
/** A batch that fails is read again in so many parts. */
const RETRY_PARTS = 32;

/** What is read of a stripe. */
export interface Selection {
  /** the ids of the top-level columns */
  readonly roots: readonly number[];
  /** these, and the ids of the wanted columns inside them */
  readonly ids: readonly number[];
  /** true: a batch is only valid until the next one is read */
  readonly isTransient: boolean;
  /** true: damage fails its whole batch. Otherwise, all rows before it are read. */
  readonly stopsEarly: boolean;
}

/** The rows of a stripe from `first` to before `end`. */
export interface StripeBatch {
  readonly first: number;
  readonly end: number;
  readonly vectors: ReadonlyMap<number, OrcVector>;
}

const START: StripeBatch = { first: 0, end: 0, vectors: new Map() };

/** Reads a stripe in batches, for one caller at a time. Going back starts it again. */
export class StripeCursor implements StripeCall {
  private batch = START;
  private read: ReturnType<typeof openColumns> | undefined;
  private size = FIRST_BATCH_ROWS;
  /** From each of these rows on, batches are smaller, since a larger one has failed there. */
  private readonly caps: { readonly row: number; readonly size: number }[] = [];
  /** the first row that cannot be read */
  private failure: { readonly row: number; readonly error: DecodeError } | undefined;
  private readonly slice = new TimeSlice();
  private readonly scratch = new Scratch();

  constructor(
    private readonly file: OrcFile,
    private readonly range: StripeRange,
    private readonly selection: Selection,
    public signal: AbortSignal,
  ) {}

  pause(): Promise<void> | undefined {
    return this.slice.isOver ? this.slice.next(this.signal) : undefined;
  }

  /** The batch that has `row`. @param until the end of the rows that the caller will need */
  async seek(row: number, until: number): Promise<StripeBatch> {
    if (row < this.batch.first) this.rewind();
    while (row >= this.batch.end) {
      if (this.failure && row >= this.failure.row) throw this.failure.error;
      await this.pause();
      const { file, range, selection } = this;
      this.read ??= openColumns(
        await openStripe(file, range, new Set(selection.ids), until / range.rows, this),
        selection.roots,
      );
      await this.advance(this.read, until);
    }
    return this.batch;
  }

  private async advance(read: ReturnType<typeof openColumns>, until: number): Promise<void> {
    const { scratch, selection } = this;
    const first = this.batch.end;
    const caps = this.caps.map(({ row, size }) => (first < row ? row - first : size));
    const count = Math.min(this.size, Math.max(until - first, first), this.range.rows - first, ...caps);
    // A batch has the limits of one row. It pauses, so it needs none for its time.
    const budget = new Budget({ unpacked: MAX_ROW_BYTES, time: Number.POSITIVE_INFINITY });
    scratch.reset();
    try {
      const vectors = await read(count, { budget, arrays: selection.isTransient ? scratch : NEW_ARRAYS });
      this.batch = { first, end: first + count, vectors };
      this.size = Math.min(MAX_BATCH_ROWS, Math.ceil((count * BATCH_BYTES) / (MAX_ROW_BYTES - budget.room)));
    } catch (error) {
      this.rewind();
      if (!(error instanceof DecodeError)) throw error;
      if (count === 1 || (selection.stopsEarly && isDamage(error))) this.failure = { row: first, error };
      else this.caps.push({ row: first, size: Math.ceil(count / RETRY_PARTS) });
    }
  }

  private rewind(): void {
    this.batch = START;
    this.read = undefined;
    this.size = FIRST_BATCH_ROWS;
  }
}
