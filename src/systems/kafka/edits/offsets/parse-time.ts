import type { EditInput } from "../../../../core/contract/edit";
import { isRelativeTime, parseMoment, TIME_HELP } from "../../../../core/input/moment";
import { describeUserZone, findZoneDoubt, getUserZone } from "../../../../core/input/shown-zones";
import { joinSentences, type Text, text } from "../../../../core/text";

/** A timestamp for ListOffsets, where negative numbers have special meanings; or why the input is none. */
export function parseTime(input: string, now = Date.now()): bigint | Text {
  const doubt = findZoneDoubt(input, now);
  if (doubt) return doubt;
  const instant = parseMoment(input, getUserZone() ?? "UTC", now);
  if (typeof instant !== "number") return input.trim() ? text("“{0}” {1}.", input, instant) : text("Enter a time.");
  // Just after midnight, `23:50` would otherwise skip or delete every record.
  if (instant > now && isRelativeTime(input))
    return text("“{0}” is still to come. For the day before, begin with “yesterday”.", input);
  return instant < 0 ? text("The time must not be before 1970.") : BigInt(instant);
}

/** Asks for such a timestamp, as the answer `time`. */
export const timeInput = (onlyIf: EditInput["onlyIf"]): EditInput => ({
  name: "time",
  type: "text",
  label: text("Time"),
  help: joinSentences(TIME_HELP, describeUserZone()),
  onlyIf,
  check(answer) {
    const time = parseTime(answer.trim());
    return typeof time === "bigint" ? undefined : time;
  },
});
