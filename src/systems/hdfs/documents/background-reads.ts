import { shareActivity } from "../../../core/activity";
import { throwIfAborted } from "../../../core/deadline";
import { joined } from "../../kit/recent-cache";

/** The most background reads of a session at a time. A server gets 12 requests, so a click finds a free socket. */
const MAX_READS = 11;
/** The most of them that are large. The others soon free their sockets, and must not wait for these. */
const MAX_LARGE_READS = 8;
/** A read of up to this size, such as that of a page's header, takes little more than its round trips. */
const MAX_SMALL_BYTES = 4 * 1024;

interface Turn {
  readonly isLarge: boolean;
  begin(): void;
}

/** Lets the requests of scans take turns, however many tables are being read. */
export class BackgroundReads {
  private readonly waiting = new Set<Turn>();
  private readonly active = new Set<Turn>();

  async run<T>(length: number, signal: AbortSignal, read: () => Promise<T>): Promise<T> {
    throwIfAborted(signal);
    const turn: Turn = { isLarge: length > MAX_SMALL_BYTES, begin: () => {} };
    const begun = new Promise<void>((resolve) => {
      turn.begin = resolve;
    });
    this.waiting.add(turn);
    this.admit();
    try {
      // The server is not silent while it responds to the reads ahead of this one.
      if (this.waiting.has(turn)) await joined(begun, signal).finally(shareActivity(this, signal));
      return await read().finally(shareActivity(signal, this));
    } finally {
      this.waiting.delete(turn);
      this.active.delete(turn);
      this.admit();
    }
  }

  private admit(): void {
    for (const turn of this.waiting) {
      if (this.active.size >= MAX_READS) return;
      if (turn.isLarge && [...this.active].filter(({ isLarge }) => isLarge).length >= MAX_LARGE_READS) continue;
      this.waiting.delete(turn);
      this.active.add(turn);
      turn.begin();
    }
  }
}
