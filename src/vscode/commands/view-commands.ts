import { ConfigurationTarget, commands, l10n, type Uri, workspace } from "vscode";
import { isNotRunning } from "../../connections/connection-state";
import { formatAddress } from "../../core/address";
import { shown } from "../../core/bytes";
import { findRemedy } from "../../core/container-remedy";
import type { Connection, System } from "../../core/contract/system";
import { Failure } from "../../core/failure";
import { findSystem, systems } from "../../systems/index";
import { addressOfTarget, type Command, requireRow } from "../command-kit/command";
import { copyValue } from "../command-kit/copy-value";
import { linkTo } from "../links/parse-link";
import { copy } from "../notifications";
import type { Services } from "../services";
import { SECTION } from "../settings";
import { offerTest } from "../setup/offer-test";
import { buildPageCommand } from "../tree/clicks";
import { addressOfRow, connectionOf, type Row } from "../tree/rows";
import type { Sidebar } from "../tree/sidebar";
import { openDocument, toUri } from "../uris";

/** The commands that choose which rows of a system are shown: `clusterObserver.<system>.<id>`. */
export function filterCommands(sidebar: Sidebar, system: System): Record<string, Command> {
  const { id, settings: own = [] } = system;
  const toggles = own.flatMap(({ name, toggle }) =>
    toggle === undefined ? [] : [[`${id}.${toggle}`, () => toggleSetting(`${id}.${name}`)] as const],
  );
  return {
    ...Object.fromEntries(toggles),
    [`${id}.filter`]: (row?: Row) => sidebar.askFilter(system, addressOfTarget(row)),
    [`${id}.clearFilter`]: () => sidebar.setFilter(id, undefined),
  };
}

export function rowCommands(sidebar: Sidebar, services: Services): Record<string, Command> {
  const open = async (row: Row) => openDocument(toUri(addressOfRow(row)));
  const onRow: Record<string, (row: Row) => Promise<void> | void> = {
    open,
    openAsJson: open,
    openFolder: async (row: Row) => {
      const page = row.type === "node" && buildPageCommand(row.node);
      if (!page) return;
      await Promise.all([sidebar.expand(row), commands.executeCommand(page.command, ...(page.arguments ?? []))]);
    },
    openToSide: async (row: Row) => openDocument(toUri(addressOfRow(row)), { preview: false, viewColumn: -2 }),
    refreshNode: (row: Row) => sidebar.refresh(row),
    retry: (row: Row) => sidebar.refresh(row),
    loadMore: (row: Row) => sidebar.tree.branch(row).loadMore(),
    resume: (row: Row) => sidebar.tree.branch(row).resume(),
    pause: (row: Row) => sidebar.tree.branch(row).pause(),
    filterOf: async (row: Row) => {
      const system = findSystem(connectionOf(row).system);
      if (system) await sidebar.askFilter(system);
    },
    copyName: async (row: Row) => {
      if (row.type === "node") await copyName(row.node.name ?? row.node.label);
    },
    copyAddress: async (row: Row) => copyName(formatAddress(addressOfRow(row))),
    copyLink: async (row: Row) => copyName(linkTo(addressOfRow(row), services.extension).toString()),
    explain: async (row: Row) => {
      if (row.type !== "note") return;
      const { note } = row;
      const gap = note.kind === "partial" && new Failure({ code: "unreachable", what: note.partial.why });
      const state = services.observer.state(connectionOf(row));
      // The row says what has happened to the container since its own request failed.
      const latest =
        state.state === "failed" && (findRemedy(state.failure.what) || isNotRunning(state)) && state.failure;
      const failure = note.kind === "failure" ? latest || note.failure : gap;
      if (failure) await offerTest(services, connectionOf(row), failure, () => sidebar.refresh(row));
    },
  };
  return {
    ...Object.fromEntries(Object.entries(onRow).map(([id, run]) => [id, (row?: Row) => run(requireRow(row))])),
    refreshAll: () => sidebar.refresh(),
    copyValue: (target?: Row | Uri) => copyValue(services, target),
  };
}

export const copyName = (name: string) => copy(name, l10n.t("Copied: {0}", shown(name)));

/** Toggles a setting, so that the choice holds in every window. A value in the workspace would override that, and is toggled instead. */
async function toggleSetting(name: string): Promise<void> {
  const configuration = workspace.getConfiguration(SECTION);
  const { Global, Workspace } = ConfigurationTarget;
  const target = configuration.inspect(name)?.workspaceValue === undefined ? Global : Workspace;
  await configuration.update(name, !configuration.get<boolean>(name), target);
}

const setContext = (key: string, value: boolean) => commands.executeCommand("setContext", `${SECTION}.${key}`, value);

/**
 * Sets the context keys about profiles that package.json uses in `when` clauses. Until then, the welcome texts stay
 * hidden.
 */
export function setProfileContexts({ observer, profiles }: Services): void {
  const connections = observer.connections();
  const hasProfiles = profiles.all.length + profiles.problems.length > 0;
  void setContext("hasProfiles", hasProfiles);
  void setContext("noProfiles", !hasProfiles);
  void setContext(
    "allowsAgents",
    profiles.all.some(({ agents }) => agents),
  );
  void setContext("hasConnections", connections.length > 0);
  for (const { id, menus } of systems) {
    void setContext(
      `${id}.shown`,
      connections.some(({ system }) => system === id),
    );
    for (const { segment, needs } of Object.values(menus?.fixedRows ?? {})) {
      const isSetUp = ({ system, values }: Connection) => system === id && needs && values[needs];
      if (needs) void setContext(`${id}.has.${segment}`, connections.some(isSetUp));
    }
  }
}
