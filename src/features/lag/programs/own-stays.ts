// Finds the program behind each member of a connection's groups, and how each of those members has left.

import { getRun, type Pause, type Period, type ProgramFacts, TOLERANCE_MS } from "../../../core/contract/programs";
import { matchMember, selectContained } from "../../programs/match-containers";
import { type Join, type JoinMatch, matchJoins } from "../../programs/match-joins";
import { listStays, type Stay } from "../activity/stays";
import { LIMITS } from "../facts";
import type { JudgedGroup } from "../judged";
import { findLibrary } from "../member-library";
import { listContainerStays } from "./container-stays";
import { isTooEarlyForDrop, listMemberPauses } from "./member-pauses";

export interface OwnStay extends Stay, JoinMatch {
  /** The pauses of its program that may have held the member. If it is absent, all of them may. */
  readonly pauses?: readonly Pause[];
  /** The pause during which Kafka has dropped the member. */
  readonly droppedIn?: Pause;
  /** When the user stopped its program. The member may still be in the group until its session ends. */
  readonly stoppedAt?: number;
}

/** A killed member stays until its session ends, and the next sample may come much later. */
const MAX_LEAVE_DELAY_MS = LIMITS.session + LIMITS.coarse;

/** The time that a program may take to commit and leave after it was told to stop. */
const MAX_SHUTDOWN_MS = 10_000;

/** What `listPauses` and `measurePauses` need to count only the pauses that can excuse a member. */
export const getHeld = ({ program, pauses }: OwnStay): { readonly pauses: readonly Pause[] } => ({
  pauses: pauses ?? getRun(program)?.pauses ?? [],
});

export function listOwnStays(
  groups: readonly JudgedGroup[],
  { programs, stoppedRuns }: ProgramFacts,
): ReadonlyMap<JudgedGroup, readonly OwnStay[]> {
  const all = groups.flatMap((group) => {
    const { rosters = [] } = group.history.timeline.activity ?? {};
    return listStays(rosters, group.sample).map((stay) => ({ group, stay, join: toJoin(stay, rosters[0]?.at ?? 0) }));
  });
  const contained = selectContained(programs);
  const inContainers = new Map(all.map(({ group, join }) => [join, matchMember(join, contained, group.facts.takenAt)]));
  const matches = matchJoins(
    all.flatMap(({ join }) => (inContainers.get(join) ? [] : join)),
    programs.filter(({ container }) => !container),
  );
  const others = contained.length ? groups.filter(({ sample }) => sample.kind !== "group") : [];
  const byGroup = new Map(others.map((group) => [group, listContainerStays(group, contained)]));
  for (const [group, own] of Map.groupBy(all, (one) => one.group)) {
    const stays = own.map(({ stay, join }): OwnStay => {
      const match = inContainers.get(join) ?? matches.get(join) ?? { candidates: [] };
      const run = match.program?.run;
      return { ...stay, ...match, ...(run && { pauses: listMemberPauses(group, stay, run) }) };
    });
    byGroup.set(
      group,
      stays.map((stay) => ({ ...stay, droppedIn: findDrop(stay), stoppedAt: findStop(stay, group, stoppedRuns) })),
    );
  }
  return byGroup;
}

export function toJoin({ joinedAt, leftAt, member }: Stay, knownSince: number): Join {
  const { host = "", sessionMs } = member ?? {};
  return {
    at: joinedAt,
    seenAt: joinedAt ?? knownSince,
    leftAt,
    sessionMs,
    host,
    runtime: findLibrary(member).runtime,
  };
}

/** A member may notice only after the pause that it is too late, and a sample sees that later still. */
function findDrop(stay: OwnStay): Pause | undefined {
  const { program, leftAt } = stay;
  const run = getRun(program);
  if (!run || leftAt === undefined || leftAt > (run.to ?? Infinity)) return undefined;
  const pauses = getHeld(stay).pauses.filter((pause) => !isTooEarlyForDrop(stay, pause));
  return pauses.findLast(
    ({ from, to = Infinity }) => to - from >= TOLERANCE_MS && from <= leftAt && leftAt <= to + LIMITS.earliest,
  );
}

function findStop(stay: OwnStay, group: JudgedGroup, stoppedRuns: readonly Period[]): number | undefined {
  const { program, joinedAt, leftAt } = stay;
  const run = getRun(program);
  if (run) return run.wasStopped ? run.to : undefined;
  if (joinedAt === undefined || leftAt === undefined) return undefined;
  return stoppedRuns.findLast((stopped) => endsWith(stopped, { from: joinedAt, to: leftAt }, group))?.to;
}

/** Whether a member has joined during a run, and left at its stop. */
export function endsWith(run: Period, stay: Period, { history: { timeline } }: JudgedGroup): boolean {
  if (stay.from < run.from - TOLERANCE_MS || stay.from > run.to || stay.to < run.to - TOLERANCE_MS) return false;
  const { membership, activity } = timeline;
  const goneAt = run.to + MAX_SHUTDOWN_MS;
  // Only the server's records have the exact time of a leave.
  const leave = membership.changes.find(({ at }) => at === stay.to);
  const members = membership.changes.flatMap(({ added = [] }) => added);
  const { sessionMs } = members.findLast(({ id }) => leave?.removed?.includes(id)) ?? {};
  const wasAlone = membership.countAt(stay.to - 1) === 1;
  if (stay.to > (wasAlone && sessionMs ? goneAt + sessionMs : run.to + MAX_LEAVE_DELAY_MS)) return false;
  const commits = wasAlone ? [...(activity?.partitions.values() ?? [])].flatMap((moves) => moves.commits) : [];
  return !commits.some(({ at, after = at }) => after > goneAt && at < stay.to);
}
