import { SentLog } from "../../../../src/core/contract/sent";

export interface Traffic<T> {
  readonly result: T;
  readonly requests: number;
  readonly receivedBytes: number;
}

/** Counts what the sessions with its `sent` log exchange with their brokers. */
export class RequestCounter {
  readonly sent = new SentLog(1_000_000);

  async measure<T>(work: () => Promise<T>): Promise<Traffic<T>> {
    const before = this.sent.total;
    const result = await work();
    const calls = this.sent.after(before);
    return {
      result,
      requests: calls.length,
      receivedBytes: calls.reduce((sum, call) => sum + (call.received ?? 0), 0),
    };
  }
}
