import type { Address } from "../../../core/address";
import type { Coverage, Gap } from "../../../core/contract/coverage";
import type { Origin } from "../../../core/contract/origin";
import { IN_PROGRESS, mergeGaps } from "../../../core/coverage";
import { TimeSlice } from "../../../core/deadline";
import { isFailure, unexpected } from "../../../core/failure";
import type { MonitorState, SubscribeOptions, Subscription } from "../../../features/subscription";
import { UsageTable } from "../../../features/usage/usage-table";
import type { Sessions } from "../../../observer/sessions";

/** What was measured so far: the same table, which grows, in a new object for each change. */
export interface UsageSnapshot {
  readonly takenAt: number;
  readonly top: Address;
  readonly table: UsageTable;
  readonly coverage: Coverage;
  readonly origin?: Origin;
}

/** milliseconds between two updates of the panel while it reads */
const UPDATE = 1_000;

/** Measures everything below an address once, while somebody looks. */
export class UsageScan implements Subscription<UsageSnapshot> {
  state: MonitorState<UsageSnapshot> = { status: "waiting" };
  private table: UsageTable | undefined;
  private running = new AbortController();
  private cursor: string | undefined;
  private gaps: readonly Gap[] = [];
  private origin: Origin | undefined;
  private paused = true;
  private isDone = false;

  constructor(
    private readonly sessions: Sessions,
    private readonly address: Address,
    private readonly options: SubscribeOptions<UsageSnapshot>,
  ) {}

  set({ paused = this.paused }: { readonly paused?: boolean }): void {
    if (paused === this.paused) return;
    this.paused = paused;
    this.running.abort();
    if (paused) this.tell({ ...this.state, status: this.isDone ? "done" : "paused" });
    else if (!this.isDone) void this.run();
  }

  setVisibleRows(): void {}

  read(): void {
    if (!this.state.snapshot) void this.run();
  }

  refresh(): void {
    this.running.abort();
    this.table = undefined;
    this.cursor = undefined;
    this.gaps = [];
    this.origin = undefined;
    this.isDone = false;
    void this.run();
  }

  dispose(): void {
    this.running.abort();
  }

  private async run(): Promise<void> {
    this.running = new AbortController();
    const { signal } = this.running;
    const { address } = this;
    let shown = Number.NEGATIVE_INFINITY;
    try {
      while (!this.isDone) {
        const step = await this.sessions.measureKeys(address, this.cursor, signal);
        if (signal.aborted) return;
        const table = this.table ?? new UsageTable(step.delimiter);
        this.table = table;
        this.cursor = step.cursor;
        this.isDone = step.cursor === undefined;
        this.gaps = mergeGaps([...this.gaps, ...step.coverage.gaps]);
        this.origin = step.origin ?? this.origin;
        const slice = new TimeSlice();
        for (const [at, entry] of step.entries.entries()) {
          table.add(entry);
          if (at % 256 === 0 && slice.isOver) await slice.next(new AbortController().signal);
        }
        if (signal.aborted) return;
        if (!this.isDone && performance.now() - shown < UPDATE) continue;
        shown = performance.now();
        const gaps = this.isDone ? this.gaps : [...this.gaps, IN_PROGRESS];
        const coverage = { ...step.coverage, read: table.total.count, gaps };
        const snapshot = { takenAt: Date.now(), top: step.top, table, coverage, origin: this.origin };
        this.tell({ status: this.isDone ? "done" : "searching", snapshot });
      }
    } catch (error) {
      if (signal.aborted) return;
      this.tell({ ...this.state, status: "failed", failure: isFailure(error) ? error : unexpected(error) });
    }
  }

  private tell(state: MonitorState<UsageSnapshot>): void {
    this.state = state;
    this.options.listener(state);
  }
}
