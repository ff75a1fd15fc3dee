import type { EditInput } from "../../../../core/contract/edit";
import { parseTime as parseInstant } from "../../../../core/input/time";
import { type Text, text } from "../../../../core/text";

/** A timestamp for ListOffsets, where negative numbers have special meanings; or why the input is none. */
export function parseTime(input: string): bigint | Text {
  const instant = parseInstant(input);
  if (typeof instant !== "number") return input.trim() ? text("“{0}” {1}.", input, instant) : text("Enter a time.");
  return instant < 0 ? text("The time must not be before 1970.") : BigInt(instant);
}

/** Asks for such a timestamp, as the answer `time`. */
export const timeInput = (onlyIf: EditInput["onlyIf"]): EditInput => ({
  name: "time",
  type: "text",
  label: text("Time"),
  help: text(
    "For example “{0}”, or milliseconds since 1970. The time zone defaults to this machine's.",
    "2026-11-24T13:00:00Z",
  ),
  onlyIf,
  check(answer) {
    const time = parseTime(answer.trim());
    return typeof time === "bigint" ? undefined : time;
  },
});
