import { shareActivity } from "../../../core/activity";
import { throwIfAborted } from "../../../core/deadline";
import { joined } from "../../kit/recent-cache";

/** The most background reads of a session at a time. A server gets 12 requests, so a click finds a free socket. */
export const MAX_BACKGROUND_READS = 8;

/** Lets the requests of scans take turns, however many tables are being read. */
export class BackgroundReads {
  private readonly waiting = new Set<() => void>();
  private active = 0;

  async run<T>(signal: AbortSignal, read: () => Promise<T>): Promise<T> {
    await this.acquire(signal);
    const stopSharing = shareActivity(signal, this);
    try {
      return await read();
    } finally {
      stopSharing();
      this.release();
    }
  }

  private async acquire(signal: AbortSignal): Promise<void> {
    throwIfAborted(signal);
    if (this.active < MAX_BACKGROUND_READS) {
      this.active++;
      return;
    }
    let proceed = () => {};
    const turn = new Promise<void>((resolve) => {
      proceed = resolve;
    });
    this.waiting.add(proceed);
    try {
      // The server is not silent while it responds to the reads ahead of this one.
      await joined(turn, signal).finally(shareActivity(this, signal));
    } catch (error) {
      // A read that was given its turn as it was canceled passes the turn on.
      if (!this.waiting.delete(proceed)) this.release();
      throw error;
    }
  }

  private release(): void {
    const [next] = this.waiting;
    if (!next) {
      this.active--;
      return;
    }
    this.waiting.delete(next);
    next();
  }
}
