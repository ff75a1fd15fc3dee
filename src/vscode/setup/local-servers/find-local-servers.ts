import { commands, l10n, type QuickPickItem, QuickPickItemKind, window } from "vscode";
import type { Container } from "../../../connections/containers/container";
import { listHolders } from "../../../connections/dialer/containers/locate";
import { freeName } from "../../../connections/profile";
import type { OfferedServer } from "../../../connections/project/offer";
import { findRandomPort, type RunningServer, type ServerGroup } from "../../../connections/running/running-servers";
import { connectionAddress } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { System } from "../../../core/contract/system";
import { systems } from "../../../systems/index";
import { escapeMarkup } from "../../escape-markup";
import { inform, logError, withProgress } from "../../notifications";
import { saveProfile } from "../../profiles/profile-settings";
import type { Services } from "../../services";
import { SECTION } from "../../settings";
import { suggestProfileName } from "../import/pick-profile";
import { saveCandidates } from "../import/save-candidates";
import type { OfferLoader } from "../project/offer-loader";
import { probePorts } from "./probe-ports";

const PROFILE_NAME = "local";

/** A server in a container, or one that responds at its system's default port. */
type FoundServer =
  | (RunningServer & {
      readonly kind: "container";
      readonly group: ServerGroup;
      /** The server as this project's files describe it, if it is one of theirs and has no connection yet. */
      readonly offered?: OfferedServer;
      /** The name of a profile that leads to it already. */
      readonly owner?: string;
    })
  | { readonly kind: "port"; readonly system: System; readonly container?: Container };

interface Item extends QuickPickItem {
  readonly server?: FoundServer;
}

/** “Find Local Servers” lists what runs on this machine, and adds what the user selects. Resolves with false if that is nothing. */
export async function findLocalServers(services: Services, offer: OfferLoader): Promise<boolean> {
  const found = await withProgress(l10n.t("Looking for servers on localhost…"), async (signal) => {
    const servers = await listFound(services, offer, signal);
    return signal.aborted ? undefined : servers;
  });
  if (!found) return false;
  if (found.length === 0) {
    const ports = systems.map((system) => `${system.title} ${system.localhost.port}`).join(", ");
    const none = l10n.t("No servers found on localhost ({0}). Start a server, or add a connection.", ports);
    if (await inform(none, l10n.t("Add Connection…"))) await commands.executeCommand(`${SECTION}.addConnection`);
    return false;
  }
  const picked = await window.showQuickPick(buildItems(found), {
    title: l10n.t("Find Local Servers"),
    placeHolder: l10n.t("Select the servers to add"),
    canPickMany: true,
    matchOnDescription: true,
    ignoreFocusOut: true,
  });
  const chosen = picked?.flatMap(({ server }) => server ?? []) ?? [];
  await addServers(chosen, services, offer);
  return chosen.length > 0;
}

async function listFound(services: Services, offer: OfferLoader, signal: AbortSignal): Promise<readonly FoundServer[]> {
  const { containers, groups } = await (await offer.loadRunning()).list(signal).catch((error: unknown) => {
    if (!signal.aborted) logError(error, services.log, "warn");
    return { containers: [], groups: [] };
  });
  const owners = groups.length ? await listOwners(services, signal) : new Map<string, string>();
  const offered = groups.length ? await (await offer.load()).matchServers(containers) : new Map();
  const inContainers = groups.flatMap((group) =>
    group.servers.map((server): FoundServer => {
      const { id } = server.container;
      return { kind: "container", ...server, group, offered: offered.get(id), owner: owners.get(id) };
    }),
  );
  const findHolder = ({ localhost: { port } }: System) => listHolders(containers, { host: "localhost", port })[0];
  const isListed = (system: System) =>
    inContainers.some(({ container }) => container === findHolder(system)?.container);
  const atPorts = await probePorts(
    systems.filter((system) => !isListed(system)),
    services,
    signal,
  );
  return [
    ...inContainers.toSorted((one, other) => Number(isOfProject(other)) - Number(isOfProject(one))),
    ...atPorts.map((system): FoundServer => ({ kind: "port", system, container: findHolder(system)?.container })),
  ];
}

