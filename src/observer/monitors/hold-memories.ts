import type { OpenedLock } from "../../core/contract/locks";
import type { HoldMemory, RememberedHold } from "../../features/locks/hold-memory";
import { trackedKey } from "../../features/locks/identity";
import type { ObserverHost } from "../host";
import { HoldsFolder } from "./holds-folder";
import { ANY_TOKEN, type HoldLimits, joinMemories, StoredHolds } from "./stored-holds";

/** A window has the young holds in its history, so busy locks need cause no writes. */
const WINDOW_LIMITS: HoldLimits = { maxHolds: 1_000, minAgeMs: 15_000 };
/** The max number of locks that are followed. */
const MAX_SHARED_HOLDS = 20_000;
/** Milliseconds for which opened locks are collected, so that a program that reads many causes few writes. */
const FLUSH_DELAY_MS = 1_000;

export type HoldsHost = Partial<Pick<ObserverHost, "environment" | "lockHolds" | "sharesLockHolds">>;

/** Keeps the starts of holds in the stores of a host. */
export class HoldMemories {
  private readonly opened: RememberedHold[] = [];
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly host: HoldsHost,
    private readonly report: (error: unknown) => void,
  ) {}

  /** The memory for one monitor. */
  create(): HoldMemory {
    const { lockHolds, sharesLockHolds, environment = {} } = this.host;
    // A program stores even the youngest hold: if it runs every few seconds, it never sees a longer idle time.
    const shared = { maxHolds: MAX_SHARED_HOLDS, minAgeMs: lockHolds ? WINDOW_LIMITS.minAgeMs : 0 };
    return joinMemories([
      ...(lockHolds ? [new StoredHolds(lockHolds, WINDOW_LIMITS, this.report)] : []),
      ...(sharesLockHolds ? [new StoredHolds(new HoldsFolder(environment), shared, this.report)] : []),
    ]);
  }

  addOpened({ name, database, since, end }: OpenedLock): void {
    this.opened.push({ key: trackedKey(Buffer.from(name).toString("latin1"), database), token: ANY_TOKEN, since, end });
    this.timer ??= setTimeout(() => this.flush(), FLUSH_DELAY_MS);
  }

  flush(): void {
    clearTimeout(this.timer);
    this.timer = undefined;
    if (this.opened.length) this.create().remember(this.opened.splice(0));
  }
}
