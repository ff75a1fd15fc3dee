// Keeps e-mail addresses and passwords out of the names in a baseline, whose file is made to be committed.

import { isSecretName } from "../../../core/secrets/secret-names";
import { EMAIL, LOGIN_PHRASES } from "../../masking/phrases";
import { listMatches, mergeSpans, replaceSpans } from "../../masking/spans";

/** Replaces e-mail addresses, and the passwords of connection strings. */
export function hideLogins(name: string, replacement = "*"): string {
  if (!name.includes("@") && !name.includes("%40")) return name;
  const spans = [EMAIL, ...LOGIN_PHRASES]
    .flatMap((phrase) => listMatches(name, phrase))
    .map(({ indices }) => {
      const [start = 0, end = 0] = indices?.groups?.value ?? [];
      return { start, end, replacement };
    });
  return replaceSpans(name, mergeSpans(spans));
}

/** What follows `apikey:` is the secret itself, even if it looks like a word. */
export const hideAfterSecretNames = (levels: readonly string[]): readonly string[] =>
  levels.map((level, at) => (at && level !== "*" && isSecretName(levels[at - 1] ?? "") ? "*" : level));

/** Applies both rules to a name that has no levels of its own, such as that of a field, a queue or a group. */
export const hideSecrets = (name: string, replacement = "*"): string =>
  name.includes(":")
    ? hideAfterSecretNames(hideLogins(name, replacement).split(":")).join(":")
    : hideLogins(name, replacement);

/** Applies both rules to the text of a place. A secret may contain slashes, and a slash may follow its name. */
export const hidePath = (path: string): string =>
  hideAfterSecretNames(hideLogins(path).split("/"))
    .map((segment) => hideSecrets(segment))
    .join("/");

/** A file has at most about this many names that were not taken for IDs. */
const MAX_FORMER_NAMES = 1_000;

/**
 * The patterns, fields and groups of a run in which something was hidden, by the names that version 0.5.0 wrote for
 * them. They let a run match a file of that version, and stay in memory.
 */
export class FormerNames extends Map<string, string> {
  note(former: string, hidden: string): void {
    if (former !== hidden && this.size < MAX_FORMER_NAMES) this.set(former, hidden);
  }
}
