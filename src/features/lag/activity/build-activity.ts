import type { GroupSample } from "../../../core/contract/lag";
import { clockTime, count, joinSentences, joinWithComma, plural, type Text, text } from "../../../core/text";
import { findLibrary } from "../member-library";
import { type MemberNames, nameMember } from "../member-name";
import { isMemberless } from "../sample";
import type { GroupLag } from "../snapshot";
import type { ActiveMember, ActivityEvent, GroupActivity } from "./activity";
import { type ActivityLog, listAssigned, MAX_LOGGED_PARTITIONS } from "./activity-log";
import { listMemberEvents } from "./member-events";
import { listIdle, listRemarks, listUnassignedTopics } from "./remarks";
import { selectRemarks } from "./select-remarks";
import { listStays, type Stay } from "./stays";
import { listTrafficEvents } from "./traffic-events";

/** About one screen. */
const MAX_EVENTS = 16;

/** The likely order of what one sample has shown at once. */
const ORDER: readonly ActivityEvent["kind"][] = ["write", "leave", "join", "assignment", "commit", "traffic"];

export function buildActivity(
  log: ActivityLog,
  group: Pick<GroupLag, "sample" | "lag" | "names" | "programs" | "containers">,
  now: number,
): GroupActivity {
  const { sample, lag, names } = group;
  const { rosters } = log;
  const stays = listStays(rosters, sample, names);
  const partitions = [...log.partitions.values()].filter((one) => !sample.leftTopics?.includes(one.sample.topic));
  const ofMembers = listMemberEvents(rosters, stays, partitions);
  const all = [
    ...ofMembers,
    ...listTrafficEvents(
      partitions,
      ofMembers.map(({ at }) => at),
    ),
  ].sort((one, other) => one.at - other.at || ORDER.indexOf(one.kind) - ORDER.indexOf(other.kind));
  const library = findLibrary(stays.at(-1)?.member);
  const isKnown = !sample.problem && !sample.partitions.some(({ problem }) => problem) && sample.type !== "share";
  return {
    summary: text("{0} · {1}", describeWaiting(sample, lag), describeMembers(sample)),
    events: all.slice(-MAX_EVENTS),
    caveat: describeLimits(log, sample, all.length),
    isBusy: all.some(({ kind }) => kind === "traffic"),
    members: listMembers(sample, stays, names),
    remarks: isKnown
      ? selectRemarks(group, listRemarks({ sample, names, now, rosters, stays, partitions, library }))
      : [],
  };
}

function describeWaiting(sample: GroupSample, lag: GroupLag["lag"]): Text {
  const { partitions, problem } = sample;
  const { total } = lag;
  const complete = lag.complete && listUnassignedTopics(sample).length === 0;
  if (total) return complete ? text("lag {0}", count(total)) : text("lag of at least {0}", count(total));
  if (total === 0n && complete) return text("nothing is waiting");
  const hasNoCommit = !problem && partitions.every((one) => !one.problem && one.committed === undefined);
  return hasNoCommit ? text("nothing is committed") : text("lag unknown");
}

function describeMembers(sample: GroupSample): Text {
  const { members, phase, isSimple } = sample;
  if (isSimple) return text("no member has ever joined, so commits come from assign() or a tool");
  if (isMemberless(phase)) return text("no members");
  if (!members) return text("members unknown");
  const all = plural(members.length, "1 member", "{0} members");
  if (phase === "rebalancing") return joinWithComma(all, text("rebalancing"));
  const idle = listIdle(sample).length;
  return idle ? joinWithComma(all, text("{0} without a partition", count(idle))) : all;
}

function describeLimits(
  { past, watchedSince, rosters, partitions }: ActivityLog,
  sample: GroupSample,
  events: number,
): Text | undefined {
  const notes: Text[] = [];
  if (past !== "known" && !rosters[0]?.isFirst)
    notes.push(text("Members and commits have been watched since {0}.", clockTime(watchedSince)));
  if (events > MAX_EVENTS) notes.push(text("Earlier events are left out."));
  const lacksWrites = [...partitions.values()].some(
    ({ sample: { logStart = 0n, end }, writes }) => (writes[0]?.from ?? end ?? 0n) > logStart,
  );
  if (lacksWrites) notes.push(text("Not all writes are listed."));
  if (sample.partitions.length > MAX_LOGGED_PARTITIONS)
    notes.push(text("Only {0} partitions are followed.", count(MAX_LOGGED_PARTITIONS)));
  return notes.length ? notes.reduce(joinSentences) : undefined;
}

function listMembers(
  { members = [], phase }: GroupSample,
  stays: readonly Stay[],
  names: MemberNames,
): readonly ActiveMember[] {
  const present = new Map(stays.filter(({ leftAt }) => !leftAt).map((stay) => [stay.id, stay]));
  return members.map((member) => ({
    id: member.id,
    name: nameMember(member, names),
    host: member.host,
    joinedAt: present.get(member.id)?.joinedAt,
    sessionMs: present.get(member.id)?.member?.sessionMs,
    partitions: phase === "stable" && member.assigned ? listAssigned(member.assigned) : undefined,
  }));
}
