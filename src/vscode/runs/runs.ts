import { type DebugAdapterTracker, type DebugSession, type Disposable, debug } from "vscode";
import { systemClock } from "../../core/deadline";
import type { RunState } from "../../features/changes/runs/current-mark";
import { readDebugMessage } from "../../observer/runs/debug-messages";
import { DebugRuns } from "../../observer/runs/debug-runs";
import { register } from "../command-kit/command";
import { report } from "../notifications";
import { settings } from "../settings";
import { DebugLaunches } from "./last-run";
import type { RunHost } from "./run-host";
import { watchStoppedRuns } from "./stopped-runs";

/** Connects the window's mark with the debugger, tasks and the status bar. What marks is loaded on first use. */
export function registerRuns(host: RunHost): Disposable[] {
  const { services, changes } = host;
  const reportError = (error: unknown): false => {
    void report(error, services.log);
    return false;
  };
  const isOn = (): boolean => settings.markOnDebug().length > 0;
  const loadMarking = () => import("./debug-mark");
  const showChanges = async (run: RunState) => (await changes.load()).showChanges({ ...run, preserveFocus: true });
  const runs = new DebugRuns(
    {
      mark: async (getSpent, limit, getName) =>
        isOn() &&
        loadMarking()
          .then(({ markForLaunch }) => markForLaunch(host, getSpent, limit, getName))
          .catch(reportError),
      showChanges: (run) => void (changes.state.mark && showChanges(run).catch(reportError)),
    },
    systemClock,
  );
  const offerAfterRun = ({ parentSession }: DebugSession): void => {
    if (parentSession || isOn() || !services.hasConnected()) return;
    loadMarking()
      .then(({ offerMarkOnDebug }) => offerMarkOnDebug(host))
      .catch(reportError);
  };
  let launches: DebugLaunches | undefined;
  const rememberLaunch = (session: DebugSession): void => {
    if (!runs.isRunning) launches = undefined;
    // Attaching again would not start the program.
    if (session.configuration.request === "launch") {
      launches ??= new DebugLaunches(() => runs.isRunning);
      launches.add(session);
    }
    changes.lastRun = launches;
  };
  return [
    runs,
    debug.registerDebugConfigurationProvider("*", {
      // Called before the preLaunchTask, during which the code can load.
      resolveDebugConfiguration(_, configuration) {
        if (isOn()) Promise.all([loadMarking(), changes.load().then((mark) => mark.stopWatching())]).catch(reportError);
        return configuration;
      },
      // Called after the preLaunchTask, so that what a build or a reset writes is no change.
      async resolveDebugConfigurationWithSubstitutedVariables(_, configuration) {
        // An untracked launch would begin a run without a mark, which a launch in the next seconds would join.
        if (!isOn()) return configuration;
        if (settings.checkpointBeforeFirstRun() && !runs.isRunning)
          await (await loadMarking()).saveFirstCheckpoint(host);
        await runs.beforeLaunch();
        return configuration;
      },
    }),
    debug.registerDebugAdapterTrackerFactory("*", {
      createDebugAdapterTracker: (session) => {
        if (!isOn()) return undefined;
        if (!session.parentSession) rememberLaunch(session);
        return trackSession(runs, session);
      },
    }),
    debug.onDidTerminateDebugSession(({ id }) => runs.ended(id)),
    debug.onDidTerminateDebugSession(offerAfterRun),
    ...watchStoppedRuns((startedAt) => services.observer.actions.addStop(startedAt)),
    ...register(services, {
      showChangesOfEachRun: async () => (await loadMarking()).enableMarkOnDebug(host),
      runTaskAndShowChanges: async (name?: unknown) => (await import("./run-task")).runTaskAndShowChanges(host, name),
    }),
  ];
}

/** The number of adapters that each session has had. A restart keeps the ID of a session, but not its object. */
const starts = new Map<string, number>();

/** A tracker exists before the program does, whereas the start event can follow the first breakpoint. */
async function trackSession(runs: DebugRuns, session: DebugSession): Promise<DebugAdapterTracker> {
  const { id } = session;
  const onMessage = (message: unknown): void => {
    const event = readDebugMessage(message);
    if (event) runs[event](id);
  };
  const start = (starts.get(id) ?? 0) + 1;
  starts.set(id, start);
  // The old adapter may exit after the new one has started.
  const onEnd = (): void => {
    if (starts.get(id) === start) runs.ended(id);
  };
  const tracker: DebugAdapterTracker = {
    onWillReceiveMessage: onMessage,
    onDidSendMessage: onMessage,
    // Without these, a session whose adapter does not start, or is restarted, would never end.
    onWillStopSession: onEnd,
    onExit: onEnd,
  };
  const released = start > 1 && !session.parentSession ? runs.beforeRestart(id) : undefined;
  runs.started(id, findRoot(session).id, {
    name: session.name,
    isAttached: session.configuration.request === "attach",
  });
  await released;
  return tracker;
}

const findRoot = (session: DebugSession): DebugSession =>
  session.parentSession ? findRoot(session.parentSession) : session;
