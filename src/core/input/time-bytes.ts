// Reads the usual ISO 8601 times from bytes, without making a string. `readTime` decides all others.
import { DAY_MS } from "../time-units";

const [SPACE, PLUS, DASH, POINT, COLON, LETTER_T, LETTER_Z] = [0x20, 0x2b, 0x2d, 0x2e, 0x3a, 0x54, 0x5a];
const MONTH_DAYS = [0, 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31];

/** `2026-03-04`, or `2026-03-04 10:30:00.123Z` with an optional fraction and zone. NaN for others, and for 29 February. */
export function parseTimeBytes(bytes: Uint8Array, start: number, end: number): number {
  if (end - start < 10 || bytes[start + 4] !== DASH || bytes[start + 7] !== DASH) return Number.NaN;
  const year = parseDigits(bytes, start, 4);
  const month = parseDigits(bytes, start + 5, 2);
  const day = parseDigits(bytes, start + 8, 2);
  if (!(year >= 1000 && day >= 1 && day <= (MONTH_DAYS[month] ?? 0))) return Number.NaN;
  const midnight = countDays(year, month, day) * DAY_MS;
  if (end - start === 10) return midnight;
  const last = bytes[end - 1] === LETTER_Z ? end - 1 : findOffset(bytes, start + 19, end);
  const hasClock = last - start >= 19 && bytes[start + 13] === COLON && bytes[start + 16] === COLON;
  if (!hasClock || (bytes[start + 10] !== LETTER_T && bytes[start + 10] !== SPACE)) return Number.NaN;
  const hour = parseDigits(bytes, start + 11, 2);
  const minute = parseDigits(bytes, start + 14, 2);
  const second = parseDigits(bytes, start + 17, 2);
  if (!(hour < 24 && minute < 60 && second < 60)) return Number.NaN;
  const offset = end - last > 1 ? parseOffset(bytes, last, end) : 0;
  const time = midnight + ((hour * 60 + minute - offset) * 60 + second) * 1_000;
  if (last - start === 19) return time;
  const places = last - start - 20;
  if (bytes[start + 19] !== POINT || places < 1 || places > 9) return Number.NaN;
  return time + parseDigits(bytes, start + 20, places) * (FRACTION_MS[places] as number);
}

/** Whether a time that `parseTimeBytes` has read ends with a zone. */
export const hasZoneBytes = (bytes: Uint8Array, start: number, end: number): boolean =>
  bytes[end - 1] === LETTER_Z || findOffset(bytes, start + 19, end) < end;

/** Whether such a time has digits after its microseconds. */
export const hasNanosBytes = (bytes: Uint8Array, start: number, end: number): boolean =>
  end - start > 26 && bytes[start + 19] === POINT && parseDigits(bytes, start + 20, 7) >= 0;

/** Where `+08`, `+0800` or `+08:00` starts, not before `from`; `end` if the text has no such ending. */
function findOffset(bytes: Uint8Array, from: number, end: number): number {
  for (let at = end - 3; at >= from && at >= end - 6; at--) if (bytes[at] === PLUS || bytes[at] === DASH) return at;
  return end;
}

/** Minutes ahead of UTC, or NaN. */
function parseOffset(bytes: Uint8Array, start: number, end: number): number {
  const length = end - start;
  const hours = parseDigits(bytes, start + 1, 2);
  const hasMinutes = length === 5 || (length === 6 && bytes[start + 3] === COLON);
  const minutes = hasMinutes ? parseDigits(bytes, end - 2, 2) : length === 3 ? 0 : Number.NaN;
  return hours < 24 && minutes < 60 ? (bytes[start] === DASH ? -1 : 1) * (hours * 60 + minutes) : Number.NaN;
}

const FRACTION_MS = Array.from({ length: 10 }, (_, places) => 10 ** (3 - places));

function parseDigits(bytes: Uint8Array, start: number, length: number): number {
  let number = 0;
  for (let at = start; at < start + length; at++) {
    const digit = (bytes[at] as number) - 0x30;
    if (digit < 0 || digit > 9) return Number.NaN;
    number = number * 10 + digit;
  }
  return number;
}

/** Days since 1970. Years are counted from March, which puts the leap day last. */
function countDays(year: number, month: number, day: number): number {
  const years = month > 2 ? year : year - 1;
  const leapDays = (years >> 2) - ((years / 100) | 0) + ((years / 400) | 0);
  return years * 365 + leapDays + (((153 * ((month + 9) % 12) + 2) / 5) | 0) + day - 719_469;
}
