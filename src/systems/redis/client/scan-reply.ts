import { Failure } from "../../../core/failure";
import { count, text } from "../../../core/text";
import { ByteList } from "../../kit/names/byte-list";
import { MAX_LINES, type Scanned, unexpected } from "./replies";

const [LINE_END, RETURN, MINUS, ZERO, NINE, DOLLAR, STAR] = [0x0a, 0x0d, 0x2d, 0x30, 0x39, 0x24, 0x2a];
/** digits of a length; longer ones are not of this protocol */
const DIGITS = 10;
const NOTHING = Buffer.alloc(0);

/** A response to SCAN whose names get a `Buffer` each only if `items` is read. */
export class PackedScan implements Scanned {
  private views: readonly Buffer[] | undefined;

  constructor(
    readonly cursor: string,
    readonly names: ByteList,
  ) {}

  get items(): readonly Buffer[] {
    this.views ??= this.names.toArray();
    return this.views;
  }
}

/**
 * Reads an answer of SCAN while it arrives: `*2 $<length> <cursor> *<names>`, and `$<length> <name>` for each. The client
 * library can read it too, but takes a second for a million names.
 */
export class ScanReply {
  /** the size that the response has at least, by the lengths that it has announced */
  announcedBytes = 0;
  private bytes: Buffer = NOTHING;
  private used = 0;
  private at = 0;
  private cursor: string | undefined;
  /** number of names; -1: not read yet */
  private names = -1;
  private readonly items = new ByteList(NOTHING);
  /** the number that `length` has read */
  private value = 0;

  /** @param isFollowed True if further responses follow, whose first bytes are then in `rest`. */
  constructor(private readonly isFollowed = false) {}

  get rest(): Buffer {
    return this.bytes.subarray(this.at, this.used);
  }

  /**
   * Takes the next bytes. Returns the answer once it is complete. Throws an error of the server as a `ReplyError`, as the
   * library does, and a `Failure` where the bytes are no such answer.
   */
  push(chunk: Buffer): Scanned | undefined {
    this.append(chunk);
    if (this.names < 0 && !this.readHead()) return undefined;
    while (this.items.length < this.names) {
      const end = this.text(this.at);
      if (end < 0) return undefined;
      this.items.push(end - this.value, end);
      this.at = end + 2;
    }
    if ((this.used > this.at && !this.isFollowed) || this.cursor === undefined) throw unexpected("nothing more");
    this.items.bytes = this.bytes.subarray(0, this.at);
    return new PackedScan(this.cursor, this.items);
  }

  private append(chunk: Buffer): void {
    const needed = this.used + chunk.length;
    if (this.used === 0) this.bytes = chunk;
    else {
      if (needed > this.bytes.length) {
        const larger = Buffer.allocUnsafeSlow(needed * 2);
        this.bytes.copy(larger, 0, 0, this.used);
        this.bytes = larger;
      }
      chunk.copy(this.bytes, this.used);
    }
    this.used = needed;
  }

  private readHead(): boolean {
    if (this.bytes[0] === MINUS) return this.refuse();
    const first = this.length(0, STAR);
    if (first < 0) return false;
    if (this.value !== 2) throw unexpected("a cursor and names");
    const end = this.text(first);
    if (end < 0) return false;
    const cursor = this.bytes.toString("latin1", end - this.value, end);
    if (!/^\d{1,20}$/.test(cursor)) throw unexpected("a cursor");
    const names = this.length(end + 2, STAR);
    if (names < 0) return false;
    // Each name has two lines.
    if (this.value * 2 > MAX_LINES) {
      const what = text("A response from {0} has more than {1} lines; it was not read.", "SCAN", count(MAX_LINES));
      throw new Failure({ code: "tooLarge", what, fix: text("“redis-cli --scan” shows such names.") });
    }
    this.cursor = cursor;
    this.names = this.value;
    this.at = names;
    return true;
  }

  /** Throws the server's words, or waits for the rest of them. */
  private refuse(): false {
    const end = this.bytes.subarray(0, this.used).indexOf("\r\n");
    if (end < 0) return false;
    throw Object.assign(new Error(this.bytes.toString("utf8", 1, end)), { name: "ReplyError" });
  }

  /** Reads `$<length> <text>`. Returns where the text ends, or -1 where it is not complete. */
  private text(at: number): number {
    const begin = this.length(at, DOLLAR);
    const end = begin + this.value;
    if (begin >= 0) this.announcedBytes = end;
    return begin < 0 || end + 2 > this.used ? -1 : end;
  }

  /** Reads the line of a length into `value`. Returns where the next line begins, or -1 where it is not complete. */
  private length(at: number, sign: number): number {
    const { bytes, used } = this;
    if (at >= used) return -1;
    if (bytes[at] !== sign) throw unexpected("names");
    let value = 0;
    for (let digit = at + 1; digit < used; digit++) {
      const byte = bytes[digit] ?? 0;
      if (byte === RETURN && digit > at + 1) {
        this.value = value;
        return digit + 1 < used && bytes[digit + 1] === LINE_END ? digit + 2 : -1;
      }
      if (byte < ZERO || byte > NINE || digit > at + DIGITS) throw unexpected("names");
      value = value * 10 + byte - ZERO;
    }
    return -1;
  }
}
