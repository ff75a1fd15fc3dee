// An engine in a virtual machine has a clock of its own, which may fall behind while a laptop sleeps. All times that
// come from the engine or go to it pass through here, so that the rest of the code knows only this machine's.

/** The header `Date` has whole seconds. */
const RESOLUTION_MS = 1_000;

export class EngineClock {
  /** @param offsetMs How far the engine's clock is ahead. */
  constructor(readonly offsetMs = 0) {}

  /**
   * Returns the clock that a response shows. This one stays while it fits, so that a time is always converted alike.
   * @param date The response's header `Date`.
   */
  adjust(date: string | undefined, sentAt: number, receivedAt: number): EngineClock {
    const time = Date.parse(date ?? "");
    if (Number.isNaN(time)) return this;
    const least = time - receivedAt;
    const most = time + RESOLUTION_MS - sentAt;
    const fits = (offsetMs: number, slackMs: number) => least - slackMs <= offsetMs && offsetMs <= most + slackMs;
    // An estimate is no more exact than the header.
    if (fits(this.offsetMs, RESOLUTION_MS)) return this;
    return new EngineClock(fits(0, 0) ? 0 : Math.round((least + most) / 2));
  }

  /** Converts a time of the engine. 0 means that there is none, and stays 0. */
  toLocal(ms: number): number {
    return ms > 0 ? ms - this.offsetMs : 0;
  }

  /** Parses a time such as `2027-01-08T16:33:51.997Z`. Both engines write the year 1 for one that has not come. */
  parse(stamp: string): number {
    return this.toLocal(Date.parse(stamp));
  }

  /** Formats a local time for `since`, in whole seconds. */
  formatSince(ms: number): string {
    return `${Math.floor((ms + this.offsetMs) / 1_000)}`;
  }

  /** Formats a local time for `until`. Docker keeps its response open until that time has come. */
  formatUntil(ms: number): string {
    return ((ms + this.offsetMs) / 1_000).toFixed(3);
  }
}
