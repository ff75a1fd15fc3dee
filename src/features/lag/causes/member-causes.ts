// Causes that lie in how the members join, subscribe and commit.

import { shown } from "../../../core/bytes";
import { type ClientLibrary, findBlindAssignor } from "../../../core/frameworks/kafka-clients";
import { count, duration, joinSentences, type Text, text } from "../../../core/text";
import { abbreviateNames } from "../../../core/wording/abbreviate-names";
import { findGroupLibrary } from "../member-library";
import { nameMember, nameMemberWithHost } from "../member-name";
import { countLoop } from "../rules/restart-rules";
import { countUncommitted } from "../sample";
import type { CauseRule } from "./cause";
import { suspectSlowHandler } from "./time-limit";

export const REBALANCE_WAITS: CauseRule = {
  id: "rebalance-waits",
  states: ["STALLED"],
  explain({ judged, timeline }) {
    const { sample, verdict } = judged;
    const { phase, type = "classic", members = [] } = sample;
    if (phase !== "rebalancing" || verdict.rejoins !== undefined) return undefined;
    // A classic group does not tell who has rejoined, but it can wait only for a member of its last generation.
    const earlier = new Set(timeline.membership.listRecorded().map(({ id }) => id));
    const awaited = members.filter(({ id, isOutdated }) => (type === "classic" ? earlier.has(id) : isOutdated));
    if (!awaited.length) return undefined;
    const names = abbreviateNames(awaited.map((member) => nameMemberWithHost(member, judged.names)));
    return {
      text:
        awaited.length === 1
          ? text("The rebalance waits for {0}, which probably hangs.", names)
          : text("The rebalance waits for a member that probably hangs, among {0}.", names),
      fix: text("Find out where its handler is blocked, and restart it."),
    };
  },
};

export const DIFFERENT_SUBSCRIPTIONS: CauseRule = {
  id: "different-subscriptions",
  isProven: true,
  clearsRecord: true,
  note: {
    rank: 3,
    omitsTroubled: true,
    format: (names) => text("The members of {0} subscribe to different topics.", names),
  },
  explain({ judged }) {
    const { assignor, phase, members = [] } = judged.sample;
    const library = findBlindAssignor(assignor);
    if (!library || phase !== "stable") return undefined;
    const [one, other] = Map.groupBy(
      members.flatMap((member) => (member.subscribed ? { member, topics: member.subscribed.toSorted() } : [])),
      ({ topics }) => topics.join(),
    ).values();
    if (!one?.[0] || !other?.[0]) return undefined;
    const names = [one[0], other[0]].flatMap(({ member, topics }) => [
      nameMember(member, judged.names),
      abbreviateNames(topics.map((topic) => shown(topic))),
    ]);
    return {
      text: text(
        "One member ({0}) subscribes to {1}, and another ({2}) to {3}. {4} then leaves partitions unread.",
        ...names,
        library,
      ),
      fix: text("Give each service its own group ID."),
    };
  },
};

export const STALLED_MEMBER: CauseRule = {
  id: "stalled-member",
  states: ["STALLED"],
  explain(facts) {
    const { partitions, verdict } = facts.judged;
    const member = facts.group.members.get(facts.worst?.sample.member ?? "");
    if (!member || verdict.rejoins !== undefined || suspectSlowHandler(facts)) return undefined;
    const own = partitions.filter(({ sample }) => sample.member === member.id);
    const works = partitions.some(
      (one, row) => one.verdict.state === "OK" && facts.getProgressAt(row) > (facts.standingSince ?? Number.NaN),
    );
    if (own.length < 2 || !works || own.some((one) => one.verdict.state !== "STALLED")) return undefined;
    return {
      text: text(
        "{0} is stalled in all of its partitions, while other members keep up. It probably hangs, retries a record, or has paused.",
        nameMemberWithHost(member, facts.judged.names),
      ),
      fix: text("Look in that member's log. If it is left over or hangs, stop it, and the others take its partitions."),
    };
  },
};

export const REFUSED_COMMITS: CauseRule = {
  id: "refused-commits",
  states: ["OK", "TXN_TAIL", "CATCHING_UP", "UNKNOWN", "NO_COMMIT"],
  note: { rank: 4, format: (names) => text("Some commits of {0} are probably refused.", names) },
  explain({ judged, group: { leftTopics, limits }, timeline: { membership }, getProgressAt }) {
    if (!judged.leftLag) return undefined;
    const endedWithJoin = (at: number) =>
      at > 0 && !membership.countAt(at) && membership.countRejoins(at, at + limits.restart);
    const left = judged.sample.partitions.find(
      ({ topic, lag }, row) => lag && leftTopics.has(topic) && endedWithJoin(getProgressAt(row)),
    );
    return (
      left && {
        text: text(
          "Commits in {0} came from outside the group, and ended when a member joined. Kafka probably refuses those of a consumer that uses assign().",
          shown(left.topic),
        ),
        fix: text("Give each service its own group ID."),
      }
    );
  },
};

