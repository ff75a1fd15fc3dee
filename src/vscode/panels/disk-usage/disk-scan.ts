import { isFailure, unexpected } from "../../../core/failure";
import type { Measurement } from "../../../features/disk-usage/measurement";
import type { MonitorState, SubscribeOptions, Subscription } from "../../../features/subscription";

/** The measurement grows in place; each update of the panel gets a new snapshot of it. */
export interface DiskSnapshot {
  readonly takenAt: number;
  readonly measurement: Measurement;
  /** what the panel showed before the user went into this directory, so that going up measures nothing again */
  readonly parent?: DiskSnapshot;
}

/** Where a scan begins: with a new measurement, or with one that the panel showed before. */
export type DiskStart = Partial<DiskSnapshot>;

const UPDATE_INTERVAL_MS = 500;

/** Runs a measurement while its panel is visible and not paused. */
export class DiskScan implements Subscription<DiskSnapshot> {
  state: MonitorState<DiskSnapshot> = { status: "waiting" };
  private measurement: Measurement;
  private parent: DiskSnapshot | undefined;
  private takenAt: number;
  private running = new AbortController();
  private timer: ReturnType<typeof setTimeout> | undefined;
  private paused = true;

  constructor(
    private readonly newMeasurement: () => Measurement,
    private readonly listener: SubscribeOptions<DiskSnapshot>["listener"],
    { measurement = newMeasurement(), parent, takenAt = Date.now() }: DiskStart = {},
  ) {
    this.measurement = measurement;
    this.parent = parent;
    this.takenAt = takenAt;
  }

  set({ paused = this.paused }: { readonly paused?: boolean }): void {
    if (paused === this.paused) return;
    this.paused = paused;
    if (!paused) void this.run();
    else {
      this.stop();
      if (this.state.status !== "failed") this.publish();
    }
  }

  setVisibleRows(): void {}

  read(): void {
    if (this.paused && !this.state.snapshot) void this.run();
  }

  refresh(): void {
    this.measurement = this.newMeasurement();
    this.parent = undefined;
    void this.run();
  }

  dispose(): void {
    this.stop();
  }

  private stop(): void {
    this.running.abort();
    clearTimeout(this.timer);
    this.timer = undefined;
  }

  private async run(): Promise<void> {
    this.stop();
    this.running = new AbortController();
    const { signal } = this.running;
    let isFirst = true;
    const onProgress = (): void => {
      this.takenAt = Date.now();
      // A paused panel only lists the directory, to have something to show.
      if (this.paused) this.stop();
      if (isFirst) this.publish();
      else
        this.timer ??= setTimeout(() => {
          this.timer = undefined;
          this.publish();
        }, UPDATE_INTERVAL_MS);
      isFirst = false;
    };
    this.publish();
    if (this.paused && this.measurement.isListed) return;
    const failure = await this.measurement.run(signal, onProgress).then(
      () => undefined,
      (error: unknown) => (isFailure(error) ? error : unexpected(error)),
    );
    if (signal.aborted) return;
    this.stop();
    this.publish(failure && { status: "failed", failure });
  }

  private publish(failed?: MonitorState<DiskSnapshot>): void {
    const { measurement, parent, takenAt } = this;
    const snapshot = measurement.isListed ? { measurement, parent, takenAt } : this.state.snapshot;
    const status = measurement.isDone ? "done" : this.paused ? "paused" : "searching";
    this.state = { status, snapshot, ...failed };
    this.listener(this.state);
  }
}
