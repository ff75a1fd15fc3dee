// Decides why a container has exited. Docker has an event for each cause, but forgets old events. Podman 4 reports
// neither a stop nor a lack of memory. Where several causes fit the evidence, the reason names no single one.

import { type ContainerExit, TOLERANCE_MS } from "../../../core/contract/programs";
import type { ContainerStatus } from "../container";
import { BACKOFF, type EngineFacts } from "../engine-facts";
import type { RunEvidence } from "./run-evidence";

/** What is known around a run that has ended. */
export interface ExitContext {
  readonly facts: EngineFacts;
  /** The latest inspection, for the container's settings. It may describe another run. */
  readonly status?: ContainerStatus;
  /** The start of the next run, or Infinity. */
  readonly nextStart: number;
  /** When a service's container was removed, or Infinity. */
  readonly takenDownAt: number;
}

/** The longest grace period between a request to stop and the exit. The default is 10 s. */
const MAX_GRACE_MS = 120_000;
/** Compose removes the containers of a service once all of them have stopped. */
const MAX_REMOVAL_MS = 15_000;
const MAX_RESTART_MS = 3_000;
/** The time that an engine may take for a start, after its wait. */
const MAX_START_MS = 10_000;
/** The kernel may kill a child for lack of memory, after which its parent exits. */
const MAX_DEATH_MS = 10_000;
const MIN_LOOP_RESTARTS = 3;

const KILLED = 128 + 9;
/** The codes after SIGINT and SIGTERM. */
const TERMINATED: readonly unknown[] = [128 + 2, 128 + 15];

/** An exit with what follows from its evidence. */
interface Exit extends RunEvidence, ExitContext {
  readonly to: number;
}

export function classifyExit(evidence: RunEvidence, to: number, context: ExitContext): ContainerExit {
  const exit: Exit = { ...evidence, ...context, to };
  const { code, requestedAt = -Infinity, nextStart, stopEventAt: stoppedAt } = exit;
  if (to - requestedAt <= MAX_GRACE_MS || isCausedByStop(exit) || isSilentStop(exit))
    return { reason: "stop", code, sequel: nextStart - to <= MAX_RESTART_MS ? "restarted" : undefined };
  const sequel = findSequel(exit);
  const mayBeStop = mayLackRequest(exit) && sequel !== "restarted" && sequel !== "restarting";
  return {
    reason: findReason(exit, mayBeStop, sequel),
    code,
    sequel,
    stoppedAt,
    mayBeStop,
    isInLoop: isInLoop(exit, sequel),
  };
}

/** Docker sends `stop` shortly before or after the exit that it causes. It also sends it alone, for a wait that it ends. */
function isCausedByStop({ facts, hasStartEvent, isSignaled, stopEventAt, to }: Exit): boolean {
  if (stopEventAt === undefined) return false;
  if (facts.restartSign === "event" || stopEventAt <= to) return true;
  // Without the event of its start, that of its signal may be gone too.
  return (isSignaled || !hasStartEvent) && stopEventAt - to <= TOLERANCE_MS;
}

/** Whether the container's policy asks for a restart. It is undefined if that depends on a count that is lost. */
function isRestartDue({ status, code, inspected }: Exit): boolean | undefined {
  if (status?.restartsAfter !== "failure") return status && status.restartsAfter === "any";
  if (code === 0 || !status.maxRestarts) return code !== 0;
  return inspected && inspected.restarts < status.maxRestarts;
}

/** Whether a stop would have left no event, or has lost it. */
const mayLackRequest = ({ facts, hasExitEvent }: Exit): boolean => !facts.reportsStops || !hasExitEvent;

const isShort = ({ run, to }: Exit): boolean => run.from > 0 && to - run.from < BACKOFF.shortRunMs;

/** Whether a container is down although its policy asks for a restart. Only a stop has that effect. */
const isHeldDown = (exit: Exit): boolean =>
  exit.inspected?.phase === "down" && !exit.isUnsettled && !exit.isRestarted && isRestartDue(exit) === true;

function isSilentStop(exit: Exit): boolean {
  const { code, facts, inspected, isRestarted, takenDownAt, to } = exit;
  if (!mayLackRequest(exit) || isRestarted || code === undefined || inspected?.phase === "restarting") return false;
  const isLikeStop = code === 0 || code === KILLED || TERMINATED.includes(code);
  if (isLikeStop && takenDownAt - to <= MAX_REMOVAL_MS) return true;
  // Podman's event of a restart follows that of the exit at once, while its state is "exited" until the start.
  if (facts.restartSign === "event")
    return isHeldDown(exit) || (isLikeStop && exit.hasExitEvent === true && isRestartDue(exit) === true);
  // After a short run, the stop may have come during the wait, and the exit was then the program's own.
  return isHeldDown(exit) && !(inspected?.restarts && isShort(exit));
}

function findSequel(exit: Exit): ContainerExit["sequel"] {
  const { facts, inspected, isRestarted, nextStart, stopEventAt, to } = exit;
  if (stopEventAt !== undefined || isHeldDown(exit)) return nextStart === Infinity ? "stopped" : "started";
  if (nextStart === Infinity) return isRestarted || inspected?.phase === "restarting" ? "restarting" : undefined;
  const followsPolicy = isRestartDue(exit) !== false && nextStart - to <= BACKOFF.maxMs + MAX_START_MS;
  return isRestarted || (facts.restartSign === "state" && followsPolicy) ? "restarted" : undefined;
}

function findReason(exit: Exit, mayBeStop: boolean, sequel: ContainerExit["sequel"]): ContainerExit["reason"] {
  const { code, facts, inspected, outOfMemoryAt, status, to } = exit;
  if (code === undefined) return "unknown";
  if (code === 0) return "finished";
  const sinceLack = to - (outOfMemoryAt ?? -Infinity);
  if (sinceLack <= MAX_DEATH_MS) return code === KILLED && sinceLack <= TOLERANCE_MS ? "memory" : "childMemory";
  if (code !== KILLED) return mayBeStop && TERMINATED.includes(code) ? "stopOrKill" : "crash";
  // The flag has no time, so it may be that of a child long before.
  if (outOfMemoryAt === undefined && inspected?.wasOutOfMemory)
    return mayBeStop && !sequel ? "stopOrMemory" : "likelyMemory";
  const mayLackMemory = !facts.reportsLackOfMemory && status?.hasMemoryLimit;
  if (mayBeStop) return mayLackMemory ? "stopOrMemory" : "stopOrKill";
  return mayLackMemory ? "likelyMemory" : "kill";
}

/** The engine's count shows a loop even if the events of the earlier exits are gone. */
function isInLoop(exit: Exit, sequel: ContainerExit["sequel"]): boolean {
  const { restarts = 0, nextStart, to } = exit;
  if (restarts < MIN_LOOP_RESTARTS || (sequel !== "restarted" && sequel !== "restarting")) return false;
  // Only a series of short runs makes the engine wait for so long.
  return isShort(exit) || (sequel === "restarted" && nextStart - to > MAX_RESTART_MS);
}
