// Reports the programs that the user stops in this window, as opposed to those that end by themselves.
import { type DebugAdapterTracker, type Disposable, debug, tasks, window } from "vscode";
import { readSessionEnd } from "../../observer/runs/debug-messages";

type OnStop = (startedAt: number) => void;

/** The exit code of a program that Ctrl+C has ended. A code of 0 proves nothing: a crashed KafkaJS consumer has it too. */
const INTERRUPTED = 130;

export function watchStoppedRuns(onStop: OnStop): Disposable[] {
  const starts = new WeakMap<object, number>();
  const noteStop = (execution: object): void => {
    const startedAt = starts.get(execution);
    if (startedAt !== undefined) onStop(startedAt);
  };
  return [
    debug.registerDebugAdapterTrackerFactory("*", { createDebugAdapterTracker: () => trackStop(onStop) }),
    window.onDidStartTerminalShellExecution(({ execution }) => starts.set(execution, Date.now())),
    window.onDidEndTerminalShellExecution(({ execution, exitCode }) => {
      if (exitCode === INTERRUPTED) noteStop(execution);
    }),
    tasks.onDidStartTaskProcess(({ execution }) => starts.set(execution, Date.now())),
    tasks.onDidEndTaskProcess(({ execution, exitCode }) => {
      // A task that was terminated has no exit code.
      if (exitCode === undefined || exitCode === INTERRUPTED) noteStop(execution);
    }),
  ];
}

/** Only the first sign of a session's end counts, since VS Code also disconnects after a crash. */
function trackStop(onStop: OnStop): DebugAdapterTracker {
  const startedAt = Date.now();
  let hasEnded = false;
  const onMessage = (message: unknown): void => {
    const end = readSessionEnd(message);
    if (end === "stopped" && !hasEnded) onStop(startedAt);
    if (end) hasEnded = true;
  };
  return { onWillReceiveMessage: onMessage, onDidSendMessage: onMessage };
}
