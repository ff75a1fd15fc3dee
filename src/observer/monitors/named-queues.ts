/** With more names than this, all queues are read. */
const MAX_NAMES = 1_000;

/**
 * Limits the job queues that one lag monitor reads to those that programs have named. The selection only grows, since a
 * queue that a sample lacks would lose a part of its history. After one read of all queues, each read has all.
 */
export class NamedQueues {
  /** Undefined once all queues are read. */
  private names: Set<string> | undefined = new Set();
  private calls = 0;

  /** Runs the reads of a call. @param names undefined if it asks for all rows */
  async during<T>(names: readonly string[] | undefined, read: () => Promise<T>): Promise<T> {
    for (const name of names ?? []) this.names?.add(name);
    if (!names || (this.names?.size ?? 0) > MAX_NAMES) this.names = undefined;
    this.calls++;
    return read().finally(() => this.calls--);
  }

  /** The names for the read that begins now; undefined for all queues. */
  select(hasSubscribers: boolean): readonly string[] | undefined {
    if (hasSubscribers || this.calls === 0) this.names = undefined;
    return this.names && [...this.names];
  }
}
