import type { Socket } from "node:net";
import { noteActivity } from "../../../core/activity";
import type { EndOfCall } from "../../../core/contract/sent";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { type DialledServer, explainFault } from "../../kit/network-failure";
import { joined } from "../../kit/recent-cache";
import { allowLooking } from "../allowed";

/** milliseconds after which a dump is closed that nobody reads */
const UNREAD = 3_000;
/**
 * largest size in bytes of what has arrived and was not read
 * @limit Servers | The unread part of a Memcached key dump | {size}
 */
const MAX_UNREAD_BYTES = 128 * 1024 * 1024;
/** milliseconds without an item after which the end is asked for */
const SILENCE = 300;
const LINE_END = 0x0a;
/** bytes at the end of a chunk that contain the whole mark */
const TAIL = 100;
/** bytes that are read at a time, so that others have their turn in between */
const PIECE = 128 * 1024;
const END = /(?:^|\n)(?:END|VERSION [^\n]*)\r\n$/;

/** "hash" walks the hash table and finds every key. "all" walks the LRU queues and misses keys that move meanwhile. */
export type DumpMode = "hash" | "all";

/**
 * The server's list of all items while it arrives. See `dumpGap` for what it may lack.
 *
 * As long as its reader does not read, the server holds a lock: whoever asks for another list then waits, together with all other
 * clients of the same thread. So everything is read at once, also between two steps of a scan, and what nobody wants any more is
 * closed.
 */
export class Dump {
  private chunks: Buffer[] = [];
  private bytes = 0;
  private isWhole = false;
  private isAwaited = false;
  private isClosed = false;
  private wake: () => void = () => {};
  private readonly unread = setTimeout(() => this.endUnread(), UNREAD).unref();
  /** Before 1.5.4, nothing marks the end, but the server answers the next request only then. */
  private readonly silence = setTimeout(() => this.askForEnd(), SILENCE).unref();

  constructor(
    private readonly socket: Socket,
    private readonly server: DialledServer,
    ended: EndOfCall,
  ) {
    socket.on("data", (chunk: Buffer) => this.take(chunk));
    socket.once("close", () => {
      for (const timer of [this.unread, this.silence]) clearTimeout(timer);
      const outcome = this.isWhole ? "answered" : "unanswered";
      ended({ outcome, sent: socket.bytesWritten, received: socket.bytesRead });
      this.wake();
    });
  }

  /** False if it was closed before its end, for example because nobody has read it for too long. */
  get isOpen(): boolean {
    return this.isWhole || !this.isClosed;
  }

  /** The next lines; waits until some have arrived. Undefined at the end. */
  async next(signal: AbortSignal): Promise<Buffer | undefined> {
    this.isAwaited = true;
    try {
      for (let minBytes = PIECE; ; minBytes += PIECE) {
        while (!this.chunks.length && !this.socket.destroyed) await this.arrival(signal);
        const lines = this.takeLines(minBytes);
        if (lines.length) {
          noteActivity(signal);
          return lines;
        }
        if (this.isWhole) return undefined;
        // The list is ASCII: what begins otherwise may never end its line.
        if ((this.chunks[0]?.[0] ?? 0) > 0x7f) {
          this.close();
          throw new Failure({ code: "protocol", what: text("{0} sent an unexpected response.", this.server.server) });
        }
        if (this.socket.destroyed) {
          this.isClosed = true;
          throw new Failure(explainFault("closed", this.server));
        }
        await this.arrival(signal);
      }
    } finally {
      this.isAwaited = false;
      this.unread.refresh();
    }
  }

  /** Returns lines that were read, to be read again. */
  putBack(lines: Buffer): void {
    this.chunks.unshift(lines);
    this.bytes += lines.length;
  }

  close(): void {
    this.isClosed = true;
    this.socket.destroy();
  }

  /** Whole lines of about `minBytes` bytes; none if a line is longer or has not arrived completely. */
  private takeLines(minBytes: number): Buffer {
    let [count, size] = [0, 0];
    while (count < this.chunks.length && size < minBytes) size += this.chunks[count++]?.length ?? 0;
    const all = Buffer.concat(this.chunks.splice(0, count));
    const end = all.lastIndexOf(LINE_END) + 1;
    if (end < all.length) this.chunks.unshift(all.subarray(end));
    this.bytes -= end;
    return all.subarray(0, end);
  }

  private arrival(signal: AbortSignal): Promise<void> {
    const arrival = new Promise<void>((resolve) => {
      this.wake = resolve;
    });
    return joined(arrival, signal);
  }

  private take(chunk: Buffer): void {
    this.chunks.push(chunk);
    this.bytes += chunk.length;
    this.silence.refresh();
    const tail = chunk.length < TAIL ? Buffer.concat(this.chunks.slice(-2)) : chunk;
    this.isWhole = END.test(tail.toString("latin1", Math.max(0, tail.length - TAIL)));
    if (this.isWhole || this.bytes > MAX_UNREAD_BYTES) this.close();
    this.wake();
  }

  private askForEnd(): void {
    const request = { line: "version" };
    allowLooking(request);
    this.socket.write(`${request.line}\r\n`);
  }

  private endUnread(): void {
    if (this.isAwaited) this.unread.refresh();
    else this.close();
  }
}
