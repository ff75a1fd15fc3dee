import { Failure, hasCode } from "../../../core/failure";
import { size, text } from "../../../core/text";
import { ByteList } from "../../kit/names/byte-list";
import type { Command } from "../allowed";
import { MAX_REPLY_BYTES } from "../client/client";
import type { Scanned } from "../client/replies";
import { PackedScan } from "../client/scan-reply";

/** COUNT of the scan: with more, other clients wait longer; with less, the scan takes longer. */
const SCAN_COUNT = 1000;
/**
 * After an answer that is too large, COUNT is divided by the first number. It is doubled again while answers are
 * smaller than the second.
 */
const [SMALLER, SMALL] = [32, 4 * 1024 * 1024];

/** Scans the keys of one server, in smaller steps if names are long. */
export class Scan {
  private count = SCAN_COUNT;
  /** number of keys that are still scanned in small steps, because there are long names among them */
  private careful = 0;

  constructor(
    private readonly ask: (command: Command, signal: AbortSignal) => Promise<Scanned>,
    private readonly pattern?: Buffer,
  ) {}

  /** `asked`: approximate number of keys that were scanned */
  async scan(cursor: string, signal: AbortSignal) {
    const step = await this.scanPacked(cursor, signal);
    return { ...step, items: step.items.toArray() };
  }

  /** Like `scan`, without an object for each name. */
  async scanPacked(cursor: string, signal: AbortSignal) {
    const match = this.pattern ? ["MATCH", this.pattern] : [];
    for (;;) {
      const asked = this.count;
      try {
        const step = await this.ask(["SCAN", cursor, ...match, "COUNT", `${asked}`], signal);
        const items = packed(step);
        this.careful -= asked;
        if (this.careful <= 0 && items.bytes.length < SMALL) this.count = Math.min(SCAN_COUNT, this.count * 2);
        return { cursor: step.cursor, items, asked, tooLong: undefined };
      } catch (error) {
        if (!hasCode(error, "tooLarge")) throw error;
        if (asked === 1) return this.behind(cursor, signal);
        this.careful = asked;
        this.count = Math.ceil(asked / SMALLER);
      }
    }
  }

  /** Continues after a long name, by a pattern without matches: then the server returns the cursor, but no names. */
  private async behind(cursor: string, signal: AbortSignal) {
    const step = await this.ask(["SCAN", cursor, "MATCH", "", "COUNT", "1"], signal);
    return { cursor: step.cursor, items: packed(step), asked: 1, tooLong: nameTooLong() };
  }
}

const packed = (step: Scanned): ByteList => (step instanceof PackedScan ? step.names : ByteList.of(step.items));

const nameTooLong = (): Failure =>
  new Failure({
    code: "tooLarge",
    what: text(
      "A key name is larger than {0} and was not read; keys stored next to it may be missing, too.",
      size(MAX_REPLY_BYTES),
    ),
    fix: text("“redis-cli --scan” shows such names."),
  });
