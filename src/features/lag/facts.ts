import type { GroupSample, MemberSample, PartitionSample, Retention } from "../../core/contract/lag";
import { count, type Figure, type Text, text } from "../../core/text";
import {
  at,
  endTime,
  type GroupHistory,
  type KnownRecord,
  type LagTrend,
  type OpenTransaction,
  type Rewind,
  type StartMoves,
  trendSince,
} from "./history";
import type { TimeLag, VerdictState } from "./snapshot";

/** All that a rule is given about a partition: the sample itself, and what was seen before. Times in milliseconds. */
export interface Facts {
  readonly group: GroupFacts;
  readonly sample: PartitionSample;
  /** only where records wait */
  readonly seen?: PartitionHistory;
}

export interface GroupFacts {
  readonly sample: GroupSample;
  readonly takenAt: number;
  /** the first sample of those in a row that had the present phase */
  readonly phaseSince: number;
  readonly limits: Limits;
  /** "none": nobody has joined · "known": who has which partition · "unknown": not told, or not asked for */
  readonly owners: "none" | "known" | "unknown";
  readonly members: ReadonlyMap<string, MemberSample>;
}

/** What was seen of a partition where records wait. */
export interface PartitionHistory {
  /** the first sample of the partition */
  readonly watchedSince: number;
  /** the first sample that saw records wait behind the present commit, and the end then */
  readonly waitingSince: number;
  readonly endThen: bigint;
  /** the first sample with the present commit and with the one before, where commits were seen to move forward */
  readonly committedSince?: number;
  readonly committedBefore?: number;
  /** the last sample with lag 0 */
  readonly zeroAt?: number;
  /** the longest that records lately waited for a commit */
  readonly gap?: number;
  /** commits in a row that found the lag clearly grown (positive) or fallen (negative), see `GroupHistory` */
  readonly drift?: number;
  readonly rewind?: Rewind;
  readonly open?: OpenTransaction;
  /** what was read at the present position */
  readonly record?: KnownRecord;
  readonly course?: LagTrend;
  readonly timeLag?: TimeLag;
  readonly loss?: Loss;
}

/** When retention takes records that the group has not read. */
export interface Loss {
  /** milliseconds from the sample on, at the earliest */
  readonly in: number;
  /** "retention": the next record's time and the topic's setting · "movement": the log start comes nearer */
  readonly by: "retention" | "movement";
  readonly near: boolean;
}

export const isShare = ({ sample }: GroupFacts): boolean => sample.type === "share";

/** The next offset that the group can read: its commit, or the log start if the records there were deleted. */
export function nextReadableOffset({ committed, logStart, end, lag }: PartitionSample): bigint | undefined {
  if (committed === undefined) return end === undefined || lag === undefined ? undefined : end - lag;
  return logStart !== undefined && logStart > committed ? logStart : committed;
}

/** How long records have been waiting after the current commit. */
export const waited = ({ group, seen }: Facts): number => (seen ? group.takenAt - seen.waitingSince : 0);

/** How long a consumer may be silent before it is missed. @param gap how long records waited for commits lately */
function stallTimeoutFor(gap: number | undefined, limits: Limits): number {
  if (gap === undefined) return limits.stallTimeout;
  const max = Math.max(limits.stallTimeout, gap * limits.maxStallTimeoutInCommits);
  return Math.min(Math.max(gap * limits.stallTimeoutInCommits, limits.minStallTimeout), max);
}

export const stallTimeout = ({ group, seen }: Facts): number => stallTimeoutFor(seen?.gap, group.limits);

/** How long a consumer may go without a commit and still count as active. @param gap as for `stallTimeoutFor` */
export const quietFor = (gap: number | undefined, limits: Limits): number => Math.max(2 * (gap ?? 0), limits.evidence);

export const quiet = ({ group, seen }: Facts): number => quietFor(seen?.gap, group.limits);

const SECOND = 1_000;
const MINUTE = 60 * SECOND;

