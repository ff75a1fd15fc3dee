// The problems of a snapshot, each with the evidence that would show its end. What cannot be read has not ended.
import { shown } from "../../core/bytes";
import { indexBy } from "../../core/collections/group-by";
import { inEnglish, type Text, text } from "../../core/text";
import type { Health } from "../health/snapshot";
import { jobFigures, listRowNames } from "../lag/job-rows";
import { type GroupLag, type LagSnapshot, listMissing } from "../lag/snapshot";
import type { LockSnapshot, LockStatus } from "../locks/snapshot";
import { findHealthSubject } from "../rules/apply-policy";
import { listLagRules, listLockRules } from "../rules/catalog";
import { isProblem } from "../rules/level";
import type { Sighting, Trouble } from "./ended";
import { findInGroups, findInJobs, findInLocks, type TroubleState } from "./findings";

/** The states that are problems. A verdict's own sentence is in the present tense, and has figures that no longer apply. */
const PAST_TENSE: Readonly<Partial<Record<TroubleState, Text>>> = {
  DATA_LOSS: text("Data was deleted before it was read."),
  STOPPED: text("Work waited without a consumer."),
  STALLED: text("It was stalled."),
  TXN_BLOCKED: text("It was blocked by an open transaction."),
  FALLING_BEHIND: text("It was falling behind."),
  REWOUND: text("It was rewound."),
  failed: text("It had failed jobs."),
  deadLetters: text("It had dead letters."),
  malformed: text("It stood at a malformed record."),
  split: text("It was split between holders."),
  notLockShaped: text("Its name was taken by other data."),
  leaked: text("It was held without a time to live."),
  stuck: text("It was renewed for too long."),
  stalled: text("It was stalled."),
  fragile: text("It was missing on some nodes."),
  residue: text("It was left on some nodes."),
  heldLong: text("It was held for a long time."),
};

const groupsById = indexBy(
  ({ groups }: LagSnapshot) => groups,
  ({ sample }) => sample.id,
);

const locksById = indexBy(
  ({ locks }: LockSnapshot) => locks,
  ({ id }) => id,
);

export const toGroupTrouble = ({ sample }: GroupLag, rule: string | undefined, sentence: Text): Trouble => ({
  kind: sample.kind,
  id: sample.id,
  rule,
  names: listRowNames(sample),
  text: sentence,
});

export function sightLag(snapshot: LagSnapshot): Sighting<LagSnapshot>[] {
  const findings = [...findInGroups(snapshot, true).findings, ...findInJobs(snapshot).findings];
  return findings.flatMap(({ id, state }) => {
    const [group, sentence] = [groupsById(snapshot).get(id), PAST_TENSE[state]];
    if (!group || !sentence) return [];
    const isFailed = state === "failed";
    return {
      key: `${isFailed} ${id}`,
      trouble: toGroupTrouble(group, isFailed ? undefined : listLagRules(group)[0]?.rule, sentence),
      hasEnded: expectGroup(id, isFailed ? hasNoFailedJobs : isWell),
    };
  });
}

/** Like the other `expect` functions, it stands alone so that its result keeps no old snapshot in memory. */
const expectGroup = (id: string, test: (group: GroupLag) => boolean) => (later: LagSnapshot) => {
  const group = groupsById(later).get(id);
  return group ? test(group) : !listMissing(later).length;
};

const hasNoFailedJobs = ({ sample }: GroupLag): boolean => jobFigures(sample)?.failed === 0;

const isWell = ({ verdict: { state }, lag }: GroupLag): boolean =>
  state === "OK" || state === "TXN_TAIL" || state === "CATCHING_UP" || (state === "IDLE" && lag.total === 0n);

export const sightLocks = (snapshot: LockSnapshot): Sighting<LockSnapshot>[] =>
  findInLocks(snapshot).findings.flatMap(({ id, state }) => {
    const [lock, sentence] = [locksById(snapshot).get(id), PAST_TENSE[state]];
    if (!lock || !sentence) return [];
    const rule = listLockRules(lock).at(-1)?.rule;
    return {
      key: id,
      trouble: { kind: "lock", id, rule, names: [shown(lock.name)], text: sentence },
      hasEnded: expectLock(lock, state === "stuck" || state === "heldLong"),
    };
  });

/** @param isLongHold true: it lasts as long as its holders do, even if a pause in the samples has reset their age */
function expectLock({ id, asked, holders }: LockStatus, isLongHold: boolean) {
  return (later: LockSnapshot): boolean => {
    const lock = locksById(later).get(id);
    // A lock that was listed on request also disappears when that request ends.
    if (!lock) return !asked && !later.missing.length && !later.masters.some(({ problem }) => problem);
    const isSameHold = isLongHold && holders.every((one) => lock.holders.some((other) => other.id === one.id));
    return lock.state !== "unknown" && !listLockRules(lock).length && !isSameHold;
  };
}

/** There is one for each rule, since a rule may name another of its subjects in each sample. */
export const sightHealth = (health: Health): Sighting<Health>[] =>
  health.findings
    .filter(({ severity }) => isProblem(severity))
    .map(({ rule, text: sentence, address }) => ({
      key: rule,
      trouble: { kind: "health", id: rule, rule, names: [findHealthSubject({ address }) ?? ""], text: sentence },
      hasEnded: expectHealth(health.isUnread ? undefined : listObstacles(health)),
    }));

/** @param known the obstacles in spite of which it was seen; undefined if it says that nothing could be read */
const expectHealth = (known: readonly string[] | undefined) => (later: Health) =>
  !later.isUnread && (!known || listObstacles(later).every((one) => known.includes(one)));

/** What may hide a finding: a part that was not read, a node that is away, or an error that has taken its place. */
const listObstacles = ({ missing, nodes, findings }: Health): string[] => [
  ...missing.map(({ what }) => inEnglish(what)),
  ...nodes.flatMap(({ id, status }) => (status === "up" ? [] : `${id} ${status}`)),
  ...findings.flatMap(({ rule, severity }) => (severity === "error" ? rule : [])),
];
