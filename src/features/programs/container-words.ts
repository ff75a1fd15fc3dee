// The sentences about containers that both panels and the command line share.
import type { ContainerExit, ContainerRun, Pause, Period } from "../../core/contract/programs";
import { clockTime, duration, joinSentences, type Text, text } from "../../core/text";

export interface ContainerEventLine {
  readonly at: number;
  readonly text: Text;
  readonly run: ContainerRun;
  readonly isCrash: boolean;
}

/** The latest events that a timeline gets, so that those of the server stay in sight. */
const MAX_EVENTS = 10;

const CRASHES: readonly ContainerExit["reason"][] = ["crash", "memory", "childMemory", "likelyMemory"];

/** Whether a run has failed. A kill by an unknown sender may be the user's, unless the engine has reacted to it. */
export const hasCrashed = ({ exit }: ContainerRun): boolean =>
  exit !== undefined &&
  (CRASHES.includes(exit.reason) || exit.isInLoop === true || (exit.reason === "kill" && exit.sequel !== undefined));

/** Whether the user has stopped the container, at the end of this run or while the engine waited to restart it. */
export const isLeftStopped = ({ wasStopped, exit }: ContainerRun): boolean =>
  wasStopped === true || exit?.sequel === "stopped" || exit?.sequel === "started";

/** Whether a run has ended although nobody is known to have asked for that. */
export const hasEndedByItself = ({ exit }: ContainerRun): boolean => exit !== undefined && exit.reason !== "stop";

export const findOpenPause = ({ pauses }: ContainerRun): Pause | undefined => pauses.find(({ to }) => to === undefined);

/** The latest run of each container that still exists. */
export const listLatestRuns = (runs: readonly ContainerRun[]): readonly ContainerRun[] =>
  [...new Map(runs.map((run) => [run.id, run])).values()].filter(({ isRemoved }) => !isRemoved);

/** Such as "worker-3 exited with code 1, and was restarted", without a period. */
export function describeExit({ name, exit }: ContainerRun): Text {
  const words = nameExit(name, exit);
  switch (exit?.sequel) {
    case "restarted":
      return exit.reason === "stop"
        ? text("{0} was restarted on request", name)
        : text("{0}, and was restarted", words);
    case "restarting":
      return text("{0}, and is waiting to be restarted", words);
    case "stopped":
      return text("{0}, and was then stopped", words);
    case "started":
      return text("{0}, and was later started again", words);
    default:
      return words;
  }
}

/** The exit as a sentence with its time. */
export const describeTimedExit = (run: ContainerRun): Text =>
  text("At {0}, {1}.", clockTime(run.to ?? 0), describeExit(run));

/** What has become of a container, followed by the exit that the user has answered in that way. */
export function describeSuccession({ id, exit }: ContainerRun, { id: presentId, name }: ContainerRun): Text {
  const [present, earlier] =
    id === presentId
      ? [text("{0} has been started again.", name), text("Its earlier run")]
      : [text("{0} has been replaced.", name), text("Its earlier container")];
  return joinSentences(present, text("{0}.", nameExit(earlier, exit)));
}

function nameExit(name: Text | string, exit: ContainerExit | undefined): Text {
  switch (exit?.reason) {
    case "stop":
      return text("{0} was stopped", name);
    case "memory":
      return text("{0} was killed for lack of memory", name);
    case "childMemory":
      return text(
        "{0} exited with code {1} after one of its processes was killed for lack of memory",
        name,
        `${exit.code}`,
      );
    case "stopOrKill":
    case "stopOrMemory":
      return text("{0} was stopped or killed", name);
    case "likelyMemory":
      return text("{0} was killed, probably for lack of memory", name);
    default:
      return exit?.code === undefined
        ? text("{0} exited", name)
        : text("{0} exited with code {1}", name, `${exit.code}`);
  }
}

export function describeContainerPause({ name }: ContainerRun, { from, to, seenAt }: Pause, now: number): Text {
  if (seenAt !== undefined) return to === undefined ? text("{0} is paused.", name) : text("{0} was paused.", name);
  const length = duration(Math.max(1_000, (to ?? now) - from));
  return to === undefined
    ? text("{0} is paused, and has been for {1}.", name, length)
    : text("{0} was paused for {1}.", name, length);
}

/** The exits and pauses in a period, oldest first. A start is left out: it follows an exit, or precedes a join. */
export function listContainerEvents(runs: readonly ContainerRun[], period: Period): readonly ContainerEventLine[] {
  const latest = new Set(listLatestRuns(runs));
  // A pause that lasts, or an exit without a later start, is still the state of its container.
  const isLasting = ({ run, at }: ContainerEventLine) =>
    latest.has(run) && at >= (run.to ?? findOpenPause(run)?.from ?? Infinity);
  return runs
    .flatMap(listRunEvents)
    .filter((event) => event.at <= period.to && (event.at >= period.from || isLasting(event)))
    .sort((one, other) => one.at - other.at)
    .slice(-MAX_EVENTS);
}

function listRunEvents(run: ContainerRun): readonly ContainerEventLine[] {
  const { name, to, pauses, exit } = run;
  const events: ContainerEventLine[] = [];
  const add = (at: number, words: Text, isCrash = false) => events.push({ at, text: words, run, isCrash });
  for (const { from, to: end, seenAt } of pauses) {
    if (seenAt === undefined) add(from, text("{0} was paused", name));
    if (end === undefined || end === to) continue;
    const length = duration(end - from);
    add(end, seenAt === undefined ? text("{0} continued after {1}", name, length) : text("{0} continued", name));
  }
  if (to === undefined) return events;
  const stoppedAt = exit?.stoppedAt;
  add(to, stoppedAt === undefined ? describeExit(run) : nameExit(name, exit), hasCrashed(run));
  if (stoppedAt !== undefined) add(stoppedAt, text("{0} was stopped", name));
  return events;
}
