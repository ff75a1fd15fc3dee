import { commands } from "vscode";
import { parseAddress, root } from "../../../../core/address";
import { indexBy } from "../../../../core/collections/group-by";
import type { Connection } from "../../../../core/contract/system";
import { plural, text, verbatim } from "../../../../core/text";
import { health as feature } from "../../../../features/features";
import { type ProfileHealth, ProfileSubscription } from "../../../../features/health/profile-subscription";
import type { HealthSnapshot, HealthState } from "../../../../features/health/snapshot";
import { exportedHealth } from "../../../../observer/exports/health-export";
import type { HealthService } from "../../../../observer/monitors/health-service";
import { SECTION } from "../../../settings";
import type { ConnectionRow } from "../../../tree/rows";
import type { FeatureContext } from "../../frame/context";
import { addPanel, addPolling, addTreeRows, addWatches } from "../../frame/feature";
import type { TreeRows } from "../../frame/feature-overlay";
import type { PanelKind } from "../../frame/kind";
import type { Watches } from "../../frame/watches";
import { healthDetails } from "./health-details";
import { buildNotice, healthFrame, healthTable, STATES, treeFacts } from "./health-rows";

/** A snapshot is one row, whose id is the name of its connection. */
const healthById = indexBy(
  (snapshot: HealthSnapshot) => [snapshot],
  ({ connection }) => connection.connection,
);

export function activateHealth(context: FeatureContext, service: HealthService): void {
  const { observer, consent } = context.services;
  const watches = addWatches<HealthSnapshot, HealthSnapshot, string>(context, feature, {
    service,
    rowsOf: healthById,
    idAt: ({ connection }) => connection,
    show: (connection, open): void => panels.show(connection, { open }),
    kind: {
      readTold: (value) => (typeof value === "string" ? value : undefined),
      noticeOf(told, health) {
        const { profile, connection } = health.connection;
        const profileName = observer.connection(health.connection)?.profile.name ?? profile;
        return buildNotice(told, health, verbatim(`${profileName} › ${connection}`));
      },
    },
    words: {
      getName: (id) => id,
      title: text("Cluster Health"),
      watching: (name) => text("You will be notified when the health of “{0}” changes.", name),
    },
  });
  const panels = addPanel(context, feature, {
    kind: healthPanel(service, watches, context),
    noConnection: text("No profile has a connection yet."),
    async wanted({ profile, connection }) {
      const connections = listConnections(service, profile);
      for (const one of connections) if (!(await consent.request(one))) break;
      const open = connection || (connections.length === 1 ? connections[0]?.name : undefined);
      return open === undefined ? {} : { open, filter: "" };
    },
  });
  addPolling(context, feature, { service, panels });
  addTreeRows(context, feature, { service, watches, rowsOf: healthById, tree: treeRows(service) });
}

const listConnections = (service: HealthService, profile: string): readonly Connection[] =>
  service.connections().filter((connection) => connection.profile.id === profile);

const TREE_ICONS: Partial<Record<HealthState, string>> = {
  unavailable: "error",
  degraded: "warning",
  unknown: "question",
};

const treeRows = (service: HealthService): TreeRows<HealthSnapshot> => ({
  at: (address) => ({ id: address.connection, row: service.current(address) }),
  detail: ({ headline }) => [headline],
  icon: ({ level }) => TREE_ICONS[level],
  tone: ({ level }) => STATES[level].tone,
  facts: treeFacts,
  badge: (inTrouble) =>
    plural(inTrouble, "1 connection is degraded or unavailable", "{0} connections are degraded or unavailable"),
});

function healthPanel(
  service: HealthService,
  watches: Watches<HealthSnapshot, HealthSnapshot, string>,
  { services: { observer, profiles }, reveal }: FeatureContext,
): PanelKind<ProfileHealth> {
  const listActions = ({ profile, name }: Connection): readonly string[] => [
    "reveal",
    watches.isWatched(root(profile.id, name), name) ? "unwatch" : "watch",
    "test",
  ];
  return {
    id: feature.id,
    title: text("Cluster Health"),
    onePer: "profile",
    gone: text("This no longer exists."),
    frame: (reader, _profile, snapshot) => healthFrame(reader, snapshot),
    subscribe: ({ profile }, options) =>
      new ProfileSubscription(
        {
          connections: () => listConnections(service, profile),
          subscribe: (connection, own) => service.subscribe(connection, own),
          onDidChange: profiles.onDidChange,
        },
        options,
      ),
    table: async (snapshot, { reader }) => healthTable(snapshot, reader, listActions),
    details: ({ connections }, name, { reader }) => {
      const row = connections.find(({ connection }) => connection.name === name);
      return row && healthDetails(row, reader, listActions(row.connection));
    },
    exported: exportedHealth,
    async act(action, row, { profile }) {
      // The link of a finding has its address in place of a row.
      const address = action === "revealFinding" ? parseAddress(row) : root(profile, row);
      const connection = address?.profile === profile ? observer.connection(address) : undefined;
      if (!address || !connection) return;
      if (action === "watch") await watches.watch(address, row);
      else if (action === "unwatch") await watches.stop(address, row);
      else if (action !== "test") await reveal(address);
      else
        await commands.executeCommand(`${SECTION}.testConnection`, {
          type: "connection",
          connection,
        } satisfies ConnectionRow);
    },
    onDidChange: (listener) => watches.onDidChange(listener),
  };
}
