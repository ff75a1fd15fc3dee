import { env, l10n, window, workspace } from "vscode";
import { profileId, splitByScope } from "../../../connections/profile";
import { isRecord } from "../../../core/collections/is-record";
import { Failure } from "../../../core/failure";
import { text } from "../../../core/text";
import type { Profiles } from "../../../observer/profiles";
import { escapeMarkup } from "../../escape-markup";
import type { RawProfile } from "../../profiles/profile-settings";
import { SECTION } from "../../settings";

const MAX_NAME_LENGTH = 50;

/** Asks for one of the user's own profiles or a new one, and returns its name. Does not ask if the user has none. */
export async function pickProfileName(profiles: Profiles): Promise<string | undefined> {
  // Invalid profiles also reserve their names.
  const entries = sources()
    .flatMap(({ value }) => value)
    .filter(isRecord);
  const taken = new Set(entries.map(({ name }) => profileId(String(name))));
  const folder = profileId(workspace.workspaceFolders?.[0]?.name ?? "").slice(0, MAX_NAME_LENGTH);
  const name = freeName(/[\p{L}\p{N}]/u.test(folder) ? folder : "imported", taken);
  const access = { observe: l10n.t("Read-only"), edit: l10n.t("Allow editing") };
  const items = [
    { name, label: l10n.t("New profile “{0}”", name), description: access.observe },
    ...profiles.all
      .filter(({ origin }) => origin === "user")
      .map((profile) => ({
        name: profile.name,
        label: escapeMarkup(profile.name),
        description: access[profile.access],
      })),
  ];
  if (items.length === 1) return name;
  const options = {
    title: l10n.t("Import Connections"),
    placeHolder: l10n.t("Select a profile"),
    ignoreFocusOut: true,
  };
  return (await window.showQuickPick(items, options))?.name;
}

/** The current entry of the user's settings with this name, or a new one. */
export function userEntry(name: string): RawProfile {
  const entries = sources().find(({ origin }) => origin === "user")?.value ?? [];
  if (!Array.isArray(entries))
    throw new Failure({
      code: "invalid",
      what: text("{0} {1}", `${SECTION}.profiles`, text("must be a list of profiles")),
    });
  return entries.filter(isRecord).find((entry) => String(entry.name).trim() === name) ?? { name, access: "observe" };
}

const sources = () =>
  splitByScope(workspace.getConfiguration(SECTION).inspect<unknown>("profiles") ?? {}, env.remoteName !== undefined);

export function freeName(wanted: string, taken: ReadonlySet<string>): string {
  let name = wanted;
  for (let number = 2; taken.has(name); number++) name = `${wanted}-${number}`;
  return name;
}
