import { count, duration, size, type Text, text } from "../core/text";

/** Why bytes are not of a format. `at` is the first byte that does not fit. */
export class DecodeError extends Error {
  constructor(
    readonly why: Text,
    readonly at?: number,
  ) {
    // Detection tries many formats on each value, and a stack would cost more than the attempt.
    const { stackTraceLimit } = Error;
    const message = JSON.stringify(why);
    Error.stackTraceLimit = 0;
    super(message);
    Error.stackTraceLimit = stackTraceLimit;
    this.name = "DecodeError";
  }
}

/** What is decoded may be of the format, but it is too much. Whoever tries several formats stops here. */
export class LimitError extends DecodeError {}

/** A limit of the runtime: it has no decoder for bytes that may well be valid. */
export class MissingCodecError extends LimitError {}

/** The bytes end inside a structure. What precedes the end may be valid. */
export class TruncatedError extends DecodeError {}

export const decompressedTooLarge = (maxBytes: number): LimitError =>
  new LimitError(text("The decompressed size exceeds the decoding limit of {0}.", size(maxBytes)));
export const blockTooLarge = (maxBytes: number): LimitError =>
  new LimitError(text("A block of the file exceeds the decoding limit of {0}.", size(maxBytes)));
export const metadataTooLarge = (maxBytes: number): LimitError =>
  new LimitError(text("The metadata of the file exceeds the decoding limit of {0}.", size(maxBytes)));
export const rowTooLarge = (maxBytes: number): LimitError =>
  new LimitError(text("A row exceeds the decoding limit of {0}.", size(maxBytes)));
export const nestedTooDeeply = (maxDepth: number): LimitError =>
  new LimitError(text("Its values are nested too deeply: the limit is {0} levels.", maxDepth));

export const checksumMismatch = (at?: number): DecodeError =>
  new DecodeError(text("The data is corrupt: its checksum does not match."), at);

/** Whether the bytes are invalid, as opposed to too large or unavailable. */
export const isDamage = (error: unknown): error is DecodeError =>
  error instanceof DecodeError && !(error instanceof LimitError);

/** @param at where the bytes end */
export const endsEarly = (at?: number): DecodeError => new TruncatedError(text("Unexpected end of data."), at);
export const doesNotFit = (at: number): DecodeError => new DecodeError(text("Invalid byte at offset {0}.", at), at);

/** Of what a library throws, which fits no bytes but its own. */
export const asDecodeError = (error: unknown, at?: number): DecodeError =>
  error instanceof DecodeError ? error : new DecodeError(text("The data is corrupt."), at);

/** Runs what believes its bytes: whatever it throws is their fault. */
export function withDecodeErrors<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw asDecodeError(error);
  }
}

export interface Limits {
  /** values of one decoding: each costs memory, whatever the bytes claim */
  readonly values?: number;
  /** bytes that may come out of all compression together */
  readonly unpacked?: number;
  /** milliseconds of work without a pause */
  readonly time?: number;
  /** What the first decompression may write into: its result holds until this is used again. Saves much of the time. */
  readonly memory?: Uint8Array;
}

const MAX_DEPTH = 200;

/** What one decoding may cost. Six crafted bytes can claim a thousand million values; memory that V8 lacks ends the process. */
export class Budget {
  private values: number;
  private unpacked: number;
  /** The deadline counts from the first check: most decodings end before it, and never read the clock. */
  private until: number | undefined;
  private readonly maxValues: number;
  private readonly maxUnpacked: number;
  private readonly maxTime: number;
  private depth = 0;
  private memory?: Uint8Array;

  constructor({ values = 1_000_000, unpacked = 64 * 1024 * 1024, time = 5_000, memory }: Limits = {}) {
    this.memory = memory;
    this.values = values;
    this.unpacked = unpacked;
    this.maxValues = values;
    this.maxUnpacked = unpacked;
    this.maxTime = time;
  }

  /** Call it before memory is taken for `amount` values. */
  spend(amount = 1): void {
    const before = this.values;
    this.values -= amount;
    if (!(this.values >= 0))
      throw new LimitError(text("The number of values exceeds the decoding limit of {0}.", count(this.maxValues)));
    // The clock is read once for some thousand values.
    if (before >> 12 !== this.values >> 12) this.checkTime();
  }

  /** For long work that makes few values. */
  checkTime(): void {
    const now = performance.now();
    this.until ??= now + this.maxTime;
    if (now > this.until) throw new LimitError(text("Decoding timed out after {0}.", duration(this.maxTime)));
  }

  /** Runs `read` one level deeper. What it needs can be handed over: a closure for each value costs more than the value. */
  nest<T, A extends readonly unknown[]>(read: (...given: A) => T, ...given: A): T {
    if (this.depth >= MAX_DEPTH) throw nestedTooDeeply(MAX_DEPTH);
    this.depth++;
    try {
      return read(...given);
    } finally {
      this.depth--;
    }
  }

  /** bytes that the next decompression may give at most */
  get room(): number {
    return this.unpacked;
  }

  takeMemory(): Uint8Array | undefined {
    const { memory } = this;
    this.memory = undefined;
    return memory;
  }

  /** Fails where a decompression may not give so many bytes. */
  fits(bytes: number): void {
    if (!(bytes <= this.unpacked)) throw decompressedTooLarge(this.maxUnpacked);
  }

  /** Counts what a decompression gave. */
  decompress(bytes: number): void {
    this.fits(bytes);
    this.unpacked -= bytes;
  }
}
