import { advise, count, type Text, text } from "../../../core/text";

/** The advice to allow a trace for one call of a program, and then the field that allows it for all calls. */
export const allowTraceTo = (purpose: Text): Text =>
  advise(text("Set “allowTrace” to {0}. {1}", purpose, FOR_GOOD), {
    outside: "Use --allow-trace to {0}. {1}",
    connectionString: "Use --allow-trace to {0}.",
    agent:
      "Set “allowTrace” to {0}. If the server evicts keys by their use, only the user can allow that, with the connection's field “allowTrace”.",
  });

const FOR_GOOD = text("To allow it for good, set the connection's field “{0}” to true.", "allowTrace");

/** The trace of reading values on a server that tracks when each key was last used. */
export function describeIdleReset(values: number, isCount: boolean): Text {
  if (isCount) return text("Reading values resets their idle time on this server.");
  return values === 1
    ? text("Searched key names only. Searching 1 value resets its idle time on this server.")
    : text("Searched key names only. Searching {0} values resets their idle time on this server.", count(values));
}