export const UNWRITTEN_TOPIC: CauseRule = {
  id: "unwritten-topic",
  note: { rank: 5, format: (names) => text("The consumers of {0} may read the wrong topic.", names) },
  explain({ unwritten }) {
    // An empty topic alone may only be quiet.
    if (!unwritten || (unwritten.exists && !unwritten.similar)) return undefined;
    const { name, exists, similar } = unwritten;
    const found = exists
      ? text("The group subscribes to {0}, which has never had a record.", shown(name))
      : text("The group subscribes to {0}, which was not found.", shown(name));
    return {
      text: similar ? joinSentences(found, text("It may mean {0}, which has records.", shown(similar))) : found,
      fix: text("Compare the topic's name in the consumer and in the producer."),
    };
  },
};

function adviseRestart({ settings: { earliest, discovery } }: ClientLibrary): Text {
  const restart = earliest
    ? text(
        "Restart the consumers so that they begin new partitions at the oldest record ({0}), or they skip the waiting ones.",
        earliest,
      )
    : text(
        "Restart the consumers so that they begin new partitions at the oldest record, or they skip the waiting ones.",
      );
  return discovery ? joinSentences(restart, text("Let them look for new partitions ({0}).", discovery)) : restart;
}

export const UNNOTICED_PARTITION: CauseRule = {
  id: "unnoticed-partition",
  states: ["STOPPED"],
  explain: ({ worst, judged }) =>
    worst && countUncommitted(worst.sample)
      ? {
          text: text("The partition was probably added later, and the consumers have not noticed it."),
          fix: adviseRestart(findGroupLibrary(judged.sample)),
        }
      : undefined,
};

export const NEVER_COMMITS: CauseRule = {
  id: "never-commits",
  states: ["NO_COMMIT"],
  note: { rank: 2, format: (names) => text("The consumers of {0} are running, but have committed nothing.", names) },
  explain({ judged: { sample, lag }, group: { takenAt, limits }, timeline }) {
    if (lag.total !== undefined || sample.phase !== "stable" || !sample.partitions.some(countUncommitted))
      return undefined;
    const { from = takenAt, hasMembers } = timeline.membership.listSpans(0, takenAt).at(-1) ?? {};
    if (!hasMembers || takenAt - from < limits.stallTimeout) return undefined;
    // A consumer that starts at the end has nothing to commit until a record comes.
    const logged = [...(timeline.activity?.partitions.values() ?? [])];
    if (!logged.some((moves) => moves.hasWriteBetween(from, takenAt - limits.settle))) return undefined;
    return {
      text: text(
        "The group has had members for at least {0} without a commit. After a restart, they would repeat or skip records, depending on where they start.",
        duration(takenAt - from),
      ),
      fix: text(
        "Commit or mark each handled record, unless the consumer keeps its offsets elsewhere. If it does commit, check that it has got and finished its first batch.",
      ),
    };
  },
};

/** A scheduled job leaves its group empty with up to every second change. */
const MIN_SHARE_WITH_MEMBERS = 0.75;

export const UNSTABLE_MEMBERS: CauseRule = {
  id: "unstable-members",
  restsOnLeaves: true,
  states: ["STOPPED", "FALLING_BEHIND", "SILENT", "REBALANCING", "UNKNOWN", "CATCHING_UP", "OK"],
  note: {
    rank: 6,
    omitsTroubled: true,
    format: (names) => text("The members of {0} keep leaving and rejoining.", names),
  },
  explain({ judged, group, timeline }) {
    const { takenAt, limits } = group;
    const changes = timeline.membership.listAfter(takenAt - limits.judged);
    // The joins before the first leave are a start or a scale-up.
    const since = changes.find(({ removed }) => removed?.length)?.at;
    const rejoins = since && countLoop(group, since - 1);
    if (!rejoins) return undefined;
    // Unless the lag grows, it must not be a second deployment, or a lone consumer, which interrupts nobody.
    const sizes = changes.map((change) => change.count ?? 0);
    const interrupts = sizes.filter(Boolean).length > sizes.length * MIN_SHARE_WITH_MEMBERS;
    const isChurn = rejoins > 2 * Math.max(...sizes) && interrupts;
    if (judged.verdict.state !== "FALLING_BEHIND" && !isChurn) return undefined;
    const joined = changes.flatMap(({ at, added = [] }) => (at >= since ? added : []));
    const [[host] = [""]] = [...Map.groupBy(joined, (member) => member.host)].sort(
      ([, one], [, other]) => other.length - one.length,
    );
    return {
      text: text(
        "Members have rejoined {0} times in {1}, most often from {2}. Each rebalance interrupts the work.",
        count(rejoins),
        duration(takenAt - since),
        shown(host),
      ),
      fix: text("Look in that consumer's log for why it leaves."),
    };
  },
};
