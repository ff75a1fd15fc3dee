import { commands, l10n, type Uri, window } from "vscode";
import type { Profile, SettingsScope } from "../../connections/profile";
import { connectionAddress } from "../../core/address";
import type { Connection } from "../../core/contract/system";
import { text, verbatim } from "../../core/text";
import { offerTest } from "../connection-test/offer-test";
import { findProfile } from "../documents/access";
import { addressOfUri } from "../documents/uris";
import { confirmEdit } from "../edits/confirm";
import { escapeMarkup } from "../escape-markup";
import { confirm, inform } from "../notifications";
import { loadSetup } from "../profiles/load-setup";
import { readRawProfile, removeProfile, saveProfile } from "../profiles/profile-settings";
import type { SentView } from "../sent-view";
import type { Services } from "../services";
import { SECTION } from "../settings";
import { type Command, connectionOfTarget, pickConnection, pickOne, type Target } from "./command";

/** The commands that open the settings of each origin as JSON. */
const SETTINGS_FILES: Readonly<Record<SettingsScope, string>> = {
  user: "workbench.action.openSettingsJson",
  machine: "workbench.action.openRemoteSettingsFile",
  workspace: "workbench.action.openWorkspaceSettingsFile",
};

/** The commands of profiles and connections. From the palette, they ask for which one. */
export function profileCommands(services: Services, sent: SentView): Record<string, Command> {
  const { profiles, observer } = services;
  const onProfile = (run: (profile: Profile) => Promise<void>) => async (target?: Target) => {
    const profile = await pickProfile(services, target);
    if (profile) await run(profile);
  };
  const onConnection = (run: (connection: Connection) => unknown) => async (target?: Target) => {
    const none = l10n.t("There are no connections yet. Add one with “Add Profile”.");
    const own = connectionOfTarget(target);
    const picked = own ? undefined : await pickConnection(observer.connections(), { none });
    const connection = own ?? (picked && observer.connection(picked));
    if (connection) await run(connection);
  };
  const setup = () => loadSetup(services);
  return {
    addProfile: async () => (await setup()).addProfile(),
    addConnection: async (target?: Target) =>
      (await setup()).addConnection(target?.type === "profile" ? target.profile.id : undefined),
    importConnections: async () => (await setup()).importConnections(),
    editProfile: onProfile(async ({ id }) => (await setup()).editProfile(id)),
    fillIn: async (document: Uri, field: string) => (await setup()).changeField(addressOfUri(document), field),
    removeProfile: onProfile(async (profile) => {
      const detail = l10n.t("Only the entry in the settings is removed. Nothing changes on the servers.");
      const question = l10n.t("Remove the profile “{0}”?", profile.name);
      if (await confirm(question, detail, l10n.t("Remove"))) await removeProfile(profile);
    }),
    allowEditing: async (target?: Target) => {
      const uri = window.activeTextEditor?.document.uri;
      const inFront = target || !uri ? undefined : findProfile(uri, profiles);
      const profile = inFront ?? (await pickProfile(services, target));
      if (profile) await allowEditing(profile);
    },
    testConnection: onConnection(async (connection) => (await setup()).testConnection(connection)),
    connect: onConnection(async (connection) => {
      const { signal } = new AbortController();
      observer.allowRetry();
      try {
        await observer.check(connectionAddress(connection), signal);
      } catch (error) {
        await offerTest(services, connection, error);
      }
    }),
    disconnect: onConnection((connection) => observer.disconnect(connection)),
    setPassword: onConnection(async (connection) => (await setup()).setPassword(connection)),
    showSent: onConnection((connection) => sent.show(connection)),
    lookOnLocalhost: async () => (await setup()).findLocalServers(),
    openProfilesSetting: async (origin?: SettingsScope) => {
      const revealSetting = { key: `${SECTION}.profiles` };
      await commands.executeCommand(SETTINGS_FILES[origin ?? "user"], { revealSetting });
    },
    showLog: () => services.log.show(),
  };
}

/** Changes the access of a profile from “observe” to “edit” after a confirmation. */
async function allowEditing(profile: Profile): Promise<void> {
  if (profile.access === "edit") {
    await inform(l10n.t("The profile “{0}” already allows editing.", profile.name));
    return;
  }
  if (profile.origin !== "user") {
    const message = l10n.t(
      "The profile “{0}” comes from the settings of this workspace or machine, so it can never allow editing. To edit, add a profile to your own settings.",
      profile.name,
    );
    const add = l10n.t("Add Profile…");
    if ((await inform(message, add)) === add) await commands.executeCommand(`${SECTION}.addProfile`);
    return;
  }
  const confirmed = await confirmEdit({
    profile,
    question: text("Allow editing in the profile “{0}”?", verbatim(profile.name)),
    detail: [
      text("You can then change data and save values. Each change asks for confirmation."),
      text("You can undo this with “Edit Profile…”."),
    ],
    button: l10n.t("Allow Editing"),
  });
  const raw = readRawProfile(profile);
  if (confirmed && raw) await saveProfile({ ...raw, access: "edit" }, profile.origin, String(raw.name));
}

async function pickProfile({ profiles }: Services, target: Target | undefined): Promise<Profile | undefined> {
  if (target?.type === "profile" || target?.type === "profileConnection") return target.profile;
  if (target?.type === "connection") return profiles.byId(target.connection.profile.id);
  const items = profiles.all.map((profile) => ({
    label: escapeMarkup(profile.name),
    description: escapeMarkup(profile.connections.map((one) => one.name).join(", ")),
    profile,
  }));
  const none = l10n.t("There are no profiles yet. Add one with “Add Profile”.");
  return (await pickOne(items, { none, placeHolder: l10n.t("Select a profile") }))?.profile;
}
