import { commands, l10n, type Uri, window } from "vscode";
import type { Profile, SettingsScope } from "../../connections/profile";
import { connectionKey } from "../../connections/session-pool";
import { connectionAddress } from "../../core/address";
import type { Connection } from "../../core/contract/system";
import {
  type Command,
  connectionOfTarget,
  listOrAddConnection,
  pickOne,
  requireRow,
  type Target,
} from "../command-kit/command";
import { chooseConnection } from "../command-kit/current-place";
import { findProfile } from "../documents/access";
import { allowEditing } from "../edits/allow-editing";
import { escapeMarkup } from "../escape-markup";
import { confirm, copy, logError } from "../notifications";
import { removeProfile } from "../profiles/profile-settings";
import type { SentView } from "../sent-view";
import type { Services } from "../services";
import { SECTION } from "../settings";
import { loadSetup } from "../setup/load-setup";
import { offerTest } from "../setup/offer-test";
import type { OfferLoader } from "../setup/project/offer-loader";
import type { Setup } from "../setup/setup";
import { addressOfRow, type Row } from "../tree/rows";
import type { Sidebar } from "../tree/sidebar";
import { addressOfUri, PRESERVE_FOCUS } from "../uris";

/** The commands that open the settings of each origin as JSON. */
const SETTINGS_FILES: Readonly<Record<Exclude<SettingsScope, "project" | "running">, string>> = {
  user: "workbench.action.openSettingsJson",
  machine: "workbench.action.openRemoteSettingsFile",
  workspace: "workbench.action.openWorkspaceSettingsFile",
};

