// No server says who wrote what. But what still changes when the program has ended is not written by it, and reading
// then delays no launch. So the marked places are read a few more times after a run.

import { containsAddress } from "../../../core/address";
import { Listeners } from "../../../core/collections/listeners";
import { inSlices } from "../../../core/deadline";
import { isFailure } from "../../../core/failure";
import { endsPolling } from "../../../core/polling";
import type { Change } from "../change";
import type { Mark } from "../mark";
import type { PlaceMark } from "../marks/place-mark";
import { startReading } from "../marks/reading";
import { type BusyPlace, findBusyPlaces } from "./busy-places";

/**
 * The periods that are watched in turn. The short ones find fast writers early. The long ones find slower writers, and
 * drop a worker that has finished.
 */
const PERIODS_MS = [2_000, 4_000, 8_000, 16_000];
/** The number of items from which a place is not watched, since each period reads it twice. */
const MAX_WATCHED_ITEMS = 50_000;

export interface SeenBusyPlace extends BusyPlace {
  /** True if the place was already seen changing before the mark was taken. */
  readonly wasBusyBefore: boolean;
}

type WatchedMark = Pick<Mark, "id" | "places" | "placeMarks">;

/** Knows which marked places keep changing between runs. */
export class BusyWatch {
  private readonly listeners = new Listeners();
  private watching = new AbortController();
  private markId?: string;
  /** The places that were busy before the mark with `markId`. `after` has those that were busy after its comparison. */
  private before: readonly BusyPlace[] = [];
  private after?: readonly BusyPlace[];

  readonly onDidChange = this.listeners.add;

  /** `wait` must resolve after the given milliseconds, or when the signal aborts. */
  constructor(private readonly wait: (ms: number, signal: AbortSignal) => Promise<unknown>) {}

  /** Lists the places within a mark that were busy when they were last watched. */
  list({ id, places }: Omit<WatchedMark, "placeMarks">): readonly SeenBusyPlace[] {
    return (this.after ?? this.before)
      .filter(({ address }) => places.some((place) => containsAddress(place, address)))
      .map((place) => ({
        ...place,
        wasBusyBefore: id !== this.markId || this.before.some(({ address }) => containsAddress(address, place.address)),
      }));
  }

  /**
   * Watches the places of a mark after a run, whose changes are `run`. Resolves when the last period is over, or when
   * the watch is stopped.
   */
  async watch({ id, placeMarks }: WatchedMark, run: readonly Change[]): Promise<void> {
    this.stop();
    this.watching = new AbortController();
    const { signal } = this.watching;
    if (id !== this.markId) [this.markId, this.before, this.after] = [id, this.after ?? this.before, undefined];
    const read = () => startReading({}, MAX_WATCHED_ITEMS, signal);
    let marks: readonly PlaceMark[] = placeMarks.filter(({ coverage }) => coverage.read < MAX_WATCHED_ITEMS);
    let earlier: readonly Change[] | undefined;
    for (const ms of PERIODS_MS) {
      marks = await keepSuccesses(marks.flatMap((mark) => mark.markAgain?.(read()) ?? []));
      if (!signal.aborted) await this.wait(ms, signal);
      if (signal.aborted) return;
      const compare = (mark: PlaceMark) =>
        mark.compare(read()).catch((error: unknown) => {
          if (endsPolling(error)) marks = marks.filter((other) => other !== mark);
          throw error;
        });
      const later = (await keepSuccesses(marks.map(compare))).flatMap(({ changes }) => changes);
      const [found] = await keepSuccesses(earlier ? [inSlices(findBusyPlaces(earlier, later, run), signal)] : []);
      if (signal.aborted) return;
      earlier = later;
      this.after = found ?? this.after;
      if (found) this.listeners.fire();
    }
  }

  /** Ends the watch. Call it before a run or a restore, whose writes would be taken for those of other programs. */
  stop(): void {
    this.watching.abort();
  }
}

/**
 * Leaves out the calls that reject with a `Failure`. They need no report, since nothing claims that a place is quiet.
 */
async function keepSuccesses<T>(calls: readonly Promise<T>[]): Promise<readonly T[]> {
  return (await Promise.allSettled(calls)).flatMap((result) => {
    if (result.status === "fulfilled") return [result.value];
    if (isFailure(result.reason)) return [];
    throw result.reason;
  });
}
