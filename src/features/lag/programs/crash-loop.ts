// Finds a service whose containers keep exiting. A bad record moves between them, so the crashes are counted together.
import type { LagKind, Position } from "../../../core/contract/lag";
import type { ContainerRun } from "../../../core/contract/programs";
import { count, joinSentences, type Text, text } from "../../../core/text";
import { MINUTE_MS, SECOND_MS } from "../../../core/time-units";
import { describeExit, hasCrashed, isLeftStopped } from "../../programs/container-words";
import { listAssigned } from "../activity/activity-log";
import { LIMITS } from "../facts";
import type { JudgedGroup, JudgedPartition } from "../judged";
import type { ContainerNote } from "./container-facts";
import type { OwnStay } from "./own-stays";

export interface GroupRuns {
  readonly group: JudgedGroup;
  readonly stays: readonly OwnStay[];
  /** The runs of the group's services, oldest first. */
  readonly runs: readonly ContainerRun[];
  readonly serverRuns: readonly ContainerRun[];
}

/** How long a server may take until it serves. Clients that are started with it often exit until then. */
const SERVER_START_MS: Readonly<Record<LagKind, number>> = {
  group: MINUTE_MS,
  queue: MINUTE_MS,
  stream: 10 * SECOND_MS,
  jobs: 10 * SECOND_MS,
};
/** A loop that holds up no partition is over after this time without a crash, or after two of its rounds. */
const MIN_QUIET_MS = MINUTE_MS;

const endOf = ({ to = Infinity }: ContainerRun): number => to;

export function findCrashLoop(parts: GroupRuns): ContainerNote | undefined {
  const { group, runs } = parts;
  const now = group.facts.takenAt;
  for (const own of Map.groupBy(runs, ({ service }) => service.key).values()) {
    const crashes = own.filter((run) => isCounted(run, parts)).sort((one, other) => endOf(one) - endOf(other));
    const last = crashes.at(-1);
    const before = last && findCrashBefore(last, crashes.at(-2));
    if (!before || !last) continue;
    const held = listHeld(parts, before, last);
    const isDown = own.every(({ to }) => to !== undefined);
    const round = endOf(last) - endOf(before);
    const quietMs = Math.max(MIN_QUIET_MS, 2 * round, held.length ? LIMITS.stallTimeout : 0);
    if (!isDown && now - endOf(last) > quietMs) continue;
    if (!isDown && hasGotPast(parts, held, last)) continue;
    const position = locate(held);
    const [loop, exit] = [describeLoop(last, position), text("{0}.", describeExit(last))];
    const advice = chooseAdvice(last, position);
    return {
      kind: "crashLoop",
      text: loop,
      advice: joinSentences(exit, advice),
      cause: { id: "container-crash-loop", text: joinSentences(loop, exit), fix: addLogCommand(advice, last) },
      run: last,
      position,
    };
  }
  return undefined;
}

/** If the engine has forgotten the crash before the last one, its count of restarts may still show a loop. */
function findCrashBefore(last: ContainerRun, known: ContainerRun | undefined): ContainerRun | undefined {
  if (known && endOf(last) - endOf(known) <= LIMITS.judged) return known;
  return last.exit?.isInLoop ? last : undefined;
}

/** A stop or a new container is the user's answer to the crashes before it. */
function isCounted(run: ContainerRun, { group, stays, runs, serverRuns }: GroupRuns): boolean {
  if (!hasCrashed(run) || run.isRemoved || run.exit?.mayBeStop) return false;
  if (runs.some((other) => other.id === run.id && endOf(other) >= endOf(run) && isLeftStopped(other))) return false;
  const { kind } = group.sample;
  const server = serverRuns.find(({ from, to = Infinity }) => from <= endOf(run) && endOf(run) <= to);
  if (!server) return serverRuns.every(({ from }) => from === 0);
  const wasMember = kind === "group" && listStaysOf(run, stays).length > 0;
  return wasMember || endOf(run) - server.from > SERVER_START_MS[kind];
}

const listStaysOf = (run: ContainerRun, stays: readonly OwnStay[]): readonly OwnStay[] =>
  stays.filter(({ candidates }) => candidates.some(({ container }) => container === run));

