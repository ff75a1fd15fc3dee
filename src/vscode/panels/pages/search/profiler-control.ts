import { getOrCreate } from "../../../../core/collections/group-by";
import { type Clock, systemClock } from "../../../../core/deadline";
import { Failure } from "../../../../core/failure";
import { text } from "../../../../core/text";

/** A hidden profiler goes on for this long, so that the user can run their program meanwhile. */
const MAX_HIDDEN_MS = 60_000;
/** A busy server replaces all rows with each step. So a profiler keeps fewer than a search, and writes them less often. */
export const PROFILER_SHARE = 0.2;
const MIN_UPDATE_MS = 500;

interface ProfilerParts {
  /** false: the user has declined */
  confirm(): Promise<boolean>;
  /** Disconnects until the user asks again. */
  stop(): void;
  publish(): void;
}

/** Decides when the search of a profiler may start, has to stop, and updates its panel. */
export class ProfilerControl {
  /** by the signals of subscriptions */
  private readonly answers = new WeakMap<AbortSignal, Promise<boolean>>();
  private cancelStop: (() => void) | undefined;
  private cancelUpdate: (() => void) | undefined;
  private updatedAt = 0;

  constructor(
    private readonly parts: ProfilerParts,
    private readonly clock: Clock = systemClock,
  ) {}

  /** Asks once for each subscription, and rejects if the user declines. */
  async confirmStart(subscription: AbortSignal): Promise<void> {
    if (await getOrCreate(this.answers, subscription, () => this.parts.confirm())) return;
    throw new Failure({ code: "cancelled", what: text("The profiler was not started.") });
  }

  get isHidden(): boolean {
    return this.cancelStop !== undefined;
  }

  setHidden(isHidden: boolean): void {
    if (isHidden) this.cancelStop ??= this.clock.after(MAX_HIDDEN_MS, () => this.parts.stop());
    else {
      this.cancelStop?.();
      this.cancelStop = undefined;
    }
  }

  /** Called after each step of the search. */
  changed(hasFailed: boolean): void {
    if (hasFailed) this.parts.stop();
    const wait = Math.min(MIN_UPDATE_MS, this.updatedAt + MIN_UPDATE_MS - this.clock.now());
    this.cancelUpdate ??= this.clock.after(Math.max(0, wait), () => {
      this.cancelUpdate = undefined;
      this.updatedAt = this.clock.now();
      this.parts.publish();
    });
  }

  dispose(): void {
    this.cancelStop?.();
    this.cancelUpdate?.();
  }
}
