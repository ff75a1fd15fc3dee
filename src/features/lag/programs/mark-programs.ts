// Adds what the user's programs explain to the groups of a snapshot, before their causes are sought.
import {
  getRun,
  isContainerRun,
  listContainers,
  listNeighbors,
  listPauses,
  listRuns,
  MAX_WORK_MS,
  type PauseNote,
  type Period,
  type ProgramFacts,
  TOLERANCE_MS,
} from "../../../core/contract/programs";
import { listSuspects } from "../../programs/list-suspects";
import { selectContained } from "../../programs/match-containers";
import { describePause, noteDoubtfulPause } from "../../programs/words";
import { isLowerBound } from "../facts";
import { JudgedGroup, type JudgedPartition } from "../judged";
import type { LagEvent } from "../past/story";
import { type GroupLag, type LagSnapshot, STANDING, type VerdictState } from "../snapshot";
import type { LockWait } from "./container-facts";
import { type Excuse, excuseWait, listInvolved, type Wait } from "./excuse-wait";
import { findContainers } from "./find-containers";
import { getHeld, listOwnStays, type OwnStay } from "./own-stays";
import { noteOwnPause } from "./pause-words";

/** The harmless verdicts that a present pause explains better than their own sentence. */
const UNSETTLED: readonly VerdictState[] = ["NO_COMMIT", "REBALANCING", "UNKNOWN"];
const KEEPING_UP: readonly VerdictState[] = ["OK", "CATCHING_UP"];
/** The events of the past that a consumer's absence can cause. */
const ABSENCES: readonly LagEvent["kind"][] = ["outage", "stall", "restarts"];
/** The share of a lag's growth that must have come during pauses. */
const MIN_PAUSED_GROWTH = 0.9;

export function markPrograms({ groups }: LagSnapshot, facts: ProgramFacts, lockWaits: readonly LockWait[] = []): void {
  if (!facts.programs.length && !facts.stoppedRuns.length) return;
  const judged = groups.filter((group) => group instanceof JudgedGroup);
  const stays = listOwnStays(judged, facts);
  const contained = selectContained(facts.programs);
  const neighbors = listNeighbors(contained);
  const serverRuns = listContainers(contained.filter(({ isServer }) => isServer));
  for (const group of judged) {
    const own = stays.get(group) ?? [];
    const waits = listWaits(group);
    const { ownAction, programs } = assessPauses(group, own, waits, facts);
    const containers = findContainers({ group, ownAction, stays: own, waits, lockWaits, neighbors, serverRuns });
    // A crash is never excused.
    const isOverruled = containers?.note?.cause !== undefined && ownAction !== "edit";
    Object.assign(group, { ownAction: isOverruled ? undefined : ownAction, programs, containers });
  }
}

function assessPauses(
  group: JudgedGroup & GroupLag,
  stays: readonly OwnStay[],
  waits: readonly Wait[],
  facts: ProgramFacts,
): Pick<GroupLag, "ownAction" | "programs"> {
  const { state } = group.verdict;
  const excuse = group.sample.failure ? undefined : findExcuse(group, stays, waits);
  const pause = excuse?.kind === "pause" ? notePause(group, excuse) : undefined;
  const isExcused =
    excuse !== undefined && (waits.length > 0 || UNSETTLED.includes(state) || holdsUpRecords(group, excuse));
  return {
    ownAction: isExcused && group.ownAction !== "edit" ? excuse.kind : group.ownAction,
    programs: {
      isExcused,
      pause: excuse ? pause : noteDoubt(group, stays, waits, facts),
      members: new Map(stays.flatMap(({ id, leftAt, program }) => (program && !leftAt ? [[id, program]] : []))),
      hasOwnLeave: isOwnLeave(findLastLeave(stays)),
      explains: ({ kind, from, to = group.facts.takenAt, position }) =>
        ABSENCES.includes(kind) && isCertain(excuseWait(stays, { from, to, partition: position }), to),
    },
  };
}

/** A pause whose start is unknown may have begun after an event that was over when the pause was first seen. */
const isCertain = (excuse: Excuse | undefined, until: number): boolean =>
  excuse !== undefined && (excuse.kind !== "pause" || (excuse.pause.seenAt ?? 0) <= until + TOLERANCE_MS);

/** No timeout of a client is meant to outlast a paused container, so there is no advice. */
function notePause(group: JudgedGroup, excuse: Extract<Excuse, { kind: "pause" }>): PauseNote {
  const { run, pause } = excuse;
  if (!isContainerRun(run)) return noteOwnPause(group, excuse);
  return { kind: "own", text: describePause(run, pause, group.facts.takenAt), pause };
}

/** A group may seem to keep up for a while, although the partitions of a paused container no longer move. */
function holdsUpRecords({ verdict, partitions }: JudgedGroup, excuse: Excuse): boolean {
  if (excuse.kind !== "pause" || !isContainerRun(excuse.run) || !KEEPING_UP.includes(verdict.state)) return false;
  return partitions.some(({ sample }) => sample.lag && sample.member === excuse.stay.id);
}

