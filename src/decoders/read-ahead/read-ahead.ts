// Keeps a slow link busy during a long read of remote files. A DataNode closes its connection after each response, so
// every range costs two round trips, in which other ranges must be arriving.
//
// 1. The reader of a table starts a `ReadAhead`, and passes its signal to the scan.
// 2. The format says which ranges it will read (`expectRanges`), and a directory does so for its next files.
// 3. The ranges are cut into pieces, which are requested in the order in which they will be needed.
// 4. The file (`withReadAhead`) serves reads that have this signal from the pieces. It reads whatever they lack as usual,
//    so a wrong plan costs time, but changes no result. Reads with another signal, as for a page of rows, pass by.

import { combineSignals } from "../../core/activity";
import { usesShortcuts } from "../../core/shortcuts";
import type { ByteSource, RemoteFile } from "../table";
import { FilePlan, MAX_PIECE_BYTES, type Piece, SEQUENTIAL } from "./file-plan";
import type { Step, Steps } from "./steps";

/** The most bytes that are requested or waiting before the reader reaches them. They last 13 s at 20 Mbit/s. */
const MAX_AHEAD_BYTES = 32 * 1024 * 1024;
const MAX_REQUESTS = 8;
/** No further request starts while this much is under way, since each one takes a share of the link from a click. */
const MAX_REQUESTED_BYTES = 5 * MAX_PIECE_BYTES;
/** The most files whose metadata is read at the same time. */
const MAX_EXTENDING_PLANS = 4;
const SEQUENTIAL_STEP_BYTES = 16 * MAX_PIECE_BYTES;

const bySignal = new WeakMap<AbortSignal, ReadAhead>();

export const findReadAhead = (signal: AbortSignal): ReadAhead | undefined => bySignal.get(signal);

/**
 * Runs a read whose ranges may be fetched ahead. The requests that are under way at its end are canceled.
 * @param readsToEnd True if the caller will not stop early, so that nothing is fetched in vain.
 */
export async function* readingAhead<Item>(
  signal: AbortSignal,
  read: (signal: AbortSignal) => AsyncIterable<Item> | undefined,
  readsToEnd = false,
): AsyncGenerator<Item> {
  const own = combineSignals(signal);
  const ahead = new ReadAhead(signal, readsToEnd);
  if (usesShortcuts()) bySignal.set(own, ahead);
  try {
    yield* read(own) ?? [];
  } finally {
    bySignal.delete(own);
    ahead.close();
  }
}

/**
 * A file whose reads take part in a `ReadAhead`.
 * @param isSequential True if its format is read from front to back, so that it need not announce its ranges.
 */
export function withReadAhead(source: ByteSource, isSequential: boolean): ByteSource {
  const { remote } = source;
  if (!remote) return source;
  return {
    ...source,
    read(offset, length, signal, spare) {
      const ahead = bySignal.get(signal);
      if (!ahead) return source.read(offset, length, signal, spare);
      if (isSequential) ahead.expect(remote, SEQUENTIAL, listSequentialSteps(offset, remote));
      const readDirectly = (start: number, end: number) => remote.read(start, end - start, signal);
      return ahead.read(remote, { start: offset, end: Math.min(source.size, offset + length), spare }, readDirectly);
    },
  };
}

/** Announces the ranges that will be read with this signal, unless a plan with this key has already done so. */
export function expectRanges(
  { remote }: ByteSource,
  key: string,
  listSteps: (signal: AbortSignal) => Steps,
  signal: AbortSignal,
): void {
  const ahead = bySignal.get(signal);
  if (remote) ahead?.expect(remote, key, listSteps(ahead.signal));
}

export function* listSequentialSteps(offset: number, { tailOffset }: RemoteFile): Generator<Step> {
  for (let start = offset; start < tailOffset; start += SEQUENTIAL_STEP_BYTES)
    yield [{ start, end: start + SEQUENTIAL_STEP_BYTES }];
}

interface Read {
  readonly start: number;
  readonly end: number;
  readonly spare: Uint8Array | undefined;
}

export class ReadAhead {
  private current: FilePlan | undefined;
  /** The plans of the next files, in their order. */
  private later: readonly FilePlan[] = [];
  private readonly closing = new AbortController();
  private combined: AbortSignal | undefined;
  private requests = 0;
  private requestedBytes = 0;
  /** The bytes that the reader has reached. If it may stop early, no more than these are fetched ahead. */
  private reachedBytes = 0;
  /** True from a failed request until the reader gets a piece again. */
  private isHalted = false;

  constructor(
    private readonly outer: AbortSignal,
    readonly readsToEnd: boolean,
  ) {}

  /** The signal for requests that are made ahead. It ends with the read. */
  get signal(): AbortSignal {
    this.combined ??= combineSignals(this.outer, this.closing.signal);
    return this.combined;
  }