/** Thresholds of the rules, in milliseconds unless they are counts or shares. */
export const LIMITS = {
  /** Rates, growth and a rewound commit are judged over this period: older samples say little about the present. */
  judged: 10 * MINUTE,
  /** Growth is judged after this time, which holds a few of the commits that clients make every 5 s by themselves… */
  evidence: 30 * SECOND,
  /**
   * …but never earlier than this (about two refreshes of the panel), however clear the difference between the rates is…
   */
  earliest: 8 * SECOND,
  /** …and after this many commits: one step of a staircase has no slope. */
  commits: 2,
  /**
   * A silent consumer is called stalled after this, where nobody knows how often it commits: `max.poll.interval.ms`,
   * the time that Kafka itself gives a consumer to work on what it fetched.
   */
  stallTimeout: 5 * MINUTE,
  /** Where it is known how often it commits, it is missed after ten commits (as Burrow does), never sooner than this… */
  minStallTimeout: MINUTE,
  stallTimeoutInCommits: 10,
  /** …and one that commits rarely (every 10 min) is missed after three. */
  maxStallTimeoutInCommits: 3,
  /** A partition may be without an owner for this long between two steps of a rebalance. */
  settle: 30 * SECOND,
  /** `transaction.timeout.ms` of Java's producer: what is open for longer was most likely forgotten. */
  transaction: MINUTE,
  /** Samples that are further apart than this tell nothing about how often commits come. */
  coarse: MINUTE,
  /** Loss is near when this share of the retention is left (one fifth, as klag warns at 80 %)… */
  lossShare: 0.2,
  /** …or, where only the moving log start speaks of it, when this much time is left. */
  lossNear: 60 * MINUTE,
};
export type Limits = Readonly<Record<keyof typeof LIMITS, number>>;

/**
 * The inputs of a rule by name: offsets as decimal strings, times as ISO 8601, durations in milliseconds, null where
 * there is none.
 */
export type Inputs = Readonly<Record<string, string | number | boolean | null>>;

/** One way to judge a partition. The first of `RULES` that holds decides. */
export interface Rule {
  readonly state: VerdictState;
  holds(facts: Facts): boolean;
  /** the rule itself, as one sentence */
  rule(facts: Facts): Text;
  /** its inputs apart from the sample itself */
  inputs?(facts: Facts): Inputs;
  /** what was found, as one sentence that names the partition */
  text(facts: Facts): Text;
  /** milliseconds until the lag is 0 */
  eta?(facts: Facts): number | undefined;
  /** milliseconds without a commit, where that is the verdict */
  silentFor?(facts: Facts): number;
}

export const formatPartition = ({ sample }: Facts): string =>
  sample.queue ? sample.topic : `${sample.topic}/${sample.partition}`;

/** How most sentences begin: "{0}: lag {1}". */
export const lagging = (facts: Facts): readonly [name: string, lag: Figure] => [
  formatPartition(facts),
  count(facts.sample.lag ?? 0n),
];

export const offset = (value: bigint | undefined): string | null => value?.toString() ?? null;

const LATEST = 8.64e15;

/** ISO 8601; null for numbers that are no valid date: a producer may write any number as a record's time. */
export function iso(ms: number | undefined): string | null {
  return ms === undefined || !(Math.abs(ms) <= LATEST) ? null : new Date(ms).toISOString();
}

export const rounded = (value: number): number => Math.round(value * 1000) / 1000;

/** Records per second, with two significant digits. */
export function pace(perSecond: number): Figure {
  const value = Math.abs(perSecond);
  return count(value >= 10 ? Math.round(value) : Number(value.toPrecision(2)));
}

/** Who reads the partition, as far as it is told: the end of a sentence. */
export function reader({ group, sample }: Facts): Text {
  const member = sample.member === undefined ? undefined : group.members.get(sample.member);
  if (sample.member !== undefined) return text("assigned to {0}", member?.clientId || sample.member);
  if (group.sample.type === "share" && group.members.size) {
    return text("members in the group: {0}", count(group.members.size));
  }
  if (group.owners === "none") return text("the group has no members");
  if (group.owners === "known") return text("not assigned to any member");
  return text("assignment unknown");
}

