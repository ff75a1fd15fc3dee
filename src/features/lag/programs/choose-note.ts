// Chooses the one fact about containers that best explains a group's state.
import type { ContainerRun } from "../../../core/contract/programs";
import { joinSentences, type Text, text } from "../../../core/text";
import {
  describeExit,
  describeSuccession,
  describeTimedExit,
  findOpenPause,
  hasCrashed,
  hasEndedByItself,
  isLeftStopped,
  listLatestRuns,
} from "../../programs/container-words";
import { LIMITS } from "../facts";
import { type GroupLag, isStanding, STANDING } from "../snapshot";
import type { ContainerNote, LockWait } from "./container-facts";
import { listConsumers } from "./container-stays";
import { addLogCommand, chooseAdvice, findCrashLoop, type GroupRuns } from "./crash-loop";
import { listInvolved, type Wait } from "./excuse-wait";
import type { OwnStay } from "./own-stays";

export interface NoteParts extends GroupRuns {
  /** What the user has done, as far as that is known without the containers' exits. */
  readonly ownAction: GroupLag["ownAction"];
  /** The waits that the group's verdict is about. */
  readonly waits: readonly Wait[];
  readonly members: ReadonlyMap<string, ContainerRun>;
  /** The runs of all containers beside the server. */
  readonly neighbors: readonly ContainerRun[];
  readonly lockWaits: readonly LockWait[];
}

const RULES = [
  findCrashLoop,
  findStop,
  findExit,
  findLockWait,
  findAnsweredExit,
  findOwner,
  findAbsentee,
  findStrangeExit,
];

export function chooseNote(parts: NoteParts): ContainerNote | undefined {
  for (const rule of RULES) {
    const note = rule(parts);
    if (note) return note;
  }
  return undefined;
}

const findLatest = (runs: readonly ContainerRun[]): ContainerRun | undefined =>
  runs.toSorted(({ to: one = 0 }, { to: other = 0 }) => other - one)[0];

const listRunsOf = (stays: readonly OwnStay[]): readonly ContainerRun[] =>
  stays.flatMap(({ program }) => program?.container ?? []);

/** The latest run under a container's name, which Compose passes on to a replacement. */
const findPresent = (run: ContainerRun, runs: readonly ContainerRun[]): ContainerRun =>
  runs.findLast(({ name, service }) => name === run.name && service.key === run.service.key) ?? run;

/** Whether the user has replaced the container since the end of a run, or has started it again. */
function isAnswered(run: ContainerRun, runs: readonly ContainerRun[]): boolean {
  const present = findPresent(run, runs);
  if (present.id !== run.id) return true;
  const since = runs.filter(({ id, from, exit }) => id === run.id && from >= run.from && exit);
  return present.to === undefined && since.some(({ wasStopped, exit }) => wasStopped || exit?.sequel !== "restarted");
}

function findStop({ ownAction, stays, runs }: NoteParts): ContainerNote | undefined {
  const run = ownAction === "stop" ? findLatest(listRunsOf(stays).filter(({ wasStopped }) => wasStopped)) : undefined;
  if (!run) return undefined;
  const present = findPresent(run, runs);
  const isDown = present.to !== undefined;
  return { kind: "stop", text: isDown ? text("{0}.", describeExit(run)) : describeSuccession(run, present), run };
}

/** An exit explains a member that Kafka has not yet dropped, the wait that it has left behind, or a group without any. */
function listExits({ group, ownAction, stays, runs, waits }: NoteParts): readonly ContainerRun[] {
  const isKafka = group.sample.kind === "group";
  const lingering = isKafka ? stays.filter(({ leftAt }) => leftAt === undefined) : [];
  // A stream's entries stay with their consumer, while a partition passes to the next member.
  const involved = waits.flatMap((wait) => listInvolved(stays, wait).slice(isKafka ? -1 : 0));
  const latest = listLatestRuns(runs);
  // A stream keeps its consumers after their containers have exited.
  const areDown = stays.every(({ leftAt }) => leftAt !== undefined) && latest.every(({ to }) => to !== undefined);
  const deserted = group.facts.owners === "none" || (!isKafka && areDown && group.lag.total) ? latest : [];
  // A replica that had not crashed would do the work of one that is paused or stopped.
  const isExcused = ownAction === "pause" || ownAction === "stop";
  const crashed = isExcused ? latest.filter((run) => hasCrashed(run) && !isLeftStopped(run)) : [];
  const suspects = new Set([...listRunsOf([...lingering, ...involved]), ...deserted, ...crashed]);
  const ended = [...suspects].filter(hasEndedByItself);
  const exits = [...ended, ...ended.map((run) => findPresent(run, runs)).filter(hasEndedByItself)];
  const isHarmless = !waits.length && !lingering.length && findLatest(exits)?.exit?.reason === "finished";
  return isHarmless ? [] : exits;
}

