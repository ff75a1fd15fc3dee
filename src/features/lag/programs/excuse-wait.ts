// Decides whether records have waited only because the user has paused or stopped their consumer. Every member that
// could have read them needs an excuse of its own, so a pause covers neither another member nor earlier trouble.
import type { PartitionSample } from "../../../core/contract/lag";
import {
  getRun,
  listPauses,
  MAX_WORK_MS,
  measurePauses,
  type Pause,
  type Period,
  type ProgramRun,
} from "../../../core/contract/programs";
import { getHeld, type OwnStay } from "./own-stays";

export interface Wait extends Period {
  /** It is absent if the wait concerns the whole group. */
  readonly partition?: Pick<PartitionSample, "topic" | "partition">;
}

export type Excuse =
  | { readonly kind: "pause"; readonly stay: OwnStay; readonly run: ProgramRun; readonly pause: Pause }
  | { readonly kind: "stop" };

/** The members that could have read the records, or else the last one before them. */
export function listInvolved(stays: readonly OwnStay[], { from, to, partition }: Wait): readonly OwnStay[] {
  const owners = stays.filter((stay) => (stay.joinedAt ?? 0) < to && mayOwn(stay, partition));
  const present = owners.filter(({ leftAt = Infinity }) => leftAt > from);
  return present.length ? present : owners.sort((one, other) => (one.leftAt ?? 0) - (other.leftAt ?? 0)).slice(-1);
}

function mayOwn({ member }: OwnStay, wanted: Wait["partition"]): boolean {
  if (!wanted || !member?.assigned) return true;
  return member.assigned.some(
    ({ topic, partitions }) => topic === wanted.topic && partitions.includes(wanted.partition),
  );
}

export function excuseWait(stays: readonly OwnStay[], wait: Wait): Excuse | undefined {
  const involved = listInvolved(stays, wait);
  const last = involved.at(-1);
  if (!last || !involved.every((stay) => isExcused(stay, wait))) return undefined;
  const isPresent = ({ leftAt = Infinity, stoppedAt = Infinity }: OwnStay) => Math.min(leftAt, stoppedAt) >= wait.to;
  if (!involved.some(isPresent)) {
    const isStopped = last.stoppedAt !== undefined && last.stoppedAt <= wait.to;
    if (isStopped && !last.droppedIn) return { kind: "stop" };
    // A program that continues after a drop must join again.
    if (!isStopped && wait.to - (last.droppedIn?.to ?? wait.to) > MAX_WORK_MS) return undefined;
  }
  const paused = involved.flatMap((stay): Excuse[] => {
    const run = getRun(stay.program);
    const pause = run && (stay.droppedIn ?? listPauses(getHeld(stay), wait).at(-1));
    return run && pause ? [{ kind: "pause", stay, run, pause }] : [];
  });
  return paused.at(-1) ?? (involved.some(({ stoppedAt }) => stoppedAt) ? { kind: "stop" } : undefined);
}

/** Whether a member has hardly had the time to work, and has not left by itself. */
function isExcused(stay: OwnStay, wait: Wait): boolean {
  const { program, joinedAt = 0, leftAt = Infinity, stoppedAt, droppedIn } = stay;
  const run = getRun(program);
  if (stoppedAt === undefined && (!run || (leftAt < wait.to && !droppedIn))) return false;
  const time = { from: Math.max(wait.from, joinedAt), to: Math.min(wait.to, leftAt, stoppedAt ?? Infinity) };
  const paused = time.from < time.to ? measurePauses(getHeld(stay), time) : 0;
  return time.to - time.from - paused <= MAX_WORK_MS;
}
