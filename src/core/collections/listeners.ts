/** The listeners of one event. Unlike VS Code's `EventEmitter`, it needs no editor and does not catch their errors. */
export class Listeners<Args extends readonly unknown[] = []> {
  private readonly all = new Set<(...args: Args) => void>();

  /** Returns a function that removes the listener. */
  readonly add = (listener: (...args: Args) => void): (() => void) => {
    this.all.add(listener);
    return () => this.all.delete(listener);
  };

  fire(...args: Args): void {
    for (const listener of this.all) listener(...args);
  }

  clear(): void {
    this.all.clear();
  }
}