/** The commands of profiles and connections. From the palette, they ask for which one. */
export function profileCommands(
  sidebar: Sidebar,
  services: Services,
  sent: SentView,
  offer: OfferLoader,
): Record<string, Command> {
  const { profiles, observer } = services;
  const onProfile = (run: (profile: Profile) => Promise<void>) => async (target?: Target) => {
    const profile = await pickProfile(services, target);
    if (profile) await run(profile);
  };
  const onConnection = (run: (connection: Connection) => unknown) => async (target?: Target) => {
    const none = l10n.t("No profile has a connection yet.");
    const own = connectionOfTarget(target);
    const picked = own ? undefined : await chooseConnection(() => observer.connections(), { none });
    const connection = own ?? (picked && observer.connection(picked));
    if (connection) await run(connection);
  };
  const setup = () => loadSetup(services);
  /** Connecting without a further click must neither ask a question nor reach production. */
  const mayConnect = (connection: Connection) =>
    services.consent.isAllowed(connection) &&
    !connection.values.ssh &&
    !profiles.byId(connection.profile.id)?.production;
  const showOverview = (profile: Profile) =>
    commands.executeCommand(`${SECTION}.showOverview`, { type: "profile", profile }, PRESERVE_FOCUS);
  const revealAndConnect = (added: readonly Connection[]) => {
    // Not awaited: expanding a row waits for its server.
    for (const connection of added) {
      sidebar.revealNew(connection).catch((error: unknown) => logError(error, services.log, "warn"));
      // Its row reports a failure.
      if (mayConnect(connection))
        observer.check(connectionAddress(connection), new AbortController().signal).catch(() => {});
    }
  };
  /** Runs a way to add connections, and shows the new ones. @param add resolves with false if it was canceled */
  const addAndReveal = async (add: (setup: Setup) => Promise<boolean>) => {
    const before = observer.connections().map(connectionAddress).map(connectionKey);
    if (!(await add(await setup()))) return;
    const isNew = (connection: Connection) => !before.includes(connectionKey(connectionAddress(connection)));
    revealAndConnect(observer.connections().filter(isNew));
    const profile = profiles.all.find(
      ({ connections }) => connections.length > 0 && connections.every((one) => isNew(one) && mayConnect(one)),
    );
    if (profile) await showOverview(profile);
  };
  return {
    addProfile: () => addAndReveal((setup) => setup.addProfile()),
    addConnection: (target?: Target) =>
      addAndReveal((setup) => setup.addConnection(target?.type === "profile" ? target.profile.id : undefined)),
    importConnections: () => addAndReveal((setup) => setup.importConnections()),
    findProjectServers: async () => (await offer.load()).showAgain(),
    acceptOffer: async () => {
      const added = await (await offer.load()).accept();
      revealAndConnect(added);
      const profile = added[0] && profiles.byId(added[0].profile.id);
      if (profile?.connections.every(mayConnect)) await showOverview(profile);
    },
    dismissOffer: async () => (await offer.load()).dismiss(),
    copyPortsLine: (line: string) => copy(line, l10n.t("Copied: {0}", line)),
    switchDocumentProfile: async () => (await import("./switch-document-profile")).switchDocumentProfile(services),
    editProfile: onProfile(async ({ id }) => (await setup()).editProfile(id)),
    fillIn: async (document: Uri, field: string, suggestion?: string) =>
      (await setup()).changeField(addressOfUri(document), field, suggestion),
    addSparkCheckpoint: async (row?: Row) => (await setup()).addSparkCheckpoint(addressOfRow(requireRow(row))),
    removeProfile: onProfile(async (profile) => {
      if (profile.origin === "running") return removeProfile(profile);
      const detail =
        profile.origin === "project"
          ? l10n.t("Its stored passwords are deleted. Nothing changes in the project's files or on the servers.")
          : l10n.t("Only the entry in the settings is removed. Nothing changes on the servers.");
      const question = l10n.t("Remove the profile “{0}”?", profile.name);
      if (!(await confirm(question, detail, l10n.t("Remove")))) return;
      if (profile.origin === "project") await deleteSecrets(services, profile);
      await removeProfile(profile);
    }),
    allowEditing: async (target?: Target) => {
      const uri = window.activeTextEditor?.document.uri;
      const inFront = target || !uri ? undefined : findProfile(uri, profiles);
      const profile = inFront ?? (await pickProfile(services, target));
      if (profile) await allowEditing(profile);
    },
    allowAgents: onProfile(async (profile) =>
      (await import("../agents/allow-agents")).allowAgents(profile, services.consent),
    ),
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
    lookOnLocalhost: () => addAndReveal((setup) => setup.findLocalServers(offer)),
    showContainers: async (key?: string) => {
      if (key === undefined) return;
      const name = await (await offer.loadRunning()).open(key, new AbortController().signal);
      const profile = profiles.byId(name);
      if (!profile) return;
      revealAndConnect(profile.connections);
      await showOverview(profile);
    },
    allowRelays: async (scope?: unknown) => {
      await (await setup()).allowRelays(typeof scope === "string" ? scope : undefined);
      sidebar.refresh();
    },
    openProfilesSetting: async (origin?: SettingsScope) => {
      // These profiles are in no file.
      if (origin === "project" || origin === "running") {
        const own = await pickAmong(profiles.all.filter((one) => one.origin === origin));
        return own && (await setup()).editProfile(own.id);
      }
      const revealSetting = { key: `${SECTION}.profiles` };
      await commands.executeCommand(SETTINGS_FILES[origin ?? "user"], { revealSetting });
    },
    showLog: () => services.log.show(),
  };
}

/** Only for a project's profile: all others share the secrets of their servers with other windows. */
function deleteSecrets({ secrets, observer }: Services, { id, connections }: Profile): Promise<void> {
  return secrets.deleteUnshared(
    connections,
    observer.connections().filter(({ profile }) => profile.id !== id),
  );
}

async function pickProfile({ profiles }: Services, target: Target | undefined): Promise<Profile | undefined> {
  if (target?.type === "profile") return target.profile;
  if (target?.type === "connection" || target?.type === "node") return profiles.byId(addressOfRow(target).profile);
  return pickAmong(await listOrAddConnection(() => profiles.all, l10n.t("There are no profiles yet.")));
}

async function pickAmong(all: readonly Profile[]): Promise<Profile | undefined> {
  const items = all.map((profile) => ({
    label: escapeMarkup(profile.name),
    description: escapeMarkup(profile.connections.map((one) => one.name).join(", ")),
    profile,
  }));
  return (await pickOne(items, { placeHolder: l10n.t("Select a profile") }))?.profile;
}
