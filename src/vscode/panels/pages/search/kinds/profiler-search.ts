import { getOrCreate } from "../../../../../core/collections/group-by";
import { systemClock } from "../../../../../core/deadline";
import { Failure } from "../../../../../core/failure";
import { text } from "../../../../../core/text";
import type { Pausing, SearchParts } from "../reading/panel-search";
import type { Reading } from "../reading/snapshot";
import { ChannelSearch } from "./channel-search";

/** A hidden profiler goes on for this long, so that the user can run their program meanwhile. */
const MAX_HIDDEN_MS = 60_000;
/** A busy server replaces all rows with each step. So a profiler keeps fewer than a search, and writes them less often. */
const SHARE = 0.2;
const MIN_UPDATE_MS = 500;

/** A subscription that slows its server. It asks before it starts, and stops after a failure or a while out of sight. */
export class ProfilerSearch extends ChannelSearch {
  private readonly clock = this.options.clock ?? systemClock;
  /** The user is asked once for each subscription. */
  private readonly answers = new WeakMap<AbortSignal, Promise<boolean>>();
  /** Present while the panel is hidden. */
  private cancelStop: (() => void) | undefined;
  private cancelUpdate: (() => void) | undefined;
  private updatedAt = 0;

  /** @param askToStart resolves with false if the user declines */
  constructor(
    private readonly askToStart: () => Promise<boolean>,
    ...parts: SearchParts
  ) {
    super(...parts);
  }

  override set(pausing: Pausing): void {
    if (pausing.isHidden) {
      this.cancelStop ??= this.clock.after(MAX_HIDDEN_MS, () => this.disconnect());
      // It reads on until it stops, since resuming it to see those commands would start MONITOR again.
      if (this.isSubscribed && !this.paused) return;
    } else {
      this.cancelStop?.();
      this.cancelStop = undefined;
    }
    // Resuming after a failure is another attempt.
    if (this.paused && pausing.paused === false && this.hasFailed) this.ownSearch?.more();
    super.set(pausing);
  }

  override more(place: string): void {
    if (this.hasFailed && !this.paused) this.pausedByUser = false;
    super.more(place);
  }

  /** Only the user starts a profiler. */
  override recover(): void {}

  override dispose(): void {
    super.dispose();
    this.cancelStop?.();
    this.cancelUpdate?.();
  }

  protected override chooseReading(): Reading {
    return { share: SHARE, countsLive: true };
  }

  protected override async requireConsent(subscription: AbortSignal): Promise<void> {
    if (await getOrCreate(this.answers, subscription, this.askToStart)) return;
    throw new Failure({ code: "cancelled", what: text("The profiler was not started.") });
  }

  protected override afterStep(): void {
    if (this.hasFailed) this.disconnect();
    const wait = Math.min(MIN_UPDATE_MS, this.updatedAt + MIN_UPDATE_MS - this.clock.now());
    this.cancelUpdate ??= this.clock.after(Math.max(0, wait), () => {
      this.cancelUpdate = undefined;
      this.updatedAt = this.clock.now();
      this.changed();
    });
  }

  private get hasFailed(): boolean {
    return this.run?.places.some(({ failure }) => failure) ?? false;
  }

  /** It stays disconnected until the user asks again. */
  private disconnect(): void {
    this.pausedByUser = true;
    this.updateSubscription();
    if (this.cancelStop) this.pause(true);
  }
}
