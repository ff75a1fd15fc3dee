import { type Reply, type Scanned, unexpected } from "./replies";
import { ScanReply } from "./scan-reply";

const MINUS = 0x2d;
/** An error, or the two numbers of TIME. */
const SHORT_RESPONSE = /^(?:-(.*)|\*2\r\n(?:\$\d+\r\n|[:+])(.*)\r\n(?:\$\d+\r\n|[:+])(.*))\r\n/;
const MAX_SHORT_BYTES = 4_096;

/** The responses to TIME, SCAN and TIME. An error of the server is a `ReplyError`, as in the library. */
export type TimedScan = readonly [before: Reply | Error, scanned: Scanned | Error, after: Reply | Error];

/** Reads a SCAN between two TIMEs while it arrives. The library would allocate a `Buffer` for each name. */
export class TimedScanReply {
  readonly scan = new ScanReply(true);
  /** The bytes after the last response, which belong to later commands. */
  rest: Buffer = Buffer.alloc(0);
  private readonly responses: (Reply | Scanned | Error)[] = [];
  private isInNames = false;
  /** The beginning of a short response, with one character for each byte. */
  private short = "";

  /** Takes the next bytes. Returns the responses once they are complete, and throws a `Failure` at any other bytes. */
  push(chunk: Buffer): TimedScan | undefined {
    let rest: Buffer | undefined = chunk;
    while (rest?.length && this.responses.length < 3) {
      this.isInNames ||= this.responses.length === 1 && !this.short && rest[0] !== MINUS;
      rest = this.isInNames ? this.readNames(rest) : this.readShort(rest);
    }
    if (!rest || this.responses.length < 3) return undefined;
    this.rest = rest;
    return this.responses as unknown as TimedScan;
  }

  /** Returns the bytes after the response, once it is complete. */
  private readNames(bytes: Buffer): Buffer | undefined {
    const scanned = this.scan.push(bytes);
    if (!scanned) return undefined;
    this.responses.push(scanned);
    this.isInNames = false;
    return this.scan.rest;
  }

  /** Like `readNames`. */
  private readShort(bytes: Buffer): Buffer | undefined {
    const known = this.short.length;
    this.short += bytes.toString("latin1", 0, MAX_SHORT_BYTES);
    const [whole, error, ...numbers] = SHORT_RESPONSE.exec(this.short) ?? [];
    if (whole === undefined) {
      if (this.short.length >= MAX_SHORT_BYTES) throw unexpected("a time");
      return undefined;
    }
    const message = error === undefined ? undefined : Buffer.from(error, "latin1").toString();
    this.responses.push(message === undefined ? numbers : Object.assign(new Error(message), { name: "ReplyError" }));
    this.short = "";
    return bytes.subarray(whole.length - known);
  }
}
