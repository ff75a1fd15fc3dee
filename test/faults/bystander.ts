import assert from "node:assert/strict";
import { PooledConnection, pause, SHORT_TIMEOUT, type Subject } from "./trial";

const INTERVAL = 25;

/** A healthy connection that is read all the time, to show that faults of other connections do not affect it. */
export class Bystander {
  private readonly connection: PooledConnection;
  /** milliseconds that each read took */
  private readonly waits: number[] = [];
  private failure: unknown;
  private over = false;
  private readonly done: Promise<void>;

  constructor(subject: Subject) {
    this.connection = new PooledConnection(subject);
    this.done = this.poll();
  }

  /** Starts to watch. The returned function asserts that every read succeeded, and returns the longest wait since now. */
  watch(): () => Promise<number> {
    const first = this.waits.length;
    return async () => {
      for (const seen = this.waits.length; this.waits.length === seen && !this.over;) await pause(INTERVAL);
      assert.equal(this.failure, undefined, String(this.failure));
      return Math.max(...this.waits.slice(first));
    };
  }

  async end(): Promise<void> {
    this.over = true;
    await this.done;
    await this.connection.end();
  }

  private async poll(): Promise<void> {
    while (!this.over) {
      const [begin, usage] = [performance.now(), process.cpuUsage()];
      await this.connection.look().catch((error: unknown) => {
        this.failure ??= error;
      });
      const wait = performance.now() - begin;
      // Only a wait that this process spent computing counts: a busy machine causes the others.
      if (Math.min(wait, process.cpuUsage(usage).user / 1_000) > SHORT_TIMEOUT)
        this.failure ??= new Error(`The process was too busy to read a response for ${Math.round(wait)} ms.`);
      this.waits.push(wait);
      await pause(INTERVAL);
    }
  }
}