/** It has no cause, since the exit's advice may have been followed. What is left to do follows from the verdict. */
function findAnsweredExit(parts: NoteParts): ContainerNote | undefined {
  const run = parts.ownAction ? undefined : findLatest(listExits(parts));
  return run && { kind: "owner", text: describeSuccession(run, findPresent(run, parts.runs)), run };
}

function findExit(parts: NoteParts): ContainerNote | undefined {
  const run = findLatest(listExits(parts).filter((one) => !isAnswered(one, parts.runs)));
  if (!run) return undefined;
  const [exit, advice] = [text("{0}.", describeExit(run)), chooseAdvice(run)];
  const cause = { id: "container-exit", text: exit, fix: addLogCommand(advice, run) };
  return { kind: "exit", text: exit, advice, cause, run };
}

function findLockWait({ ownAction, members, lockWaits }: NoteParts): ContainerNote | undefined {
  const own = new Set(members.values());
  const wait = lockWaits.find(({ waiter }) => own.has(waiter));
  if (!wait || ownAction) return undefined;
  const run = wait.holder ?? wait.waiter;
  const advice = text("Find out why the lock is not released.");
  const cause = {
    id: "container-lock-wait",
    text: describeWait(wait, wait.lock.name),
    // The lock's name is a key, which may be masked.
    maskedText: describeWait(wait, text("a lock")),
    fix: wait.holder ? addLogCommand(advice, run) : advice,
    clearsRecord: true,
  };
  return { kind: "lockWait", text: cause.text, cause, run, wait };
}

function describeWait({ waiter, holder }: LockWait, lock: Text | string): Text {
  if (!holder)
    return text(
      "{0} waits for {1}. Its holder took it before the recording, or is in no container.",
      waiter.name,
      lock,
    );
  return holder.to === undefined
    ? text("{0} waits for {1}, which {2} holds.", waiter.name, lock, holder.name)
    : text("{0} waits for {1}, which {2} did not release before it exited.", waiter.name, lock, holder.name);
}

function findOwner({ group, ownAction, members }: NoteParts): ContainerNote | undefined {
  if (ownAction || !(isStanding(group) || group.verdict.state === "FALLING_BEHIND")) return undefined;
  // A pause has its own sentence.
  const running = new Map([...members].filter(([, run]) => !findOpenPause(run)));
  const work = isStanding(group) ? (findPartitionOwner(group, running) ?? findPendingOwner(group, running)) : undefined;
  if (work) return work;
  const [run, other] = new Set(running.values());
  const isAlone = run && !other && running.size === listConsumers(group.sample).length;
  return isAlone ? { kind: "owner", text: text("Its consumer is {0}.", run.name), run } : undefined;
}

type Members = NoteParts["members"];

/** The partition of the verdict comes first. */
function findPartitionOwner({ sample, partitions, verdict }: GroupLag, members: Members): ContainerNote | undefined {
  const standing = partitions.filter((one) => sample.kind === "group" && STANDING.includes(one.verdict.state));
  const named = standing.filter(
    ({ sample: own }) => own.topic === verdict.topic && own.partition === verdict.partition,
  );
  for (const { topic, partition, member = "" } of [...named, ...standing].map((one) => one.sample)) {
    const run = members.get(member);
    if (run) return { kind: "owner", text: text("{0} has {1}.", run.name, `${topic}/${partition}`), run };
  }
  return undefined;
}

function findPendingOwner({ sample }: GroupLag, members: Members): ContainerNote | undefined {
  const holders = (sample.members ?? []).filter(({ pending }) => pending);
  const [idlest] = holders.sort((one, other) => (other.idle ?? 0) - (one.idle ?? 0));
  const run = idlest && members.get(idlest.id);
  return run && { kind: "owner", text: text("{0} has unacknowledged entries.", run.name), run };
}

/** A program may outlive its consumer, as one that also serves HTTP does. */
function findAbsentee({ group, ownAction, runs }: NoteParts): ContainerNote | undefined {
  if (ownAction || group.verdict.state !== "STOPPED" || group.facts.owners !== "none") return undefined;
  const run = runs.findLast((one) => one.to === undefined && !findOpenPause(one));
  return run && { kind: "owner", text: text("{0} is running, but is no member.", run.name), run };
}

/** A consumer that has never got as far as its group leaves no trace on the server. */
function findStrangeExit({ group, ownAction, runs, neighbors }: NoteParts): ContainerNote | undefined {
  const { verdict, facts } = group;
  if (runs.length || ownAction || !STANDING.includes(verdict.state)) return undefined;
  const run = findLatest(neighbors.filter((one) => hasCrashed(one) && !one.isRemoved));
  if (run?.to === undefined || facts.takenAt - run.to > LIMITS.judged) return undefined;
  const fact = describeTimedExit(run);
  return { kind: "doubtful", text: joinSentences(fact, text("It is not known whether that is the cause.")), run };
}
