// What the time limits of the members say about a standstill. Skipping a record only loses it if the handler is merely slow.
import type { HandlerLimit, PastMember } from "../../../core/contract/lag-past";
import { limitsPolls } from "../../../core/frameworks/kafka-clients";
import { duration, joinSentences, type Text, text } from "../../../core/text";
import { listStays } from "../activity/stays";
import { inferPollLimit } from "../activity/unrecorded-limit";
import { findLibrary, nameLimit } from "../member-library";
import { type MemberNames, nameMemberWithHost } from "../member-name";
import { type Drop, findLateLeave, listDrops, measureEarliestDrop, measureLatestDrop } from "../past/drops";
import type { CauseFacts, CauseRule } from "./cause";

function adviseHandler(member: PastMember, { kind }: HandlerLimit): Text {
  const { unrecordedPollMs, settings } = findLibrary(member);
  if (kind !== "session" && settings.pollRecords)
    return text("Take fewer records in each poll ({0}), or raise that limit.", settings.pollRecords);
  if (settings.heartbeat) return text("Call {0} while the handler works, or raise that limit.", settings.heartbeat);
  return unrecordedPollMs && settings.pollTimeout
    ? joinSentences(
        text("Do not block the event loop in the handler, or raise that limit."),
        text("If the handler awaits, raise {0} instead.", settings.pollTimeout),
      )
    : text("Do less work between two polls, or raise that limit.");
}

const listFigures = (member: PastMember, limit: HandlerLimit, names: MemberNames) =>
  [nameMemberWithHost(member, names), nameLimit(findLibrary(member), limit.kind), duration(limit.ms)] as const;

function findDrops({ judged, group: { takenAt, limits }, timeline, standingSince }: CauseFacts): readonly Drop[] {
  if (judged.verdict.state !== "FALLING_BEHIND" && standingSince !== undefined)
    return listDrops(timeline.membership, standingSince, takenAt);
  const drops = listDrops(timeline.membership, 0, takenAt);
  const [first, last] = [drops[0], drops.at(-1)];
  if (!first || !last || takenAt - last.at > limits.judged) return [];
  // In a group that makes some progress, only drops in several rounds rule out a deployment.
  return judged.lag.total === undefined || last.at - first.at >= last.limit.ms ? drops : [];
}

/** The cause for a library whose poll timeout Kafka does not record, if a member has just left at that limit. */
function explainUnrecordedLimit({ judged, group, timeline, standingSince }: CauseFacts) {
  const { rosters = [], partitions } = timeline.activity ?? {};
  const stays = listStays(rosters, judged.sample);
  const since = judged.verdict.state === "FALLING_BEHIND" ? 0 : standingSince;
  if (since === undefined) return undefined;
  const moves = [...(partitions?.values() ?? [])];
  // The very last member may have been stopped by its user.
  const { last, ms } =
    stays
      .filter(({ leftAt }) => leftAt)
      .sort((one, other) => (other.leftAt ?? 0) - (one.leftAt ?? 0))
      .slice(0, 2)
      .map((stay) => ({ last: stay, ms: inferPollLimit(stay, stays, moves, since) }))
      .find((one) => one.ms) ?? {};
  if (!ms || !last?.member || (!since && group.takenAt - (last.leftAt ?? 0) > group.limits.judged)) return undefined;
  const latest = measureLatestDrop({ kind: "poll", ms });
  const isOver = stays.some(
    ({ joinedAt = 0, leftAt }) => !leftAt && joinedAt >= (last.leftAt ?? 0) && group.takenAt - joinedAt > latest,
  );
  if (isOver) return undefined;
  const library = findLibrary(last.member);
  const figures = [nameMemberWithHost(last.member, judged.names), duration(ms), nameLimit(library, "poll")] as const;
  return {
    text:
      ms === library.unrecordedPollMs
        ? text(
            "{0} left the group after {1} without progress, the default of {2}, so its handler is probably too slow.",
            ...figures,
          )
        : text(
            "{0} left the group after {1}, like another member, so its handler probably outlasts its {2}. Kafka does not record that limit.",
            ...figures,
          ),
    fix: joinSentences(
      text("Do less work between two polls, or raise that limit."),
      text("A hang or a crash looks the same, so check in its log that the handler finishes."),
    ),
  };
}

