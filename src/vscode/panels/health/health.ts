import { commands } from "vscode";
import type { ApiHealth } from "../../../api";
import { type Address, parseAddress, root } from "../../../core/address";
import type { Connection } from "../../../core/contract/system";
import { Failure, hasCode, isFailure } from "../../../core/failure";
import { indexBy } from "../../../core/group-by";
import { text, verbatim } from "../../../core/text";
import { health as feature } from "../../../features/features";
import { healthAfter } from "../../../features/health/failed";
import { HealthMonitor } from "../../../features/health/monitor";
import { type ProfileHealth, ProfileSubscription } from "../../../features/health/profile-subscription";
import type { HealthSnapshot, HealthState } from "../../../features/health/snapshot";
import { uriOf } from "../../documents/uris";
import { SECTION } from "../../settings";
import type { ConnectionRow } from "../../tree/rows";
import type { FeatureContext } from "../context";
import { addPanel, addPolling, addTreeRows, addWatches } from "../feature";
import type { TreeRows } from "../feature-overlay";
import { FeatureService } from "../feature-service";
import type { PanelKind } from "../kind";
import type { Watches } from "../watches";
import { healthDetails } from "./health-details";
import { apiHealth, exportedHealth } from "./health-export";
import { healthFrame, healthTable, noticeOf, STATES, treeFacts } from "./health-rows";

type HealthService = FeatureService<"health", HealthSnapshot, HealthMonitor>;

/** A snapshot is one row, whose id is the name of its connection. */
const rowsOf = indexBy(
  (snapshot: HealthSnapshot) => [snapshot],
  ({ connection }) => connection.connection,
);

export function activateHealth(context: FeatureContext) {
  const { pool, consent } = context.services;
  const service = healthService(context);
  const watches = addWatches<HealthSnapshot, HealthSnapshot, string>(context, feature, {
    service,
    rowsOf,
    idAt: ({ connection }) => connection,
    show: (connection, open): void => panels.show(connection, { open }),
    kind: {
      readTold: (value) => (typeof value === "string" ? value : undefined),
      noticeOf(told, health) {
        const { profile, connection } = health.connection;
        const profileName = pool.connection(health.connection)?.profile.name ?? profile;
        return noticeOf(told, health, verbatim(`${profileName} › ${connection}`));
      },
    },
    words: {
      nameOf: (id) => id,
      noWatches: text("No connections are being watched."),
      selectWatches: text("Select what to stop watching"),
      watching: (name) => text("You will be notified when the health of “{0}” changes.", name),
    },
  });
  const panels = addPanel(context, feature, {
    kind: healthPanel(service, watches, context),
    noConnection: text("No profile has a connection yet."),
    async wanted({ profile, connection }) {
      const connections = connectionsOf(service, profile);
      for (const one of connections) if (!(await consent.request(one))) break;
      const open = connection || (connections.length === 1 ? connections[0]?.name : undefined);
      return open === undefined ? {} : { open, filter: "" };
    },
  });
  addPolling(context, feature, { service, panels });
  addTreeRows(context, feature, { service, watches, rowsOf, tree: treeRows(service) });
  context.extension.subscriptions.push(
    consent.onDidAllow(({ profile, name }) => service.refresh(root(profile.id, name))),
  );
  return {
    async api(address: Address, signal: AbortSignal): Promise<ApiHealth> {
      // Rejects for an unknown connection, and for one without consent.
      await pool.access(address);
      const health = await service
        .monitor(address)
        .once(signal)
        .catch((error: unknown) => {
          if (!isFailure(error) || hasCode(error, "cancelled")) throw error;
          return healthAfter(error, Date.now());
        });
      return apiHealth(health, uriOf);
    },
  };
}

const connectionsOf = (service: HealthService, profile: string): readonly Connection[] =>
  service.connections().filter((connection) => connection.profile.id === profile);

function healthService({ services: { pool, consent }, logError }: FeatureContext): HealthService {
  return new FeatureService<"health", HealthSnapshot, HealthMonitor>({
    feature: "health",
    pool,
    monitor: ({ run, ...parts }, connection) =>
      new HealthMonitor({
        ...parts,
        connection,
        async sample(signal) {
          const known = pool.connection(connection);
          // The pool would ask for consent at every poll.
          if (known && !consent.isAllowed(known)) throw withoutConsent();
          return run(signal, (source, inner) => source.sample(inner));
        },
      }),
    unsupported: (name) => text("{0} does not report its health.", name),
    report: logError,
  });
}

const withoutConsent = (): Failure =>
  new Failure({
    code: "forbidden",
    what: text("You have not allowed this connection."),
    fix: text("Use “Test Connection” to be asked again."),
  });

const TREE_ICONS: Partial<Record<HealthState, string>> = {
  unavailable: "error",
  degraded: "warning",
  unknown: "question",
};

const treeRows = (service: HealthService): TreeRows<HealthSnapshot> => ({
  at: (address) => ({ id: address.connection, row: service.current(address) }),
  detail: ({ summary }) => [summary],
  icon: ({ level }) => TREE_ICONS[level],
  tone: ({ level }) => STATES[level].tone,
  facts: treeFacts,
  badge: (inTrouble) => text("Degraded or unavailable: {0}", inTrouble),
});

function healthPanel(
  service: HealthService,
  watches: Watches<HealthSnapshot, HealthSnapshot, string>,
  { services: { pool, profiles }, reveal }: FeatureContext,
): PanelKind<ProfileHealth> {
  const actionsOf = ({ profile, name }: Connection): readonly string[] => [
    "reveal",
    watches.isWatched(root(profile.id, name), name) ? "unwatch" : "watch",
    "test",
  ];
  return {
    id: feature.id,
    title: text("Cluster Health"),
    perProfile: true,
    gone: text("This no longer exists."),
    frame: healthFrame,
    subscribe: ({ profile }, options) =>
      new ProfileSubscription(
        {
          connections: () => connectionsOf(service, profile),
          subscribe: (connection, own) => service.subscribe(connection, own),
          onDidChange: (listener) => {
            const listening = profiles.onDidChange(listener);
            return () => listening.dispose();
          },
        },
        options,
      ),
    table: async (snapshot, { reader }) => healthTable(snapshot, reader, actionsOf),
    details: ({ connections }, name, { reader }) => {
      const row = connections.find(({ connection }) => connection.name === name);
      return row && healthDetails(row, reader, actionsOf(row.connection));
    },
    exported: exportedHealth,
    async act(action, row, { profile }) {
      // The link of a finding has its address in place of a row.
      const address = action === "revealFinding" ? parseAddress(row) : root(profile, row);
      const connection = address?.profile === profile ? pool.connection(address) : undefined;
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
