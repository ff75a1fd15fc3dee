// Finds the verdicts that follow from what the user did on purpose. The editor shows those in gray, and raises no alert.

import { type Period, type ProgramFacts, TOLERANCE_MS } from "../../core/contract/programs";
import { type Text, text } from "../../core/text";
import { JudgedGroup } from "./judged";
import { endsWith } from "./programs/own-stays";
import type { GroupLag, LagSnapshot } from "./snapshot";

export interface GroupEdit extends Period {
  readonly group: string;
}

/** What the user has done in this window. */
export interface OwnActions extends Pick<ProgramFacts, "stoppedRuns"> {
  /** The edits of one connection's groups. */
  readonly edits: readonly GroupEdit[];
}

export const OWN_ACTIONS: Readonly<Record<NonNullable<GroupLag["ownAction"]>, Text>> = {
  stop: text("Its consumer left when you stopped a program in this window."),
  edit: text("You changed its offsets in this window."),
  pause: text("You have paused its consumer."),
};

/** Sets `ownAction` in the successive snapshots of one connection. */
export class OwnActionMarker {
  /** The time of the first sample that certainly shows each edit. Later commits are somebody else's. */
  private readonly seenAt = new WeakMap<GroupEdit, number>();
  /** When each group without members was first seen to be stopped. */
  private stoppedAt = new Map<string, number>();

  mark({ groups, takenAt }: LagSnapshot, { stoppedRuns, edits }: OwnActions): void {
    for (const edit of edits)
      if (takenAt >= edit.to + TOLERANCE_MS && !this.seenAt.has(edit)) this.seenAt.set(edit, takenAt);
    const editsByGroup = Map.groupBy(edits, ({ group }) => group);
    const stoppedAt = new Map<string, number>();
    for (const group of groups) {
      if (!(group instanceof JudgedGroup)) continue;
      const { id } = group.sample;
      const since = this.stoppedAt.get(id) ?? (group.verdict.state === "STOPPED" ? takenAt : undefined);
      if (since !== undefined && group.facts.owners === "none") stoppedAt.set(id, since);
      const periods = (editsByGroup.get(id) ?? []).map((edit) => ({
        from: edit.from,
        to: this.seenAt.get(edit) ?? takenAt,
      }));
      const ownAction = findOwnAction(group, stoppedRuns, periods, since ?? takenAt);
      if (ownAction) Object.assign(group, { ownAction });
    }
    this.stoppedAt = stoppedAt;
  }
}

/** @param edits The periods in which a sample may first have shown an edit of this group. */
function findOwnAction(
  group: JudgedGroup,
  runs: readonly Period[],
  edits: readonly Period[],
  stoppedAt: number,
): GroupLag["ownAction"] {
  const { state } = group.verdict;
  if (state === "REWOUND" && wasRewoundIn(edits, group)) return "edit";
  if (state !== "STOPPED" || group.sample.failure) return undefined;
  if (endedWithRun(group, runs)) return "stop";
  // An edit does not excuse a group that was in trouble before it.
  if (edits.some((edit) => edit.from <= stoppedAt && isUnusedSince(edit, group))) return "edit";
  return undefined;
}

const contains = ({ from, to }: Period, at: number): boolean => from - TOLERANCE_MS <= at && at <= to;

function wasRewoundIn(edits: readonly Period[], { partitions }: JudgedGroup): boolean {
  const rewinds = partitions.flatMap(
    ({ decided, facts }) => (decided?.state === "REWOUND" && facts.seen?.rewind) || [],
  );
  return rewinds.every(({ at }) => edits.some((edit) => contains(edit, at)));
}

/** Whether the last member joined during one of the runs, and left at its stop. A server does not name its process. */
function endedWithRun(group: JudgedGroup, runs: readonly Period[]): boolean {
  const { membership } = group.history.timeline;
  const { changes } = membership;
  const joinedAt = membership.findLastJoin();
  const leave = changes[changes.findLastIndex(({ count }) => count) + 1];
  if (joinedAt === undefined || leave?.count !== 0) return false;
  return runs.some((run) => endsWith(run, { from: joinedAt, to: leave.at }, group));
}

/** Whether a group has had neither a member nor another commit since an edit of its offsets. */
function isUnusedSince({ from, to }: Period, { history, partitions }: JudgedGroup): boolean {
  const { membership } = history.timeline;
  if (membership.countAt(from) || membership.listAfter(from).some(({ count }) => count)) return false;
  return partitions.every(({ facts }) => (facts.seen?.committedSince ?? 0) <= to);
}
