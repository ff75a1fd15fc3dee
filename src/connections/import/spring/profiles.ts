// Which profiles Spring Boot activates.
import { splitList } from "../build-connection";
import type { Properties } from "../context";
import type { SpringConfig } from "./config";

/**
 * The list of profiles with which the application starts. Undefined if the files do not say, or leave it to a
 * placeholder of Maven or a variable.
 * @param base The documents that need no profile.
 */
export function findActiveChoice(base: SpringConfig, dotenv: Properties): string | undefined {
  const read = (key: string) => dotenv.get(key.toUpperCase().replaceAll(".", "_")) || base.get(key);
  // An included profile is active, and the default ones apply only if none is.
  const fallback = base.get("spring.profiles.include") ? undefined : read("spring.profiles.default");
  const choice = read("spring.profiles.active") || read("quarkus.profile") || fallback;
  return choice && !/[@$]/.test(choice) ? splitList(choice).join() : undefined;
}

/** The included and chosen profiles, each followed by the members of its group. A later one overrides an earlier one. */
export function expandProfiles(choice: string, base: SpringConfig): readonly string[] {
  const profiles = new Set<string>();
  const add = (list: string | undefined) => {
    for (const profile of splitList(list)) {
      if (profiles.has(profile)) continue;
      profiles.add(profile);
      add(base.get(`spring.profiles.group.${profile}`));
    }
  };
  add(base.get("spring.profiles.include"));
  add(choice);
  return [...profiles];
}
