// The rules for consumers that start again and again without getting further.

import { clockTime, count, joinSentences, type Text, text } from "../../../core/text";
import { type Facts, formatBacklog, type GroupFacts, iso, offset, type Rule, stallTimeout } from "../facts";
import { listDrops } from "../past/drops";
import { countLostOwners } from "../past/lost-owners";
import type { Rejoins } from "../past/membership";
import { hasWork, suspectShortCommit } from "./standing-rules";

function isOngoing({ lastAt, interval }: Rejoins, { takenAt, limits }: GroupFacts): boolean {
  // Supervisors double their delay after each crash.
  return takenAt - lastAt <= Math.min(Math.max(limits.restart, 2.5 * interval), limits.judged);
}

/** The number of joins since a time, if they are more than a deployment explains, and still go on. */
export function countLoop(group: GroupFacts, since: number): number | undefined {
  const rejoins = group.membership?.countRejoins(since, group.takenAt);
  // A deployment replaces each member once, and one may need a second attempt.
  if (!rejoins || rejoins.count <= rejoins.maxMembers + 1) return undefined;
  return isOngoing(rejoins, group) ? rejoins.count : undefined;
}

/** Samples miss quick restarts, so only the server's records give the whole number. */
export function formatRejoins({ membership, takenAt, limits }: GroupFacts, rejoins: number, since: number): Text {
  if (rejoins === 1) return text("A consumer has rejoined since {0}.", clockTime(since));
  const { from = takenAt, to = 0 } = membership?.recorded ?? {};
  const isWhole = from <= since && takenAt - to <= limits.coarse;
  return text(
    "Consumers have rejoined {0} times since {1}.",
    isWhole ? count(rejoins) : text("at least {0}", count(rejoins)),
    clockTime(since),
  );
}

const standingSince = ({ group, seen }: Facts): number => seen?.standingSince ?? group.takenAt;

/** A slow handler is back within this many of its time limits. A later join is somebody's restart. */
const MAX_ABSENCE_IN_LIMITS = 3;

/** The number of joins of consumers that are dropped at a time limit. One is enough, since such a loop takes minutes for each turn. */
function countSlowLoop({ membership, takenAt, limits }: GroupFacts, since: number): number | undefined {
  const rejoins = membership?.countRejoins(since, takenAt);
  const drops = membership && rejoins ? listDrops(membership, since, takenAt) : [];
  const [first, last] = [drops[0], drops.at(-1)];
  if (!rejoins || !first || !last || rejoins.lastAt < first.at) return undefined;
  // A single lost session may be a crash, whose successor needs a moment for its first commit.
  if (first === last && last.limit.kind !== "poll" && takenAt - rejoins.lastAt < limits.earliest) return undefined;
  const absence = (rejoins.lastAt >= last.at ? rejoins.lastAt : takenAt) - last.at;
  return absence <= Math.max(MAX_ABSENCE_IN_LIMITS * last.limit.ms, limits.restart) ? rejoins.count : undefined;
}

/** The lost owners that make a loop: as many as the joins of a lone consumer, and fewer once the stall timeout has passed. */
const MIN_LOST_OWNERS = 3;
const MIN_LOST_OWNERS_IN_STALL = 2;

/** The number of joins if each owner of the partition is lost in turn. That needs fewer of them than `countLoop` in a large group. */
function countMovingLoop(facts: Facts): number | undefined {
  const { group, sample } = facts;
  const since = standingSince(facts);
  const rejoins = group.membership?.countRejoins(since, group.takenAt);
  const needed = group.takenAt - since >= stallTimeout(facts) ? MIN_LOST_OWNERS_IN_STALL : MIN_LOST_OWNERS;
  if (!rejoins || rejoins.count < needed || !isOngoing(rejoins, group)) return undefined;
  return countLostOwners(group.membership?.rosters ?? [], sample, since) >= needed ? rejoins.count : undefined;
}

const countRejoins = (facts: Facts): number | undefined =>
  countLoop(facts.group, standingSince(facts)) ??
  countSlowLoop(facts.group, standingSince(facts)) ??
  countMovingLoop(facts);

/** It holds in every phase of the group, so that the verdict does not change with each crash. */
export const CRASH_LOOP: Rule = {
  state: "STALLED",
  explainsPhase: true,
  holds: (facts) => {
    const { group, seen } = facts;
    if (!hasWork(facts)) return false;
    // An earlier stall counts as a long gap between commits, and must not hide the next loop.
    const usualWait = Math.min(2 * (seen?.gap ?? 0), group.limits.restart);
    if (group.takenAt - standingSince(facts) < Math.max(group.limits.earliest, usualWait)) return false;
    return countRejoins(facts) !== undefined;
  },
  rule: () =>
    text(
      "Consumers keep rejoining the group, and the committed offset does not move. They crash on the next record or a later one of its batch, or take too long between polls.",
    ),
  inputs: (facts) => ({
    waitingSince: iso(standingSince(facts)),
    waitedMs: facts.group.takenAt - standingSince(facts),
    endThen: offset(facts.seen?.endThen),
    rejoins: countRejoins(facts) ?? null,
  }),
  text: (facts) =>
    joinSentences(
      text(
        "Stalled at offset {0} in spite of restarts; {1}.",
        count(facts.sample.committed ?? 0n),
        formatBacklog(facts),
      ),
      formatRejoins(facts.group, countRejoins(facts) ?? 0, standingSince(facts)),
    ),
  stalledFor: (facts) => facts.group.takenAt - standingSince(facts),
  rejoins: countRejoins,
  caveat: suspectShortCommit,
};

const repeatingSince = ({ group, seen }: Facts): number => seen?.ceiling?.since ?? group.takenAt;

const countRepeats = (facts: Facts): number | undefined => countLoop(facts.group, repeatingSince(facts));

/** The crash loop of a consumer that seeks back at each start, so that its commit never stands still. */
export const REPEATING_LOOP: Rule = {
  state: "STALLED",
  explainsPhase: true,
  holds: (facts) => facts.seen?.ceiling !== undefined && hasWork(facts) && countRepeats(facts) !== undefined,
  rule: () =>
    text("Consumers keep rejoining the group, and their commits go back without ever passing the same offset."),
  inputs: (facts) => ({
    waitingSince: iso(repeatingSince(facts)),
    waitedMs: facts.group.takenAt - repeatingSince(facts),
    highestCommit: offset(facts.seen?.ceiling?.offset),
    rejoins: countRepeats(facts) ?? null,
  }),
  text: (facts) =>
    joinSentences(
      text(
        "Never gets beyond offset {0}, although it has started over; {1}.",
        count(facts.seen?.ceiling?.offset ?? 0n),
        formatBacklog(facts),
      ),
      formatRejoins(facts.group, countRepeats(facts) ?? 0, repeatingSince(facts)),
    ),
  stalledFor: (facts) => facts.group.takenAt - repeatingSince(facts),
  stalledAt: ({ seen }) => seen?.ceiling?.offset,
  rejoins: countRepeats,
};
