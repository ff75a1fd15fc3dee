import { type Clock, systemClock } from "../core/deadline";
import { asFailure, type Failure } from "../core/failure";
import type { MonitorState, SubscribeOptions, Subscription } from "./subscription";

/** Work that reads everything below an address once, in many requests. */
export interface ScanTask<S> {
  readonly isDone: boolean;
  /**
   * Continues where the last run was aborted or failed. Ends when the task is done or `signal` is aborted.
   * @param onProgress called after each response
   */
  run(signal: AbortSignal, onProgress: () => void): Promise<void>;
  /** What has been read so far, as a new object; undefined before the first response. */
  takeSnapshot(): S | undefined;
}

export interface ScanOptions<S> extends Pick<SubscribeOptions<S>, "listener"> {
  /** Called for each refresh, and at the start if there is no `task`. */
  createTask(): ScanTask<S>;
  /** a task to continue */
  readonly task?: ScanTask<S>;
  /** the minimum time between two updates of the listener while the task runs */
  readonly updateIntervalMs: number;
  readonly clock?: Clock;
}

/** Runs a task while its subscriber is not paused. A paused one only gets the first response, to have something to show. */
export class PausableScan<S> implements Subscription<S> {
  state: MonitorState<S> = { status: "waiting" };
  private task: ScanTask<S>;
  private running = new AbortController();
  private cancelUpdate: (() => void) | undefined;
  private paused = true;

  constructor(private readonly options: ScanOptions<S>) {
    this.task = options.task ?? options.createTask();
  }

  set({ paused = this.paused }: { readonly paused?: boolean }): void {
    if (paused === this.paused) return;
    this.paused = paused;
    if (this.state.status === "done") return;
    if (!paused) void this.run();
    else {
      this.stop();
      if (this.state.status !== "failed") this.publish();
    }
  }

  setVisibleRows(): void {}

  read(): void {
    if (!this.paused || this.state.snapshot) return;
    if (this.task.takeSnapshot()) this.publish();
    else void this.run();
  }

  refresh(): void {
    this.task = this.options.createTask();
    void this.run();
  }

  dispose(): void {
    this.stop();
  }

  private stop(): void {
    this.running.abort();
    this.cancelUpdate?.();
    this.cancelUpdate = undefined;
  }

  private async run(): Promise<void> {
    this.stop();
    this.running = new AbortController();
    const { signal } = this.running;
    let isFirst = true;
    const onProgress = (): void => {
      if (this.paused) this.stop();
      if (isFirst) this.publish();
      else this.publishLater();
      isFirst = false;
    };
    this.publish();
    const failure = await this.task.run(signal, onProgress).then(() => undefined, asFailure);
    if (signal.aborted) return;
    this.stop();
    this.publish(failure);
  }

  private publishLater(): void {
    const { clock = systemClock, updateIntervalMs } = this.options;
    this.cancelUpdate ??= clock.after(updateIntervalMs, () => {
      this.cancelUpdate = undefined;
      this.publish();
    });
  }

  private publish(failure?: Failure): void {
    const { task, paused } = this;
    // After a refresh, the previous snapshot stays until there is a new one.
    const snapshot = task.takeSnapshot() ?? this.state.snapshot;
    const status = task.isDone ? "done" : paused ? "paused" : "searching";
    this.state = failure ? { status: "failed", snapshot, failure } : { status, snapshot };
    this.options.listener(this.state);
  }
}
