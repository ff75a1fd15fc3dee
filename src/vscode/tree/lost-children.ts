import type { Clock } from "../../core/deadline";

/** How long a message between the extension and the window is assumed to take at most. */
export const MAX_TRANSIT_MS = 1_000;

/**
 * Finds rows whose children VS Code shows but no longer knows, so that they neither expand nor open. This happens if a
 * row's children and its repaint reach the window together: the repaint discards them, but does not request them again.
 * `guardChildrenInTransit` prevents that, unless VS Code holds back the children to send them with those of a slower row.
 */
export class LostChildren<Row extends object> {
  private readonly returnedAt = new WeakMap<Row, number>();
  /** the rows whose children VS Code should request next, each with the function that ends the wait */
  private readonly awaited = new Map<Row, () => void>();

  constructor(
    private readonly clock: Clock,
    private readonly repaint: (row: Row) => void,
  ) {}

  requested(row: Row): void {
    this.awaited.get(row)?.();
    this.awaited.delete(row);
  }

  returned(row: Row): void {
    this.returnedAt.set(row, this.clock.now());
  }

  painted(row: Row): void {
    const returnedAt = this.returnedAt.get(row);
    if (returnedAt === undefined || this.clock.now() - returnedAt >= MAX_TRANSIT_MS || this.awaited.has(row)) return;
    const cancel = this.clock.after(MAX_TRANSIT_MS, () => {
      this.awaited.delete(row);
      this.repaint(row);
    });
    this.awaited.set(row, cancel);
  }

  dispose(): void {
    for (const cancel of this.awaited.values()) cancel();
  }
}