  /** Makes this the file that is being read. */
  expect(file: RemoteFile, key: string, steps: Steps): void {
    const index = this.later.findIndex((plan) => plan.file === file);
    const known = this.current?.file === file ? this.current : this.later[index];
    this.current = known?.key === key ? known : new FilePlan(key, steps, this.reachedBytes === 0 && !this.readsToEnd);
    this.current.file = file;
    this.later = this.later.slice(index + 1);
  }

  /** Adds a file that will be read after the others. */
  expectLater(opening: Promise<ByteSource | undefined>, key: string, listSteps: (source: ByteSource) => Steps): void {
    async function* listLater(): AsyncGenerator<Step> {
      const source = await opening;
      if (source?.remote) yield* listSteps(source);
    }
    const plan = new FilePlan(key, listLater(), false);
    void opening.then((source) => {
      plan.file = source?.remote;
      if (!plan.file) this.later = this.later.filter((other) => other !== plan);
    });
    this.later = [...this.later, plan];
    this.fill();
  }

  async read(
    file: RemoteFile,
    { start, end, spare }: Read,
    readDirectly: (start: number, end: number) => Promise<Uint8Array>,
  ): Promise<Uint8Array> {
    const plan = this.current;
    if (plan?.file !== file || start >= end) return readDirectly(start, Math.max(start, end));
    while (plan.end < end && !plan.isComplete) await plan.extend();
    const parts: { readonly length: number; readonly bytes: Promise<Uint8Array> }[] = [];
    let at = start;
    const addUntil = (until: number, read: typeof readDirectly) => {
      if (at < until) parts.push({ length: until - at, bytes: read(at, until) });
      at = Math.max(at, until);
    };
    for (const piece of plan.take(start, end)) {
      addUntil(piece.start, readDirectly);
      addUntil(Math.min(end, piece.end), (from, to) =>
        this.reach(file, piece).then(
          (bytes) => bytes.subarray(from - piece.start, to - piece.start),
          // A decompressor may still wait for a piece when its scan ends, and serve a later read with it.
          (error: unknown) => (this.closing.signal.aborted ? readDirectly(from, to) : Promise.reject(error)),
        ),
      );
    }
    addUntil(end, readDirectly);
    this.fill();
    const received = await Promise.all(parts.map(({ bytes }) => bytes));
    this.isHalted = false;
    const short = received.findIndex(({ length }, index) => length !== parts[index]?.length);
    return joinBytes(short < 0 ? received : received.slice(0, short + 1), spare);
  }

  close(): void {
    this.current = undefined;
    this.later = [];
    if (this.combined) this.closing.abort();
  }

  private reach(file: RemoteFile, piece: Piece): Promise<Uint8Array> {
    if (!piece.isReached) this.reachedBytes += piece.end - piece.start;
    piece.isReached = true;
    return piece.bytes ?? this.request(file, piece);
  }

  private request(file: RemoteFile, piece: Piece): Promise<Uint8Array> {
    const length = piece.end - piece.start;
    this.requests++;
    this.requestedBytes += length;
    piece.bytes = file.read(piece.start, length, this.signal);
    void piece.bytes
      .catch(() => {
        // The reader tries the piece again when it gets there, which may be after a long pause.
        piece.bytes = undefined;
        this.isHalted = true;
      })
      .then(() => {
        this.requests--;
        this.requestedBytes -= length;
        this.fill();
      });
    return piece.bytes;
  }

  /** Requests the next pieces, as far as the limits allow. */
  private fill(): void {
    if (this.isHalted || this.outer.aborted) return;
    let room = this.readsToEnd ? MAX_AHEAD_BYTES : Math.min(MAX_AHEAD_BYTES, this.reachedBytes);
    let extending = 0;
    for (const plan of this.current ? [this.current, ...this.later] : this.later) {
      for (const piece of plan.pieces) {
        if (piece.isReached) continue;
        room -= piece.end - piece.start;
        if (room < 0) return;
        // The pieces of a later file wait for the plan of an earlier one, whose room they would take.
        if (piece.bytes || !plan.file || extending > 0) continue;
        if (this.requests >= MAX_REQUESTS || this.requestedBytes >= MAX_REQUESTED_BYTES) return;
        void this.request(plan.file, piece);
      }
      if (plan.isComplete) continue;
      if (!plan.extending) void plan.extend().then(() => this.fill());
      if (++extending >= MAX_EXTENDING_PLANS) return;
    }
  }
}

function joinBytes(parts: readonly Uint8Array[], spare: Uint8Array | undefined): Uint8Array {
  if (parts.length === 1 && parts[0]) return parts[0];
  const total = parts.reduce((sum, { length }) => sum + length, 0);
  const target = spare ?? Buffer.allocUnsafeSlow(total);
  let at = 0;
  for (const part of parts) {
    target.set(part, at);
    at += part.length;
  }
  return target.subarray(0, total);
}
