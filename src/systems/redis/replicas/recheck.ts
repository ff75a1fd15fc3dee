import { joined } from "../../kit/recent-cache";

/** How long the result of a check is used. */
export const CHECK_INTERVAL_MS = 2_000;

/**
 * Repeats the check of a node when a read needs its result and that is old. Reads wait for a node that responded last
 * time, but not for one that did not: otherwise a dead node would cost each of them a timeout.
 */
export class Recheck {
  private running: Promise<void> | undefined;
  private dueAt = 0;
  private expirations = 0;
  private responds = true;

  /** @param check resolves with whether the node has responded; it has a deadline of its own */
  constructor(private readonly check: () => Promise<boolean>) {}

  /** Makes the next read check again, even if a check is running now. */
  expire(): void {
    this.dueAt = 0;
    this.expirations++;
  }

  /** Records that a read got no response. */
  failed(): void {
    this.responds = false;
    this.dueAt = performance.now() + CHECK_INTERVAL_MS;
  }

  async update(signal: AbortSignal): Promise<void> {
    // The second round is for a check that began before `expire`.
    for (let round = 0; round < 2 && performance.now() >= this.dueAt; round++) {
      this.running ??= this.run();
      if (!this.responds) return;
      await joined(this.running, signal);
    }
  }

  /** Waits for the check that is running, if any. */
  async idle(signal: AbortSignal): Promise<void> {
    if (this.running) await joined(this.running, signal);
  }

  private async run(): Promise<void> {
    const { expirations } = this;
    this.responds = await this.check().catch(() => false);
    if (expirations === this.expirations) this.dueAt = performance.now() + CHECK_INTERVAL_MS;
    this.running = undefined;
  }
}
