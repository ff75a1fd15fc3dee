import { count, duration, size, type Text, text } from "../core/text";

/** Says why bytes are not of a format. `at` is the offset of the first byte that does not fit. */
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

/** The bytes may be of the format, but they exceed a limit. A caller that tries several formats stops at this error. */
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

/**
 * The error for truncated data.
 * @param at The offset at which the bytes end.
 */
export const endsEarly = (at?: number): DecodeError => new TruncatedError(text("Unexpected end of data."), at);
export const doesNotFit = (at: number): DecodeError => new DecodeError(text("Invalid byte at offset {0}.", at), at);

/** Converts what a library throws into a `DecodeError`. */
export const asDecodeError = (error: unknown, at?: number): DecodeError =>
  error instanceof DecodeError ? error : new DecodeError(text("The data is corrupt."), at);

/** Runs code that trusts its input, and reports whatever it throws as a `DecodeError`. */
export function withDecodeErrors<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw asDecodeError(error);
  }
}

export interface Limits {
  /** The most values that one decoding may create, since each of them costs memory. */
  readonly values?: number;
  /** The most bytes that all decompressions together may produce. */
  readonly unpacked?: number;
  /** The most milliseconds of work without a pause. */
  readonly time?: number;
  /**
   * A buffer that the first decompression may write into, which saves time. Its result is valid until the buffer is
   * reused.
   */
  readonly memory?: Uint8Array;
}

/** @limit Decoded values | Nesting in a value | {count} levels */
const MAX_DEPTH = 200;

/**
 * Limits the cost of one decoding. Six crafted bytes can claim a billion values, and running out of memory ends the
 * process.
 */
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

  /** Counts `amount` values, and throws a `LimitError` if they are too many. Call it before you allocate them. */
  spend(amount = 1): void {
    const before = this.values;
    this.values -= amount;
    if (!(this.values >= 0))
      throw new LimitError(text("The number of values exceeds the decoding limit of {0}.", count(this.maxValues)));
    // The clock is read once for some thousand values.
    if (before >> 12 !== this.values >> 12) this.checkTime();
  }

  /** Throws a `LimitError` after the deadline. Call it during long work that creates few values. */
  checkTime(): void {
    const now = performance.now();
    this.until ??= now + this.maxTime;
    if (now > this.until) throw new LimitError(text("Decoding timed out after {0}.", duration(this.maxTime)));
  }

  /**
   * Runs `read` one level deeper. Pass its arguments in `given`, since a closure for each value costs more than the
   * value.
   */
  nest<T, A extends readonly unknown[]>(read: (...given: A) => T, ...given: A): T {
    if (this.depth >= MAX_DEPTH) throw nestedTooDeeply(MAX_DEPTH);
    this.depth++;
    try {
      return read(...given);
    } finally {
      this.depth--;
    }
  }

  /** The most bytes that the next decompression may produce. */
  get room(): number {
    return this.unpacked;
  }

  takeMemory(): Uint8Array | undefined {
    const { memory } = this;
    this.memory = undefined;
    return memory;
  }

  /** Throws if a decompression may not produce so many bytes. */
  fits(bytes: number): void {
    if (!(bytes <= this.unpacked)) throw decompressedTooLarge(this.maxUnpacked);
  }

  /** Counts the bytes that a decompression has produced. */
  decompress(bytes: number): void {
    this.fits(bytes);
    this.unpacked -= bytes;
  }
}
