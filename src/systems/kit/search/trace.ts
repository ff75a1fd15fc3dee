import { count, type Text, text } from "../../../core/text";

/** Completes the advice for one call of a program with the field that answers for all calls. */
export const withTraceField = (advice: Text): Text =>
  text("{0} To allow it for good, set the connection's field “{1}” to true.", advice, "allowTrace");

/** The trace of reading values on a server that tracks when each key was last used. */
export function describeIdleReset(values: number, isCount: boolean): Text {
  if (isCount) return text("Reading values resets their idle time on this server.");
  return values === 1
    ? text("Searched key names only. Searching 1 value resets its idle time on this server.")
    : text("Searched key names only. Searching {0} values resets their idle time on this server.", count(values));
}