/** What the history tells of a partition where records wait. */
export function buildPartitionHistory(
  history: GroupHistory,
  row: number,
  sample: PartitionSample,
  group: GroupFacts,
  retention: Retention | undefined,
): PartitionHistory {
  const { takenAt, limits } = group;
  const moment = (array: Float64Array) => {
    const value = at(array, row);
    return Number.isNaN(value) ? undefined : value;
  };
  const zeroAt = moment(history.zeroAt);
  const rewind = history.rewinds.get(row);
  const start = history.starts.get(row);
  const record = knownRecord(history, row, sample);
  const since = Math.max(takenAt - limits.judged, zeroAt ?? 0, rewind?.at ?? 0);
  const course = trendSince(history, row, since);
  // Where nothing waits there is no next record.
  const passedAt = sample.lag ? endTime(history, row) : undefined;
  const next = record ?? (sample.queue?.oldestAt === undefined ? undefined : { timestamp: sample.queue.oldestAt });
  const timeLag = computeTimeLag(next, passedAt, takenAt);
  const writtenAt = record?.timestamp ?? passedAt;
  const loss = predictLoss({ sample, takenAt, limits, retention, writtenAt, start, in: course?.in, out: course?.out });
  return {
    watchedSince: moment(history.watchedSince) ?? takenAt,
    waitingSince: moment(history.waitingSince) ?? takenAt,
    endThen: history.endThen[row] ?? 0n,
    committedSince: moment(history.committedSince),
    committedBefore: moment(history.committedBefore),
    zeroAt,
    gap: moment(history.gap),
    drift: moment(history.drift),
    rewind,
    open: history.open.get(row),
    record,
    course,
    timeLag,
    loss,
  };
}

/** A record never changes; that there was none is true only until the log grows. */
export function knownRecord(history: GroupHistory, row: number, sample: PartitionSample): KnownRecord | undefined {
  const record = history.records.get(row);
  if (!record || record.offset !== nextReadableOffset(sample)) return undefined;
  const isThere = record.timestamp !== undefined || record.found !== undefined;
  return isThere || record.end === sample.end ? record : undefined;
}

function computeTimeLag(
  record: Pick<KnownRecord, "timestamp" | "found"> | undefined,
  passedAt: number | undefined,
  takenAt: number,
): TimeLag | undefined {
  // A record from the future was written by a producer whose clock is ahead.
  if (record?.timestamp !== undefined) return { ms: Math.max(0, takenAt - record.timestamp), method: "record" };
  if (record && record.found === undefined) return undefined;
  return passedAt === undefined ? undefined : { ms: Math.max(0, takenAt - passedAt), method: "interpolated" };
}

interface LossInputs {
  readonly sample: PartitionSample;
  readonly takenAt: number;
  readonly limits: Limits;
  readonly retention?: Retention;
  /** milliseconds since 1970 at which the next record to read was written, as far as that is known */
  readonly writtenAt?: number;
  readonly start?: StartMoves;
  /** records per second that are written, and that the group reads */
  readonly in?: number;
  readonly out?: number;
}

/** One move may be a manual deletion; two show a pace. */
const MOVES = 2;

/** When retention can take the next record that the group would read; undefined where nothing speaks of it. */
function predictLoss(inputs: LossInputs): Loss | undefined {
  const { retention } = inputs;
  if (retention && !retention.deletes) return undefined;
  const byTime = lossByRetention(inputs);
  const byMove = lossByMovement(inputs);
  if (!byTime || !byMove) return byTime ?? byMove;
  return byMove.in < byTime.in ? byMove : byTime;
}

/**
 * At the earliest: Kafka deletes whole segments, so a record goes when the last one of its segment is old enough. A group
 * that reads as fast as is written keeps its distance; one that reads half as fast has twice the time.
 */
function lossByRetention(inputs: LossInputs): Loss | undefined {
  const { retention, writtenAt, takenAt, limits, in: written = 0, out = 0 } = inputs;
  if (retention?.ms === undefined || writtenAt === undefined) return undefined;
  const nearer = out > 0 ? 1 - out / written : 1;
  if (!(nearer > 0)) return undefined;
  const left = Math.max(0, writtenAt + retention.ms - takenAt) / nearer;
  return { in: left, by: "retention", near: left <= retention.ms * limits.lossShare };
}

function lossByMovement({ sample, start, out = 0, takenAt, limits }: LossInputs): Loss | undefined {
  const position = nextReadableOffset(sample);
  const { logStart } = sample;
  if (!start || start.moves < MOVES || position === undefined || logStart === undefined) return undefined;
  const seconds = (takenAt - start.since) / 1000;
  const nearer = Number(logStart - start.from) / seconds - out;
  if (!(seconds > 0) || !(nearer > 0)) return undefined;
  const left = (Number(position - logStart) / nearer) * 1000;
  return { in: left, by: "movement", near: left <= limits.lossNear };
}
