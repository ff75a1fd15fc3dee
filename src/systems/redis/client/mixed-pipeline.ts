import { unexpected } from "./replies";
import { encodeCommands } from "./resp";

const [RETURN, DOLLAR, STAR, PLUS, MINUS, ZERO, COLON] = [0x0d, 0x24, 0x2a, 0x2b, 0x2d, 0x30, 0x3a];
/** Approximate memory of one value beside its bytes. */
const VALUE_OVERHEAD = 64;
/** Limits beyond which the bytes are no response of Redis. Only a script or a module nests deeply. */
const [MAX_LINE_BYTES, MAX_DEPTH] = [64 * 1024, 100];
const NOTHING: Buffer = Buffer.alloc(0);

export type TextCommand = readonly [name: string, ...args: string[]];

export interface ByteBudget {
  readonly maxResponse: number;
  /** Bytes that are left for all responses together. */
  room: number;
}

/** Stands for a response that was dropped, because it exceeds the budget. */
export class Oversized {
  constructor(readonly bytes: number) {}
}

/** An error of the server. It is no `Error`, since thousands of stack traces would take long. */
export class ErrorResponse {
  constructor(readonly message: string) {}
}

/**
 * Different commands in one request. Unlike the client library, it needs no promise for each, and it drops a large
 * response while that arrives, so that the connection and the other responses survive.
 */
export class MixedPipeline {
  /** The first error among the responses, for the log. */
  error: Error | undefined;
  /** Numbers, strings for a status, Buffers, nulls, arrays, `Oversized` and `ErrorResponse`. */
  readonly responses: unknown[] = [];
  /** The arrays that are being read, the outermost first. */
  private readonly open: { readonly items: unknown[]; missing: number }[] = [];
  /** A string that spans chunks. `missing` includes its line end. */
  private partial?: { readonly parts: Buffer[]; missing: number };
  /** The beginning of a line. */
  private rest = NOTHING;
  /** Size of the current response so far. */
  private size = 0;
  private isDropped = false;

  constructor(
    readonly commands: readonly TextCommand[],
    private readonly budget: ByteBudget,
  ) {}

  request(): Buffer {
    return encodeCommands(this.commands);
  }

  /** Takes the next bytes, and returns the responses once all have arrived. */
  push(chunk: Buffer): readonly unknown[] | undefined {
    const bytes = this.rest.length ? Buffer.concat([this.rest, chunk]) : chunk;
    let at = 0;
    while (at < bytes.length) {
      if (this.responses.length === this.commands.length) throw unexpected("nothing more");
      const next = this.partial ? this.continueString(this.partial, bytes, at) : this.readElement(bytes, at);
      if (next < 0) break;
      at = next;
    }
    this.rest = bytes.subarray(at);
    if (this.rest.length > MAX_LINE_BYTES) throw unexpected("a line end");
    return this.responses.length === this.commands.length ? this.responses : undefined;
  }

  /** Returns where the next element begins, or -1 if the line is incomplete. */
  private readElement(bytes: Buffer, at: number): number {
    const type = bytes[at];
    let end = at + 1;
    while (end < bytes.length && bytes[end] !== RETURN) end++;
    const next = end + 2;
    if (next > bytes.length) return -1;
    if (this.open.length) this.spend(VALUE_OVERHEAD + end - at);
    if (type === PLUS) this.add(readStatus(bytes, at + 1, end));
    else if (type === MINUS) this.addError(bytes.toString("utf8", at + 1, end));
    else if (type === COLON) this.add(this.readInteger(bytes, at + 1, end));
    else if (type === STAR) this.beginArray(parseInteger(bytes, at + 1, end));
    else if (type === DOLLAR) return this.beginString(parseInteger(bytes, at + 1, end), bytes, next);
    else throw unexpected("a string");
    return next;
  }

  /** Rounded beyond 2^53. */
  protected readInteger(bytes: Buffer, start: number, end: number): number | bigint {
    return parseInteger(bytes, start, end);
  }

  private addError(message: string): void {
    this.error ??= Object.assign(new Error(message), { name: "ReplyError" });
    this.add(new ErrorResponse(message));
  }

  private beginArray(length: number): void {
    if (length <= 0) this.add(length < 0 ? null : []);
    else if (this.open.push({ items: [], missing: length }) > MAX_DEPTH) throw unexpected("a string");
  }

  private beginString(length: number, bytes: Buffer, at: number): number {
    if (length < 0) {
      this.add(null);
      return at;
    }
    this.spend(length);
    if (at + length + 2 > bytes.length) {
      this.partial = { parts: [], missing: length + 2 };
      return at;
    }
    this.add(bytes.subarray(at, at + length));
    return at + length + 2;
  }

  private continueString(partial: { readonly parts: Buffer[]; missing: number }, bytes: Buffer, at: number): number {
    const end = Math.min(bytes.length, at + partial.missing);
    if (!this.isDropped) partial.parts.push(bytes.subarray(at, end));
    partial.missing -= end - at;
    if (partial.missing === 0) {
      this.partial = undefined;
      this.add(Buffer.concat(partial.parts).subarray(0, -2));
    }
    return end;
  }

  private spend(bytes: number): void {
    this.size += bytes;
    this.isDropped ||= this.size > this.budget.maxResponse || this.size > this.budget.room;
  }

  private add(element: unknown): void {
    const { open } = this;
    let value = element;
    for (let array = open.at(-1); array; array = open.at(-1)) {
      if (!this.isDropped) array.items.push(value);
      if (--array.missing > 0) return;
      open.pop();
      value = array.items;
    }
    this.responses.push(this.isDropped ? new Oversized(this.size) : value);
    if (!this.isDropped) this.budget.room -= this.size;
    this.size = 0;
    this.isDropped = false;
  }
}

/** Nearly every status is OK, which needs no new string. */
const readStatus = (bytes: Buffer, start: number, end: number): string =>
  end - start === 2 && bytes[start] === 0x4f && bytes[start + 1] === 0x4b ? "OK" : bytes.toString("latin1", start, end);

function parseInteger(bytes: Buffer, start: number, end: number): number {
  const first = bytes[start] === MINUS ? start + 1 : start;
  if (first === end || end - first > 20) throw unexpected("a whole number");
  let value = 0;
  for (let at = first; at < end; at++) {
    const digit = (bytes[at] as number) - ZERO;
    if (digit < 0 || digit > 9) throw unexpected("a whole number");
    value = value * 10 + digit;
  }
  return first > start ? -value : value;
}
