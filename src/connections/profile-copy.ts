import type { System } from "../core/contract/system";
import { type Text, text, verbatim } from "../core/text";
import { ROUTE_FIELDS } from "../systems/kit/connection/route-fields";
import { describeConnection, describeOrigin } from "./consent";
import type { Environment, Profile } from "./profile";
import { checkProfiles } from "./profile-check";

type Entry = Readonly<Record<string, unknown>>;

export interface ProfileCopy {
  /** The original profile from which `entry` was made. */
  readonly profile: Profile;
  /** The entry for the user's settings. */
  readonly entry: Entry;
  /** The lines of the confirmation, which say what the user agrees to. */
  readonly detail: readonly Text[];
}

/**
 * Plans to copy a profile from untrusted settings to the user's own, where it allows editing and needs no consent.
 * Returns undefined if the copy could do more than `detail` shows. A field that is refused or unused in the original,
 * such as a password command, could take effect in the copy.
 */
export function planProfileCopy(raw: Entry, systems: readonly System[], env: Environment): ProfileCopy | undefined {
  const { access: _, agents, ...copied } = raw;
  const { profiles, problems } = checkProfiles([{ origin: "workspace", value: [copied] }], systems, env);
  const [profile] = profiles;
  if (!profile || problems.length) return undefined;
  const { name, connections, allowTrace = [] } = profile;
  const hasUnusedRoute = ROUTE_FIELDS.some(
    ({ name: field }) => raw[field] && !connections.some(({ values }) => values[field] === raw[field]),
  );
  if (hasUnusedRoute || connections.some(({ values }) => values.sasl === "aws-msk-iam")) return undefined;
  const lines = connections.flatMap((connection) =>
    systems
      .filter(({ id }) => id === connection.system)
      .flatMap((system) => [
        verbatim(`— ${system.title} —`),
        ...describeConnection(connection, system, allowTrace.includes(connection.name)),
      ]),
  );
  const detail = [
    describeOrigin(name),
    text(
      "Your copy replaces it, and is in every workspace. It connects without asking, and may use the passwords that you stored for these servers.",
    ),
    ...(agents ? [text("The setting “agents” and its masks are not copied, so agents cannot read the copy.")] : []),
    ...lines,
  ];
  return { profile, entry: { ...copied, access: "edit" }, detail };
}
