import type { SessionPool } from "../connections/session-pool";
import { type Address, connectionAddress } from "../core/address";
import { getOrCreate } from "../core/collections/group-by";
import { OwnActionMarker } from "../features/lag/own-actions";
import { markPrograms } from "../features/lag/programs/mark-programs";
import { attachFindings } from "../features/locks/attach-findings";
import { markHolders } from "../features/locks/programs/mark-holders";
import { attachWaiters } from "../features/locks/recorded-waiters";
import { applyToHealth, applyToHolds, applyToLag, applyToLocks } from "../features/rules/apply-policy";
import { FindingPolicy } from "../features/rules/policy";
import type { ActionLog } from "./action-log";
import type { Consent } from "./consent";
import type { ObserverHost } from "./host";
import { HealthService } from "./monitors/health-service";
import { LagService } from "./monitors/lag-service";
import { LockEvents } from "./monitors/lock-events";
import { LockService } from "./monitors/lock-service";
import { listLockWaits } from "./monitors/lock-waits";
import { MetricsService } from "./monitors/metrics-service";
import { StoredGroups } from "./monitors/stored-groups";
import { TroubleBoard } from "./monitors/trouble-board";
import { OverviewFeed, type OverviewOptions } from "./overview/overview-feed";
import { TroubleHistory } from "./overview/trouble-history";
import type { Profiles } from "./profiles";
import type { Programs } from "./programs/programs";

/** The features that poll. Panels, trees, watches and the API share them, and with that their history. */
export interface Monitors {
  readonly health: HealthService;
  readonly lag: LagService;
  readonly locks: LockService;
  readonly metrics: MetricsService;
  readonly lockEvents: LockEvents;
  readonly trouble: TroubleBoard;
  /** Follows a profile for its Overview, or a connection for its own page. */
  followOverview(subject: Address, options: OverviewOptions): OverviewFeed;
  dispose(): void;
}

interface MonitorsParts {
  readonly host: ObserverHost;
  readonly pool: SessionPool;
  readonly profiles: Profiles;
  readonly consent: Consent;
  readonly actions: ActionLog;
  readonly programs: Programs;
  /** Logs an error that no caller waits for. */
  report(error: unknown): void;
}

export function createMonitors(parts: MonitorsParts): Monitors {
  const { host, pool, profiles, consent, actions, programs, report } = parts;
  const groups = host.historyFolder ? new StoredGroups({ folder: host.historyFolder, pool, report }) : undefined;
  const services = {
    health: new HealthService(pool, consent, report),
    lag: new LagService(pool, report, groups?.open, ({ profile }) => profiles.byId(profile)?.production === true),
    locks: new LockService(pool, report, host, programs),
    metrics: new MetricsService(pool, report),
  };
  const readPolicy = () => new FindingPolicy(host.sources("findings").map(({ value }) => value));
  services.health.adjust = (snapshot) => applyToHealth(snapshot, readPolicy());
  const markers = new WeakMap<object, OwnActionMarker>();
  const readPrograms = (connection: Address) => {
    programs.lookAtPauses(connection);
    return programs.getFacts(connection);
  };
  services.locks.prepare = (connection) => programs.containers?.look(connection);
  services.lag.readPrograms = async (connection) => {
    await programs.containers?.look(connection);
    return programs.getFacts(connection).programs;
  };
  services.lag.listRuns = (connection) => programs.listRuns(connection);
  services.lag.markPrograms = (snapshot, connection) => {
    const [key, facts] = [pool.historyKey(connection), readPrograms(connection)];
    const own = { stoppedRuns: facts.stoppedRuns, edits: actions.list(connection) };
    if (key) getOrCreate(markers, key, () => new OwnActionMarker()).mark(snapshot, own);
    markPrograms(snapshot, facts, listLockWaits(services.locks.recordings));
  };
  services.lag.adjust = (snapshot) => applyToLag(snapshot, readPolicy());
  services.locks.adjust = (snapshot, connection) => {
    const recorded = services.locks.recordings.current(connection);
    if (recorded?.isRunning) attachWaiters(snapshot, recorded.recording);
    markHolders(snapshot, readPrograms(connection).programs, recorded?.isRunning ? recorded : undefined);
    return attachFindings(applyToLocks(snapshot, readPolicy()), recorded?.recording.findings);
  };
  services.locks.recordings.adjust = (findings) => applyToHolds(findings, readPolicy());
  const lockEvents = new LockEvents(services.locks, report);
  const trouble = new TroubleBoard({ ...services, pool, allowsTrace: (connection) => consent.allowsTrace(connection) });
  const history = new TroubleHistory({ ...services, pool, readPolicy });
  const listening = [
    profiles.onDidChange(() => {
      for (const service of Object.values(services)) service.configured();
      trouble.update();
    }),
    consent.onDidAllow((connection) => {
      for (const service of Object.values(services)) service.refresh(connectionAddress(connection));
    }),
    consent.onDidAllow(() => trouble.update()),
  ];
  return {
    ...services,
    lockEvents,
    trouble,
    followOverview: (subject, options) => new OverviewFeed(subject, { ...services, pool, trouble, history }, options),
    dispose() {
      trouble.dispose();
      lockEvents.dispose();
      for (const stop of listening) stop();
      groups?.dispose();
      for (const service of Object.values(services)) service.dispose();
    },
  };
}