/** The waits that the group's verdict is about. */
function listWaits({ verdict, partitions, facts }: JudgedGroup): readonly Wait[] {
  const { takenAt: to, limits } = facts;
  if (verdict.state === "FALLING_BEHIND") return [{ from: to - limits.judged, to }];
  if (!STANDING.includes(verdict.state)) return [];
  return partitions
    .filter(({ decided }) => decided && STANDING.includes(decided.state))
    .map((one) => ({ from: findWaitStart(one), to, partition: one.sample }));
}

/** If nobody saw a wait begin, it may be as old as its record. */
function findWaitStart({ facts, timeLag }: JudgedPartition): number {
  const { takenAt } = facts.group;
  const since = facts.seen?.standingSince ?? takenAt;
  return isLowerBound(facts) ? Math.min(since, takenAt - (timeLag?.ms ?? 0)) : since;
}

function findExcuse(group: JudgedGroup, stays: readonly OwnStay[], waits: readonly Wait[]): Excuse | undefined {
  const [first] = waits;
  if (!first) return findPresentPause(stays, group.facts.takenAt) ?? findPresentStop(group, stays);
  if (group.verdict.state === "FALLING_BEHIND") return excuseGrowth(group, stays, first);
  const excuses = waits.map((wait) => excuseWait(stays, wait));
  return excuses.includes(undefined) ? undefined : (excuses.find((one) => one?.kind === "pause") ?? excuses[0]);
}

/** The pause that holds a member now, or whose drop it has not yet made up for. */
function findPresentPause(stays: readonly OwnStay[], now: number): Excuse | undefined {
  for (const stay of stays.toReversed()) {
    const run = getRun(stay.program);
    const { pauses } = getHeld(stay);
    const pause = pauses.findLast(({ to }) => to === undefined) ?? pauses.at(-1);
    if (!run || !pause || run.to !== undefined) continue;
    const isPresent = stay.leftAt === undefined;
    if (pause.to === undefined && (isPresent || stay.droppedIn)) return { kind: "pause", stay, run, pause };
    if (stay === stays.at(-1) && stay.droppedIn === pause && now - (pause.to ?? now) <= MAX_WORK_MS)
      return { kind: "pause", stay, run, pause };
  }
  return undefined;
}

/** A rebalance waits for the member of a stopped container until its session ends. */
function findPresentStop({ verdict }: JudgedGroup, stays: readonly OwnStay[]): Excuse | undefined {
  const ended = stays.filter(({ leftAt, program }) => leftAt === undefined && program?.container?.to !== undefined);
  const areStopped = ended.length > 0 && ended.every(({ stoppedAt }) => stoppedAt !== undefined);
  return verdict.state === "REBALANCING" && areStopped ? { kind: "stop" } : undefined;
}

/** A lag that has grown only during pauses says nothing about the consumer's speed. */
function excuseGrowth({ history }: JudgedGroup, stays: readonly OwnStay[], window: Period): Excuse | undefined {
  const involved = listInvolved(stays, window).filter(({ leftAt, droppedIn }) => leftAt === undefined || droppedIn);
  const stay = involved.at(-1);
  const run = getRun(stay?.program);
  const pauses = stay ? listPauses(getHeld(stay), window) : [];
  const pause = pauses.at(-1);
  if (!stay || !run || !pause || involved.some(({ program }) => getRun(program) !== run)) return undefined;
  const points = history.timeline.curve.list(Math.max(window.from, run.from), window.to);
  const growth = { all: 0, paused: 0 };
  for (const [index, { at, lag }] of points.entries()) {
    const before = points[index - 1];
    const step = lag === null || typeof before?.lag !== "number" ? 0 : lag - before.lag;
    growth.all += step;
    // The lag grows on until the first commit after a pause.
    if (pauses.some(({ from, to = Infinity }) => from <= at && (before?.at ?? at) <= to + MAX_WORK_MS))
      growth.paused += step;
  }
  const isPaused = growth.paused > 0 && growth.paused >= growth.all * MIN_PAUSED_GROWTH;
  return isPaused ? { kind: "pause", stay, run, pause } : undefined;
}

/** A pause during trouble that it does not excuse, unless the members are known to be other programs. */
function noteDoubt(
  { facts: { takenAt } }: JudgedGroup,
  stays: readonly OwnStay[],
  waits: readonly Wait[],
  { programs }: ProgramFacts,
): PauseNote | undefined {
  if (!waits.length) return undefined;
  const involved = waits.flatMap((wait) => listInvolved(stays, wait));
  const from = waits.reduce((earliest, wait) => Math.min(earliest, wait.from), takenAt);
  // Without known members, only a pause at the start of the wait has anything to do with it.
  if (!involved.length) return noteDoubtfulPause(listRuns(programs), { from, to: from + MAX_WORK_MS }, takenAt);
  const candidates = new Set(involved.flatMap((stay) => stay.candidates));
  return noteDoubtfulPause(listSuspects([...candidates], programs), { from, to: takenAt }, takenAt);
}

const findLastLeave = (stays: readonly OwnStay[]): OwnStay | undefined =>
  stays.filter(({ leftAt }) => leftAt).sort((one, other) => (other.leftAt ?? 0) - (one.leftAt ?? 0))[0];

const isOwnLeave = (stay: OwnStay | undefined): boolean => (stay?.droppedIn ?? stay?.stoppedAt) !== undefined;
