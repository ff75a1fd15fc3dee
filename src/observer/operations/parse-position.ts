// The times and positions of a range, which every front end takes in the same words.
import type { ApiPosition } from "../../api";
import { isRecord } from "../../core/collections/is-record";
import { isRelativeTime, parseMoment } from "../../core/input/moment";
import { halfWidth } from "../../core/input/punctuation";
import { offsetAt, type TimeZone } from "../../core/input/time";
import { inEnglish } from "../../core/text";
import { InvalidOption } from "./input";

export const DIGITS = /^(\d+|\d{1,3}(,\d{3})+)$/;
/** A longer number without `offset:` could be a date, or seconds since 1970. */
const MAX_BARE_OFFSET_DIGITS = 7;

/** @param name The name of the option as its user writes it, for messages. */
export function checkTimeZone(name: string, zone: TimeZone): TimeZone {
  try {
    offsetAt(0, zone);
    return zone;
  } catch {
    throw new InvalidOption(`${name} must be the name of a zone, such as UTC or Asia/Shanghai.`);
  }
}

/** The choices of the Search panel's range: a time, a day, a duration ago, an offset, or a group's committed offset. */
export function parsePosition(name: string, typed: string, zone: TimeZone, now: number): ApiPosition {
  const [, group] = /^group:(.+)$/s.exec(typed) ?? [];
  if (group) return { group };
  const input = halfWidth(typed).trim();
  const number = input.replace(/^offset:/, "");
  if (DIGITS.test(number) && (number !== input || number.length <= MAX_BARE_OFFSET_DIGITS || number.includes(","))) {
    const offset = BigInt(number.replaceAll(",", ""));
    if (offset < 2n ** 63n) return { offset };
  }
  const [, idTime] = /^(\d{13})-\d+$/.exec(input) ?? [];
  if (idTime) throw new InvalidOption(`${name} takes the time of a stream ID, without its sequence number: ${idTime}.`);
  const time = parseMoment(input, zone, now);
  if (typeof time === "number") return time;
  const others = "Other positions look like offset:1042 or group:billing.";
  throw new InvalidOption(`${name} “${typed}” ${inEnglish(time)}. ${others}`);
}

/** Begins the cursor of a search whose range depends on the present, which must not move between its pages. */
const PINNED = /^@(\d{1,15}) /;

/** Runs a query with the words of its `from` and `to` resolved. */
export async function withPositions<Result extends object>(
  options: unknown,
  run: (options: unknown) => Promise<Result>,
): Promise<Result> {
  if (!isRecord(options)) return run(options);
  const typed = ["from", "to"].flatMap((name) =>
    typeof options[name] === "string" ? { name, at: options[name] } : [],
  );
  if (!typed.length) return run(options);
  const { cursor, timeZone } = options;
  const [mark, first] = (typeof cursor === "string" && PINNED.exec(cursor)) || [];
  const now = first ? Number(first) : Date.now();
  const zone = checkTimeZone("timeZone", typeof timeZone === "string" ? timeZone : undefined);
  const result = await run({
    ...options,
    ...Object.fromEntries(typed.map(({ name, at }) => [name, parsePosition(name, at, zone, now)])),
    ...(mark && { cursor: String(cursor).slice(mark.length) }),
  });
  const isPinned = "cursor" in result && result.cursor !== undefined && typed.some(({ at }) => isRelativeTime(at));
  return isPinned ? { ...result, cursor: `@${now} ${result.cursor}` } : result;
}
