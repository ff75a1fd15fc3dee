import type { Socket } from "node:net";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import { SET_LOGIN } from "../../../core/wording/advice";
import { type DialledServer, explainFault, protocolIn, serverWords } from "../../kit/network-failure";

/** longest line in bytes, since another server may never send a line end */
const MAX_LINE_BYTES = 65_536;
/** bytes to skip that take less time than a new connection */
const MAX_SKIPPED_BYTES = 65_536;
const LINE_END = 0x0a;
/** what no line of Memcached begins with or has: another server may send it and then wait */
const BINARY = /^[\x80-\xff]|[^\t\r\x20-\xff]/;
const EMPTY = Buffer.alloc(0);

/** The answers that arrive at a socket, one after the other. Reads no more than it is asked for. */
export class ResponseReader {
  private rest: Buffer = EMPTY;
  private isLeft = false;
  /** false until the first byte */
  hasBegun = false;

  constructor(
    private readonly socket: Socket,
    private readonly server: DialledServer,
  ) {}

  /** True if all answers were read to their end, so that the next request can follow. */
  get isAtEnd(): boolean {
    return this.rest.length === 0 && !this.isLeft;
  }

  /** The next line without its end. Each character is one byte. */
  async line(): Promise<string> {
    let end = this.rest.indexOf(LINE_END);
    while (end < 0 && this.rest.length < MAX_LINE_BYTES) {
      const before = this.rest;
      const more = await this.more();
      const found = more.indexOf(LINE_END);
      end = found < 0 ? -1 : before.length + found;
      this.rest = before.length ? Buffer.concat([before, more]) : more;
      if (end < 0 && BINARY.test(this.rest.toString("latin1"))) throw this.refusal(this.rest.toString("latin1"));
    }
    const line = this.rest.toString("latin1", 0, end < 0 ? undefined : end).replace(/\r$/, "");
    if (end < 0) throw this.refusal(line);
    this.rest = this.rest.subarray(end + 1);
    return line;
  }

  /**
   * The groups of the next line, which must match `pattern`; undefined if the line is `end`. Names in it may have any byte but a
   * space and control characters: `\s` would match a part of some Chinese ones (0xa0).
   */
  async match(pattern: RegExp, end?: string): Promise<readonly string[] | undefined> {
    const line = await this.line();
    if (line === end) return undefined;
    const match = pattern.exec(line);
    if (match) return match.slice(1);
    throw this.refusal(line);
  }

  /** Skips `skipped` bytes and returns the next `length`. */
  async bytes(skipped: number, length: number): Promise<Buffer> {
    const parts: Buffer[] = [];
    let [skip, missing] = [skipped, length];
    while (skip > 0 || missing > 0) {
      const piece = this.rest.length ? this.rest : await this.more();
      const wanted = piece.subarray(skip, skip + missing);
      this.rest = piece.subarray(skip + wanted.length);
      skip = Math.max(0, skip - piece.length);
      missing -= wanted.length;
      if (wanted.length) parts.push(wanted);
    }
    return parts.length === 1 ? (parts[0] ?? EMPTY) : Buffer.concat(parts);
  }

  /** Skips the end of an answer. A long one is left, so that this connection cannot be used again. */
  async skip(length: number): Promise<void> {
    if (length <= MAX_SKIPPED_BYTES) await this.bytes(length, 0);
    else this.isLeft = true;
  }

  /** Explains a line that is not the expected answer. */
  refusal(line: string): Failure {
    const { server } = this.server;
    const stranger = protocolIn(Buffer.from(line.slice(0, 16), "latin1"));
    if (stranger) return new Failure(explainFault(stranger, this.server));
    const why = serverWords(line);
    if (/^CLIENT_ERROR unauthenticated/.test(line)) {
      const what = text("{0} requires authentication.", server);
      const fix = SET_LOGIN;
      return new Failure({ code: "authentication", what, fix });
    }
    if (line.startsWith("SERVER_ERROR object too large"))
      return new Failure({ code: "tooLarge", what: text("The value is larger than {0} accepts.", server), why });
    if (line.startsWith("SERVER_ERROR out of memory"))
      return new Failure({ code: "unavailable", what: text("{0} is out of memory.", server), why });
    if (line.startsWith("ERROR Too many open connections")) {
      const what = text("{0} has reached its connection limit.", server);
      const fix = text("Look for clients that leak connections, or restart Memcached with a higher limit (-c).");
      return new Failure({ code: "unavailable", what, why, fix });
    }
    if (/^ERROR\b/.test(line))
      return new Failure({ code: "unsupported", what: text("{0} does not recognize this request.", server), why });
    return new Failure({ code: "protocol", what: text("{0} sent an unexpected response.", server), why });
  }

  /** The next bytes from the socket. */
  private async more(): Promise<Buffer> {
    const { socket } = this;
    for (;;) {
      const chunk: Buffer | null = socket.read();
      if (chunk) {
        this.hasBegun = true;
        return chunk;
      }
      if (socket.destroyed || socket.readableEnded) throw new Failure(explainFault("closed", this.server));
      await new Promise<void>((resolve) => {
        const events = ["readable", "end", "close"] as const;
        const wake = () => {
          for (const event of events) socket.off(event, wake);
          resolve();
        };
        for (const event of events) socket.on(event, wake);
      });
    }
  }
}
