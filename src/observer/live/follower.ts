import type { LevelSignal, ProbeLevels, ShownLevel } from "../../core/contract/system";
import type { Clock } from "../../core/deadline";
import { asFailure, isUnanswered } from "../../core/failure";
import { choosePause, endsPolling, isRejectedLogin, type PollPace } from "../../core/polling";
import { isExpiry } from "../../core/text";

/**
 * The shortest pause between two rounds. With `ROUND_BUDGET_MS` and `PAUSE_FACTOR`, a change is shown within 10
 * seconds.
 */
export const MIN_PAUSE_MS = 4_000;
export const MAX_PAUSE_MS = 60_000;
/** The time after which a round starts no further listing. The remaining levels come first in the next round. */
const ROUND_BUDGET_MS = 2_000;
/**
 * The number of rows after which a round starts no further listing. A fast server would otherwise get requests for the
 * whole time.
 */
const ROUND_BUDGET_ROWS = 5_000;
/** A pause is this many times as long as the round before it, so a slow server gets fewer requests. */
const PAUSE_FACTOR = 3;
/** A level that takes a whole round twice in a row then waits this many times as long. */
const SLOW_LEVEL_FACTOR = 30;
/** The time until a failed listing is repeated, which is also the longest pause after a failed round. */
const RETRY_MS = 30_000;
const PACE: PollPace = {
  intervalMs: MIN_PAUSE_MS,
  restFactor: PAUSE_FACTOR,
  maxRestMs: MAX_PAUSE_MS,
  maxRetryMs: RETRY_MS,
};

/** What is known about the age of a level. A tree replaces it whenever it loads the level by itself. */
export interface Freshness {
  /** When the rows were last known to be true, in milliseconds since 1970. */
  confirmedAt: number;
  /** The revision that the probe reported before the last listing. */
  revision?: string;
  /** The start of the last round that listed the level. */
  polledAt?: number;
  /** The time before which the level is not listed again. */
  waitsUntil?: number;
  wasSlow?: boolean;
}

export interface FollowedLevel extends ShownLevel {
  readonly freshness: Freshness;
  /** Lists the level again. Rejects with a `Failure`. */
  list(signal: AbortSignal): Promise<void>;
}

interface FollowerContext {
  readonly clock: Clock;
  readonly probe: ProbeLevels;
  /** Lists the visible levels, parents first. */
  listLevels(): readonly FollowedLevel[];
  /** Runs after each round, and returns the minimum of the next pause in milliseconds. */
  endRound(): number;
}

/** Keeps the visible levels of one connection up to date: each round probes all of them, and lists those that have changed. */
export class Follower {
  private isFollowing = false;
  private round?: AbortController;
  /** True if the running round may have missed a known change, so another one must follow. */
  private needsRound = false;
  private cancelPause?: () => void;
  private nextRoundAt: number;
  private failures = 0;

  constructor(private readonly context: FollowerContext) {
    this.nextRoundAt = context.clock.now() + MIN_PAUSE_MS;
  }

  /** Repeats rounds until `stop`, or a failure that ends polling. The first one starts when the last pause ends. */
  start(): void {
    this.isFollowing = true;
    if (this.round) return;
    const { clock } = this.context;
    this.cancelPause ??= clock.after(Math.max(0, this.nextRoundAt - clock.now()), () => void this.runRound());
  }

  /** Stops following, and cancels the requests of a running round. */
  stop(): void {
    this.isFollowing = false;
    this.endPause();
    this.round?.abort();
    this.round = undefined;
  }

  /** Runs one round now, or after the running one. It needs no `start`. */
  async runRound(): Promise<void> {
    this.needsRound = this.round !== undefined;
    if (this.round) return;
    this.endPause();
    const { clock } = this.context;
    const [round, startedAt] = [new AbortController(), clock.now()];
    this.round = round;
    // The connection's row shows a failure, and the levels show their age.
    const failure = await this.update(startedAt, round.signal).catch(asFailure);
    if (round.signal.aborted) return;
    this.round = undefined;
    this.failures = failure ? this.failures + 1 : 0;
    // Each attempt to fetch a secret may ask the user, so the tree does not hurry it.
    const pace = failure?.login === "renewable" ? { ...PACE, maxRetryMs: undefined } : PACE;
    const pause = Math.max(choosePause(pace, clock.now() - startedAt, this.failures), this.context.endRound());
    this.nextRoundAt = clock.now() + pause;
    if (endsPolling(failure)) return;
    if (this.needsRound) await this.runRound();
    else if (this.isFollowing) this.start();
  }

  private endPause(): void {
    this.cancelPause?.();
    this.cancelPause = undefined;
  }

  private async update(startedAt: number, signal: AbortSignal): Promise<undefined> {
    const { clock, probe, listLevels } = this.context;
    const levels = listLevels();
    const signals = levels.length ? await probe(levels, signal) : [];
    const due: [FollowedLevel, string | undefined][] = [];
    for (const [index, level] of levels.entries()) {
      const found: LevelSignal = signals[index] ?? "never";
      if (found === "never") continue;
      const { freshness } = level;
      const revision = found === "list" ? undefined : found.revision;
      if (revision !== undefined && revision === freshness.revision && !hasExpiredRow(level, startedAt))
        freshness.confirmedAt = startedAt;
      else if (startedAt >= (freshness.waitsUntil ?? 0)) due.push([level, revision]);
    }
    due.sort(([one], [other]) => (one.freshness.polledAt ?? 0) - (other.freshness.polledAt ?? 0));
    const end = clock.now() + ROUND_BUDGET_MS;
    let rows = 0;
    for (const [level, revision] of due) {
      if (signal.aborted || clock.now() >= end || rows >= ROUND_BUDGET_ROWS) return;
      rows += level.nodes.length;
      level.freshness.polledAt = startedAt;
      await this.list(level, revision, signal);
    }
  }

  private async list(
    { list, freshness }: FollowedLevel,
    revision: string | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock } = this.context;
    const startedAt = clock.now();
    try {
      await list(signal);
    } catch (error) {
      if (signal.aborted) return;
      freshness.revision = undefined;
      freshness.waitsUntil = clock.now() + RETRY_MS;
      if (isUnanswered(error) || (isRejectedLogin(error) && asFailure(error).login !== "service")) throw error;
      return;
    }
    const elapsed = clock.now() - startedAt;
    const isSlow = elapsed > ROUND_BUDGET_MS;
    if (isSlow && freshness.wasSlow) freshness.waitsUntil = clock.now() + elapsed * SLOW_LEVEL_FACTOR;
    freshness.wasSlow = isSlow;
    freshness.revision = revision;
    freshness.confirmedAt = startedAt;
  }
}

/**
 * Whether the time to live of a row has ended. A server may count an expiry much later. Only a listing tells whether
 * the item is gone or was renewed.
 */
const hasExpiredRow = ({ nodes }: ShownLevel, now: number): boolean =>
  nodes.some(({ detail }) => detail?.some((part) => isExpiry(part) && part.value <= now));
