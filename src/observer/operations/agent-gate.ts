import { type Problem, type Profile, profileId } from "../../connections/profile";
import { getOrCreate } from "../../core/collections/group-by";
import { Failure } from "../../core/failure";
import { english, render, text } from "../../core/text";
import { compileMask, type Mask } from "../../features/masking/mask";
import { decodeEmbedded } from "../masking/decode-embedded";
import type { Observer } from "../observer";

/**
 * The compiled mask of each profile. A reload of the settings makes new profiles, so a changed mask applies to the next
 * call.
 */
const masks = new WeakMap<Profile, Mask>();

/**
 * Returns the mask of a profile that allows agents. For any other, it throws the same message as for one that does not
 * exist.
 */
export function admitAgent({ profiles, consent }: Observer, id: string): Mask {
  const profile = profiles.byId(id);
  const agents = profile?.agents;
  if (profile && agents) {
    consent.assertAgentsAllowed(profile);
    return getOrCreate(masks, profile, () => compileMask(agents, decodeEmbedded));
  }
  const isOwn = ({ profile: name, field }: Problem) => field === "agents" && profileId(render(name, english())) === id;
  const problem = profiles.problems.find(isOwn);
  throw new Failure({
    code: "forbidden",
    what: text("No profile with the ID “{0}” allows agents.", id),
    why: problem && text("{0} {1}", problem.field, problem.why),
    fix: text('The user can run “Allow Agents…” in the editor, or add "agents": true to the profile.'),
  });
}
