import type { Clock } from "../../core/deadline";

/** The window needs about 0.05 ms to draw a row, so this leaves it idle nine tenths of the time. */
const PAUSE_PER_ROW_MS = 0.5;
/** Rows that may be painted at full speed: 500 rows in each round for about an hour. */
export const MAX_BURST_ROWS = 400_000;
export const STEADY_ROWS_PER_SECOND = 10;

/**
 * Limits how many rows a view repaints unasked. VS Code keeps about 200 bytes for each painted row until the window
 * closes, so a busy tree that is left open for days would otherwise exhaust the memory of the extension host.
 */
export class PaintBudget {
  private left = MAX_BURST_ROWS;
  private painted = 0;
  private updatedAt: number;

  constructor(private readonly clock: Pick<Clock, "now">) {
    this.updatedAt = clock.now();
  }

  countRow(): void {
    this.painted++;
  }

  /** Milliseconds to wait for the rows that were painted since the last call. */
  takePause(): number {
    const { painted } = this;
    const now = this.clock.now();
    const earned = (Math.max(0, now - this.updatedAt) / 1000) * STEADY_ROWS_PER_SECOND;
    this.left = Math.min(MAX_BURST_ROWS, this.left + earned) - painted;
    [this.painted, this.updatedAt] = [0, now];
    return Math.max(painted * PAUSE_PER_ROW_MS, (-this.left / STEADY_ROWS_PER_SECOND) * 1000);
  }
}
