// A verdict says what is wrong with a group, and a cause says why. All front ends show the same one.
import type { JudgedGroup } from "../judged";
import { at, knownAt } from "../series";
import type { GroupLag } from "../snapshot";
import * as capacity from "./capacity-causes";
import { type CauseRule, type Evidence, findWorstRow, mayHaveCause } from "./cause";
import { describeChecks } from "./checks";
import * as members from "./member-causes";
import * as records from "./record-causes";
import { TIME_LIMIT } from "./time-limit";

/** The first that has evidence is given. Direct evidence comes before what is inferred from timing or from rates. */
export const CAUSES: readonly CauseRule[] = [
  members.DIFFERENT_SUBSCRIPTIONS,
  records.MALFORMED_RECORD,
  TIME_LIMIT,
  records.NEW_COMPRESSION,
  members.STALLED_MEMBER,
  records.BAD_RECORD,
  members.REBALANCE_WAITS,
  members.UNNOTICED_PARTITION,
  members.REFUSED_COMMITS,
  members.UNWRITTEN_TOPIC,
  members.NEVER_COMMITS,
  records.OPEN_TRANSACTION,
  records.DELETED_UNREAD,
  members.UNSTABLE_MEMBERS,
  capacity.BURST,
  capacity.HOT_KEY,
  capacity.HOT_PARTITION,
  capacity.SLOW_MEMBER,
  capacity.TOO_FEW_PARTITIONS,
  capacity.UNEVEN_ASSIGNMENT,
  capacity.TOO_FEW_MEMBERS,
];

/** The cause of a group's verdict, or else what was checked. */
export function explainGroup(judged: JudgedGroup & GroupLag, evidence: Evidence): Pick<GroupLag, "cause" | "checked"> {
  const { programs, containers } = judged;
  const ofContainer = containers?.note?.cause;
  if (!mayHaveCause(judged)) return ofContainer ? { cause: ofContainer } : {};
  if (programs?.isExcused && !ofContainer) return {};
  const { facts: group, history } = judged;
  const row = findWorstRow(judged);
  const { stalledAt, lastProgressAt } = judged.verdict;
  const facts = {
    ...evidence,
    judged,
    group,
    timeline: history.timeline,
    worst: judged.partitions[row],
    standingSince: stalledAt === undefined ? knownAt(history.waits.standingSince, row) : lastProgressAt,
    isRewound: history.marks.rewinds.has(row),
    getProgressAt: (other: number) => at(history.commits.committedSince, other),
  };
  for (const { id, states, clearsRecord, isProven, restsOnLeaves, explain } of CAUSES) {
    if (ofContainer && !isProven) continue;
    const found = states?.includes(judged.verdict.state) === false ? undefined : explain(facts);
    if (found) return restsOnLeaves && programs?.hasOwnLeave ? {} : { cause: { id, clearsRecord, ...found } };
  }
  if (ofContainer) return { cause: ofContainer };
  const checked = describeChecks(facts);
  return checked?.mayBeSlow && programs?.hasOwnLeave ? {} : { checked };
}