/** The partitions that both runs may have had, and in which records have waited without a commit since the first crash. */
function listHeld({ group, stays }: GroupRuns, before: ContainerRun, last: ContainerRun): readonly JudgedPartition[] {
  if (group.sample.kind !== "group") return [];
  // Between two rebalances of a quick loop, no sample may have seen the member.
  const mayHaveHad = (run: ContainerRun, name: string) => {
    const assignments = listStaysOf(run, stays).map(({ member }) => member?.assigned);
    return !assignments.length || assignments.some((own) => !own || listAssigned(own).includes(name));
  };
  const { rejoins, topic: loopTopic, partition: loopPartition } = group.verdict;
  const judged = group.partitions.filter(
    ({ sample }) => sample.topic === loopTopic && sample.partition === loopPartition,
  );
  if (rejoins !== undefined && judged.length) return judged;
  return group.partitions.filter(({ sample, facts, timeLag }) => {
    const { topic, partition, lag, committed, end = 0n, logStart = 0n } = sample;
    const isWaiting = committed === undefined ? end > logStart : Boolean(lag);
    const recordAt = timeLag?.method === "record" ? facts.group.takenAt - timeLag.ms : 0;
    const movedAt = group.findCrossing({ topic, partition, offset: (committed ?? 0n) - 1n })?.at ?? 0;
    const isOld = Math.max(recordAt, movedAt) <= endOf(before) + LIMITS.earliest;
    return isWaiting && isOld && [before, last].every((run) => mayHaveHad(run, `${topic}/${partition}`));
  });
}

/** Whether nothing waits any more, and the members have outlasted the time in which they crashed before. */
function hasGotPast({ group, stays }: GroupRuns, held: readonly JudgedPartition[], last: ContainerRun): boolean {
  const { sample, lag, facts } = group;
  if (sample.kind !== "group" || held.length || lag.total !== 0n || sample.phase !== "stable") return false;
  const lifetime = endOf(last) - (listStaysOf(last, stays).at(-1)?.joinedAt ?? last.from);
  const present = stays.filter(({ leftAt }) => leftAt === undefined);
  const settledAt = Math.max(endOf(last), ...present.map(({ joinedAt = 0 }) => joinedAt));
  const areAlive = present.every(({ program }) => program?.container?.to === undefined);
  return areAlive && facts.takenAt - settledAt > 2 * lifetime + LIMITS.earliest;
}

function locate([held, other]: readonly JudgedPartition[]): Position | undefined {
  if (!held || other) return undefined;
  const { topic, partition, committed, logStart = 0n } = held.sample;
  return { topic, partition, offset: committed ?? logStart };
}

const describeLoop = ({ service }: ContainerRun, position: Position | undefined): Text =>
  position
    ? text(
        "{0} keeps exiting at {1}, offset {2}.",
        service.name,
        `${position.topic}/${position.partition}`,
        count(position.offset),
      )
    : text("{0} keeps exiting.", service.name);

export const addLogCommand = (advice: Text, { logCommand }: ContainerRun): Text =>
  logCommand ? joinSentences(advice, text("Its log: {0}", logCommand)) : advice;

export function chooseAdvice({ exit }: ContainerRun, position?: Position): Text {
  if (exit?.reason === "memory" || exit?.reason === "childMemory" || exit?.reason === "likelyMemory")
    return text("Raise its memory limit, or let it hold less at once.");
  if (exit?.reason === "stopOrKill") return text("The engine does not tell which. If you stopped it, start it again.");
  if (exit?.reason === "stopOrMemory")
    return text("The engine does not tell which. If nobody stopped it, it may have reached its memory limit.");
  if (exit?.reason === "kill")
    return text("That code usually means a SIGKILL. If nothing has sent one, look for the error in its log.");
  if (exit?.mayBeStop && !exit.sequel)
    return exit.reason === "finished"
      ? text("If you stopped it, start it again. Otherwise, check that its program keeps waiting for more work.")
      : text("Look for the error in its log. If you stopped it, start it again.");
  if (exit?.reason === "finished") return text("Its program has ended. Check that it keeps waiting for more work.");
  return position
    ? text("It may fail on this record or a later one. Look for the error in its log.")
    : text("Look for the error in its log.");
}
