import type { TabTable } from "../core/contract/place-page";
import { PausableScan, type ScanTask } from "./pausable-scan";
import type { SubscribeOptions } from "./subscription";

export interface ListSnapshot extends TabTable {
  readonly takenAt: number;
}

/** Reads a list's table once, and again after it has expired. Nothing is read for a hidden panel. */
export class ListReading extends PausableScan<ListSnapshot> {
  private isHidden = false;
  private isExpired = false;

  constructor(
    read: (signal: AbortSignal) => Promise<TabTable>,
    listener: SubscribeOptions<ListSnapshot>["listener"],
    private readonly onDispose: () => void,
  ) {
    super({ createTask: () => createListTask(read), listener, updateIntervalMs: 0 });
  }

  /** Reads again now, or as soon as the panel is visible. */
  expire(): void {
    this.isExpired = this.isHidden;
    if (!this.isHidden) this.refresh();
  }

  override set(options: { readonly paused?: boolean; readonly isHidden?: boolean }): void {
    super.set(options);
    this.isHidden = options.isHidden ?? false;
    if (this.isExpired) this.expire();
  }

  override dispose(): void {
    super.dispose();
    this.onDispose();
  }
}

function createListTask(read: (signal: AbortSignal) => Promise<TabTable>): ScanTask<ListSnapshot> {
  let snapshot: ListSnapshot | undefined;
  return {
    get isDone() {
      return snapshot !== undefined;
    },
    async run(signal) {
      snapshot = { ...(await read(signal)), takenAt: Date.now() };
    },
    takeSnapshot: () => snapshot,
  };
}
