// A group has the verdict of its worst partition, whose figures alone would understate its trouble.
import { count, duration, joinSentences, type Text, text } from "../../core/text";
import { LAG_KINDS } from "./kinds";
import { isMemberless } from "./sample";
import type { GroupLag, VerdictState } from "./snapshot";

/** Whether the verdict is that the whole group has no members, and states its whole lag. */
export const isStoppedGroup = (group: GroupLag): boolean =>
  group.verdict.state === "STOPPED" &&
  isMemberless(group.sample.phase) &&
  (group.lag.complete || group.lag.total !== undefined) &&
  group.sample.kind === "group";

const LEADS: Partial<Record<VerdictState, (where: Text, backlog: Text) => Text>> = {
  DATA_LOSS: (where, backlog) => text("Data loss in {0}; {1}.", where, backlog),
  STOPPED: (where, backlog) => text("Stopped in {0}; {1}.", where, backlog),
  STALLED: (where, backlog) => text("Stalled in {0}; {1}.", where, backlog),
  TXN_BLOCKED: (where, backlog) => text("Blocked in {0}; {1}.", where, backlog),
  FALLING_BEHIND: (where, backlog) => text("Falling behind in {0}; {1}.", where, backlog),
  REWOUND: (where, backlog) => text("Rewound in {0}; {1}.", where, backlog),
  SILENT: (where, backlog) => text("Silent in {0}; {1}.", where, backlog),
};

function formatTotal({ lag: { total = 0n, complete }, leftLag = 0n }: GroupLag): Text {
  const backlog = LAG_KINDS.group.formatBacklog(total - leftLag);
  return complete ? backlog : text("at least {0}", backlog);
}

const countAffected = ({ verdict, partitions }: GroupLag): number =>
  partitions.filter((one) => one.verdict.state === verdict.state).length;

/** Whether `describeVerdict` begins with the affected partitions and the age of their oldest record. */
export const hasLead = (group: GroupLag): boolean =>
  group.verdict.state in LEADS &&
  Boolean(group.lag.total) &&
  !isStoppedGroup(group) &&
  !group.sample.query &&
  !group.sample.failure &&
  countAffected(group) > 1;

/** The verdict in words. If several partitions share it, the group comes first, and then the worst of them. */
export function describeVerdict(group: GroupLag): Text {
  const { verdict, sample, partitions, timeLag } = group;
  if (isStoppedGroup(group)) {
    const stopped = text("The group has no members; {0}.", formatTotal(group));
    return sample.failure ? joinSentences(sample.failure, stopped) : stopped;
  }
  const lead = LEADS[verdict.state];
  if (!lead || !hasLead(group)) return verdict.text;
  const affected = countAffected(group);
  const where =
    affected === partitions.length
      ? text("all {0} partitions", count(affected))
      : text("{0} of {1} partitions", count(affected), count(partitions.length));
  const total = formatTotal(group);
  const backlog = timeLag?.method === "record" ? text("{0}, the oldest for {1}", total, duration(timeLag.ms)) : total;
  return joinSentences(lead(where, backlog), verdict.text);
}
