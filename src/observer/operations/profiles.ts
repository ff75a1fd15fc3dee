import type { ApiCompleteness, ApiProfile } from "../../api";
import type { Checked } from "../../connections/profile";
import { connectionAddress } from "../../core/address";
import { missingGap } from "../../core/coverage";
import { inEnglish, text } from "../../core/text";
import type { Profiles } from "../profiles";
import type { Call } from "./call";
import { apiCompleteness } from "./completeness";

export interface ProfileList<Link> extends ApiCompleteness {
  readonly profiles: readonly ApiProfile<Link>[];
}

/** The valid profiles. `why` has the problems of the settings, for which a connection, a field or a rule was left out. */
export function listProfiles<Link>({
  observer,
  frontEnd,
  render,
}: Pick<Call<Link>, "observer" | "frontEnd" | "render">): ProfileList<Link> {
  const { profiles: all, problems } = listVisible(observer.profiles, frontEnd.isAgent);
  return {
    profiles: all.map(({ id, name, access, connections }) => ({
      id,
      name,
      access,
      connections: connections.map((connection) => ({
        name: connection.name,
        system: connection.system,
        uri: frontEnd.toLink(connectionAddress(connection)),
        state: observer.state(connection).state,
      })),
    })),
    ...apiCompleteness(
      problems.map(({ profile, field, why }) =>
        missingGap({ what: profile, why: field ? text("{0} {1}", field, why) : why }),
      ),
      render,
    ),
  };
}

/**
 * Lists the profiles and problems that the caller may see. An agent sees only the profiles that allow it, and only
 * their problems.
 */
function listVisible({ all, problems }: Profiles, isAgent = false): Pick<Checked, "profiles" | "problems"> {
  if (!isAgent) return { profiles: all, problems };
  const profiles = all.filter(({ agents }) => agents);
  return {
    profiles,
    problems: problems.filter((problem) =>
      profiles.some(({ name, origin }) => origin === problem.origin && name === inEnglish(problem.profile)),
    ),
  };
}
