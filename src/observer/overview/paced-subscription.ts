import type { Failure } from "../../core/failure";
import type { Monitor } from "../../features/monitor";
import type { Subscription } from "../../features/subscription";

export interface Pace {
  readonly intervalMs: number;
  readonly paused: boolean;
  readonly isHidden?: boolean;
  /** Present while a page that was running is hidden. Returns whether its charts may still be sampled. */
  readonly keepsSampling?: () => boolean;
}

/** A read that takes longer stretches the interval in proportion. At 5 seconds, a monitor then works 1 % of the time. */
const CHEAP_READ_MS = 50;
/** Slow reads can stretch the time between refreshes up to this. */
const MAX_STRETCHED_MS = 30_000;
/** The quickest of so many reads counts. The first ones load code and log in, and rates need them soon. */
const MEASURED_READS = 3;

/** One monitor behind a page that has many. It polls less often where reading is expensive, and hides what is outdated. */
export class PacedSubscription<S> {
  /** Both are absent until a read has ended. */
  snapshot?: S;
  failure?: Failure;
  private readonly subscription: Subscription<S>;
  private readTimes: readonly number[] = Array(MEASURED_READS).fill(0);
  /** What the monitor has kept from a time when nobody was watching. */
  private outdated?: S;

  constructor(
    private readonly monitor: Monitor<S>,
    private pace: Pace,
    private readonly changed: () => void,
  ) {
    this.subscription = monitor.subscribe({
      intervalMs: pace.intervalMs,
      isSummary: true,
      listener: () => this.take(),
    });
    if (!monitor.current) this.outdated = monitor.last;
    this.set(pace);
  }

  set(pace: Pace): void {
    const { monitor } = this;
    const resumes = this.pace.paused && !pace.paused;
    this.pace = pace;
    this.applyPace();
    if (resumes && !monitor.current) {
      this.outdated = monitor.last;
      this.take();
    }
    // A paused page needs one read to show anything.
    if (pace.paused && !pace.isHidden && !this.snapshot && !this.failure) this.subscription.read();
  }

  read(): void {
    this.subscription.read();
  }

  refresh(): void {
    this.subscription.refresh();
  }

  dispose(): void {
    this.subscription.dispose();
  }

  private applyPace(): void {
    const { intervalMs, paused } = this.pace;
    const stretched = Math.min(MAX_STRETCHED_MS, (intervalMs * Math.min(...this.readTimes)) / CHEAP_READ_MS);
    this.subscription.set({ paused, intervalMs: Math.max(intervalMs, stretched) });
  }

  private take(): void {
    const { snapshot: last, failure } = this.subscription.state;
    const snapshot = failure || last === this.outdated ? undefined : last;
    if (snapshot === this.snapshot && failure === this.failure) return;
    [this.snapshot, this.failure] = [snapshot, failure];
    if (snapshot) {
      this.readTimes = [...this.readTimes.slice(1), this.monitor.lastReadMs];
      this.applyPace();
    }
    this.changed();
  }
}
