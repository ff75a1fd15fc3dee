import type { Gap } from "../../../core/contract/coverage";
import type { TimeSpan } from "../../../core/contract/search";
import { gap } from "../../../core/coverage";
import { count, joinSentences, type Text, text, timestamp } from "../../../core/text";

export interface Received {
  /** counts the entries of one log from 0 */
  readonly number: number;
  /** milliseconds since 1970 */
  readonly time: number;
}

/** The limits of a log, and its sentences. */
export interface LogKind<Entry> {
  readonly maxEntries: number;
  readonly maxBytes: number;
  weigh(entry: Entry): number;
  /** why entries that exceed the limits were not searched */
  readonly dropped: Text;
  /** @param to absent while the interruption lasts */
  describeMissed(from: Text, to: Text | undefined): Text;
  describeProgress(received: number, since: Text): Text;
}

/** Older interruptions are only counted. */
const MAX_LISTED_INTERRUPTIONS = 3;

interface Interruption {
  readonly from: number;
  /** absent while it lasts */
  readonly to?: number;
  /** absent if the user paused */
  readonly why?: Text;
}

/** The newest entries that a server has pushed, and the times in which none were received. Outlives connections and sessions. */
export class ReceivedLog<Entry extends Received> {
  /** A ring, in which an entry's number gives its place. A profiler adds 100,000 entries a second. */
  private readonly entries: (Entry | undefined)[] = [];
  private bytes = 0;
  private interruptions: readonly Interruption[] = [];
  private unlisted = 0;
  /** from the start of the first unlisted interruption to the end of the last */
  private unlistedTime: TimeSpan | undefined;
  /** the number of the oldest entry that is kept, and that of the next one */
  first = 0;
  end = 0;
  /** when the first subscription began */
  since: number | undefined;

  constructor(readonly kind: LogKind<Entry>) {}

  /** @param entry its number must be `end` */
  protected append(entry: Entry): void {
    const { maxEntries, maxBytes, weigh } = this.kind;
    if (this.end - this.first === maxEntries) this.dropOldest();
    this.entries[this.end++ % maxEntries] = entry;
    this.bytes += weigh(entry);
    while (this.bytes > maxBytes) this.dropOldest();
  }

  private dropOldest(): void {
    const index = this.first++ % this.kind.maxEntries;
    const oldest = this.entries[index];
    if (oldest) this.bytes -= this.kind.weigh(oldest);
    this.entries[index] = undefined;
  }

  at(number: number): Entry | undefined {
    return number >= this.first && number < this.end ? this.entries[number % this.kind.maxEntries] : undefined;
  }

  subscribed(at: number): void {
    this.since ??= at;
    this.interruptions = this.interruptions.map((one) => ({ ...one, to: one.to ?? at }));
  }

  /** @param from the last moment at which the subscription is known to have worked */
  interrupted(from: number, why?: Text): void {
    const last = this.interruptions.at(-1);
    if (this.since === undefined || (last && last.to === undefined)) return;
    const [oldest] = this.interruptions;
    if (oldest && this.interruptions.length === MAX_LISTED_INTERRUPTIONS) {
      this.unlisted++;
      this.unlistedTime = { from: this.unlistedTime?.from ?? oldest.from, to: oldest.to ?? from };
    }
    this.interruptions = [...this.interruptions.slice(1 - MAX_LISTED_INTERRUPTIONS), { from, why }];
  }

  /** The times in which entries may have been missed. */
  get missedTimes(): readonly TimeSpan[] {
    const listed = this.interruptions.map(({ from, to = Number.POSITIVE_INFINITY }) => ({ from, to }));
    return this.unlistedTime ? [this.unlistedTime, ...listed] : listed;
  }

  get gaps(): readonly Gap[] {
    const listed = this.interruptions.map(({ from, to, why }) => {
      const missed = this.kind.describeMissed(timestamp(from), to === undefined ? undefined : timestamp(to));
      return gap(why ? joinSentences(missed, why) : missed);
    });
    return this.unlisted ? [gap(text("Earlier interruptions: {0}.", count(this.unlisted))), ...listed] : listed;
  }
}
