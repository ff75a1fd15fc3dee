// Asks the table of clients about a member, and names its time limits.
import type { GroupSample } from "../../core/contract/lag";
import type { HandlerLimit, PastMember } from "../../core/contract/lag-past";
import { type ClientLibrary, identifyLibrary } from "../../core/frameworks/kafka-clients";
import { type Text, text } from "../../core/text";

/** @param groupType See `GroupSample.type`. */
export const findLibrary = (member: PastMember | undefined, groupType?: string): ClientLibrary =>
  identifyLibrary(member?.client ?? "", { ...member, groupType });

/** The library of a group's present members. It is unknown if they use several. */
export function findGroupLibrary({ members = [], assignor }: GroupSample): ClientLibrary {
  const [library, other] = new Set(members.map((one) => identifyLibrary(one.clientId, { ...one, assignor })));
  return library && !other ? library : findLibrary(undefined);
}

/** The setting behind a limit, or a plain term if the library is unknown. */
export function nameLimit({ settings }: ClientLibrary, kind: HandlerLimit["kind"]): string | Text {
  return kind === "session"
    ? (settings.sessionTimeout ?? text("session timeout"))
    : (settings.pollTimeout ?? text("poll timeout"));
}
