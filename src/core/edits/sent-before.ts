import { clockTime, plural, type Text, text, time } from "../text";
import { HOUR_MS } from "../time-units";

/** For so long, a time of day needs no date. */
const RECENT_MS = 12 * HOUR_MS;

export const formatSendTime = (at: number) => (Date.now() - at < RECENT_MS ? clockTime(at) : time(at));

/** Warns that some of all records were sent to the same topic before. @param at the last such time */
export const describeSentBefore = (records: number, all: number, at: number): Text =>
  all === 1
    ? text("This record was already sent at {0}, so consumers would get it twice.", formatSendTime(at))
    : plural(
        records,
        "1 of these was already sent at {1}, so consumers would get it twice.",
        "{0} of these were already sent, last at {1}, so consumers would get them twice.",
        formatSendTime(at),
      );