/** Lists the profile that leads to each container, by the container's ID. */
async function listOwners({ observer }: Services, signal: AbortSignal): Promise<ReadonlyMap<string, string>> {
  const entries = await Promise.all(
    observer.connections().map(async (connection) => {
      // Asking about a connection that is not allowed yet would open its question.
      const isAllowed = observer.consent.isAllowed(connection);
      const container = isAllowed ? await observer.findContainer(connectionAddress(connection), signal) : undefined;
      return container ? [[container.id, connection.profile.name] as const] : [];
    }),
  );
  return new Map(entries.flat());
}

const isOfProject = (server: FoundServer): boolean => server.kind === "container" && server.offered !== undefined;

/** This project's servers are selected. Without any, so are those that belong to no other project. */
function buildItems(found: readonly FoundServer[]): Item[] {
  const hasOwn = found.some(isOfProject);
  return [...Map.groupBy(found, labelGroup)].flatMap(([label, servers]) => [
    { label, kind: QuickPickItemKind.Separator },
    ...servers.map((server) => ({
      ...describeServer(server),
      picked: hasOwn ? isOfProject(server) : server.kind === "port" && !server.container,
      server,
    })),
  ]);
}

function labelGroup(server: FoundServer): string {
  if (server.kind === "port") return l10n.t("at default ports");
  if (server.offered) return l10n.t("this project");
  if (server.group.test) return l10n.t("tests, not saved");
  return server.container.compose ? l10n.t("Compose projects") : l10n.t("other containers");
}

function describeServer(server: FoundServer): QuickPickItem {
  const { container } = server;
  const system = server.kind === "port" ? server.system : server.candidate.system;
  const project = container?.compose?.project ?? container?.test?.tool;
  const hostPorts = new Set(container?.ports.flatMap(({ hostPort }) => hostPort ?? []));
  const ports = server.kind === "port" ? [system.localhost.port] : [...hostPorts];
  const address = ports.length ? ports.map((port) => `localhost:${port}`).join(", ") : l10n.t("no published port");
  const owner = server.kind === "container" && server.owner && l10n.t("Already in the profile “{0}”.", server.owner);
  const isSavedByPort = server.kind === "container" && !server.group.test && !server.offered;
  const random = isSavedByPort ? findRandomPort(server) : undefined;
  const hint =
    random !== undefined &&
    l10n.t("Port {0} looks random. The saved address may not work for the next container.", String(random));
  const join = (...parts: readonly (string | false | undefined)[]) =>
    escapeMarkup(shown(parts.filter(Boolean).join(" · ")));
  return {
    label: join(project ? l10n.t("{0} of {1}", system.title, project) : system.title),
    description: join(container?.name, address),
    detail: join(owner, hint, container?.compose?.folder) || undefined,
  };
}

async function addServers(chosen: readonly FoundServer[], services: Services, offer: OfferLoader): Promise<void> {
  const inContainers = chosen.filter((server) => server.kind === "container");
  const offered = inContainers.flatMap((server) => server.offered ?? []);
  if (offered.length) await (await offer.load()).acceptServers(offered);
  const others = inContainers.filter((server) => !server.offered);
  for (const [group, servers] of Map.groupBy(others, (server) => server.group)) {
    const ids = services.profiles.all.map(({ id }) => id);
    const candidates = servers.map(({ candidate }) => candidate);
    if (group.test) services.running.open(group, ids);
    else await saveCandidates(services, chooseProfileName(group, services), candidates);
  }
  await addPorts(
    chosen.flatMap((server) => (server.kind === "port" ? server.system : [])),
    services,
  );
}

/** A project keeps the profile that has its other servers. */
function chooseProfileName({ name, servers }: ServerGroup, { profiles }: Services): string {
  const stack = servers[0]?.candidate.values.compose;
  const own = profiles.all.find(
    ({ origin, connections }) =>
      stack && origin === "user" && connections.some(({ values }) => values.compose === stack),
  );
  return own?.name ?? suggestProfileName({ name });
}

async function addPorts(found: readonly System[], { profiles }: Services): Promise<void> {
  if (!found.length) return;
  const name = freeName(PROFILE_NAME, new Set(profiles.all.map(({ id }) => id)));
  const connections = found.map((system) => ({ system: system.id, ...system.localhost.values }));
  await saveProfile({ name, access: "observe", color: "blue", connections }, "user");
  const titles = found.map((system) => system.title).join(", ");
  void inform(l10n.t("Found on localhost: {0}. Added to the profile “{1}”.", titles, name));
}
