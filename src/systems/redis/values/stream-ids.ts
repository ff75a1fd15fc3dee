import { DAY_MS } from "../../../core/time-units";
import { type Reply, textIn, unexpected } from "../client/replies";

/** An entry id as one number, so that ids can be compared: the milliseconds, then 64 bits of sequence. */
export type EntryId = bigint;

export function entryIdIn(reply: Reply | undefined): EntryId {
  const id = textIn(reply);
  if (!/^\d{1,20}-\d{1,20}$/.test(id)) throw unexpected("an entry id");
  const dash = id.indexOf("-");
  return (BigInt(id.slice(0, dash)) << 64n) + BigInt(id.slice(dash + 1));
}

export const formatEntryId = (id: EntryId): string => `${id >> 64n}-${BigInt.asUintN(64, id)}`;

const YEAR_2001 = 1e12;

/** Producers may choose ids that are no times, such as a counter. */
export function parseIdTime(id: EntryId): number | undefined {
  const milliseconds = Number(id >> 64n);
  return milliseconds >= YEAR_2001 && milliseconds <= Date.now() + DAY_MS ? milliseconds : undefined;
}

const MAX_ID: EntryId = 2n ** 128n - 1n;

/** The bound of the range that follows an entry; undefined if no ID can follow. Redis 6.0 has no exclusive ranges. */
export function boundAfter(id: string, isBackward: boolean): string | undefined {
  const next = entryIdIn(id) + (isBackward ? -1n : 1n);
  return next < 0n || next > MAX_ID ? undefined : formatEntryId(next);
}