export const TIME_LIMIT: CauseRule = {
  id: "time-limit",
  states: ["STALLED", "STOPPED", "FALLING_BEHIND", "SILENT", "NO_COMMIT"],
  clearsRecord: true,
  restsOnLeaves: true,
  explain(facts) {
    const unrecorded = explainUnrecordedLimit(facts);
    if (unrecorded) return unrecorded;
    const drops = findDrops(facts);
    const last = drops.at(-1);
    if (!last) return undefined;
    const { member, limit } = last;
    if (limit.kind !== "poll" && drops.length === 1 && facts.judged.verdict.rejoins === undefined) return undefined;
    return {
      text: text(
        "{0} left the group after its {1} of {2} had run out, so its handler is probably too slow.",
        ...listFigures(member, limit, facts.judged.names),
      ),
      fix: joinSentences(
        adviseHandler(member, limit),
        limit.kind === "poll"
          ? text("A handler that hangs looks the same, so check in its log that it finishes.")
          : text("A hang or a crash looks the same, so check in its log that the handler finishes."),
      ),
    };
  },
};

/** The owner of the worst partition if it has a limit, and whether it would have left by now without polling. */
function findOwner({ worst, group, timeline: { membership }, standingSince }: CauseFacts) {
  const member = membership.listRecorded().find(({ id }) => id === worst?.sample.member);
  if (!member?.limit || standingSince === undefined || group.sample.phase !== "stable") return undefined;
  const since = Math.max(standingSince, membership.changes.at(-1)?.at ?? 0);
  const quietMs = group.takenAt - since;
  return { member, limit: member.limit, quietMs, isOverdue: quietMs > measureLatestDrop(member.limit) };
}

/** Whether the owner of the worst partition has outlasted its limit. A client without such a limit does that even if it hangs. */
export function keepsPolling(facts: CauseFacts): boolean {
  const owner = findOwner(facts);
  return (
    owner?.isOverdue === true && owner.limit.kind === "poll" && limitsPolls(findLibrary(owner.member), owner.limit.ms)
  );
}

export const findSlowRestart = ({ judged, timeline, standingSince = 0 }: CauseFacts): Drop | undefined =>
  judged.verdict.rejoins === undefined ? undefined : findLateLeave(timeline.membership, standingSince);

/** Whether every member that samples have shown has left before the default time limit of its library. */
export function leavesBeforeDefault({ timeline: { membership }, group, standingSince = 0 }: CauseFacts): boolean {
  const { sessionMs } = membership.sampledLibrary ?? {};
  const earliestDrop = measureEarliestDrop({ ms: sessionMs ?? group.limits.stallTimeout });
  const changes = membership.listAfter(standingSince);
  return changes.every(({ at, count }, index) => {
    const next = changes[index + 1];
    // A member whose successor is already waiting when its session ends has crashed.
    const hasCrashed = sessionMs !== undefined && Boolean(next?.joined);
    return count === 0 || hasCrashed || (next?.at ?? at) - at < earliestDrop;
  });
}

/** The user can see at once whether the program still runs, which Kafka shows only when it rejoins. */
function describeDoubtfulDrop({ member, limit }: Drop, names: MemberNames): Text {
  const fact = text(
    "{0} left after its {1} of {2}, so it has crashed or is too slow.",
    ...listFigures(member, limit, names),
  );
  const library = findLibrary(member);
  if (!library.unrecordedPollMs) return fact;
  return joinSentences(
    fact,
    text(
      "If it still runs, its handler probably blocks the event loop, or outlasts its {0}.",
      nameLimit(library, "poll"),
    ),
  );
}

/** Why a slow handler can be neither shown nor ruled out; undefined if nothing points to one. */
export function suspectSlowHandler(facts: CauseFacts): Text | undefined {
  const drop = findDrops(facts)[0] ?? findSlowRestart(facts);
  if (drop) return describeDoubtfulDrop(drop, facts.judged.names);
  const owner = findOwner(facts);
  const library = findLibrary(owner?.member);
  const { unrecordedPollMs: ms } = library;
  if (owner && ms && owner.quietMs <= measureLatestDrop({ kind: "poll", ms }))
    return text(
      "{0} stays in the group until its {1} runs out, which is {2} by default, so it may only be slow.",
      nameMemberWithHost(owner.member, facts.judged.names),
      nameLimit(library, "poll"),
      duration(ms),
    );
  return owner?.isOverdue === false
    ? text(
        "{0} has not been dropped at its {1} of {2} yet, so it may only be slow.",
        ...listFigures(owner.member, owner.limit, facts.judged.names),
      )
    : undefined;
}
