import type { GroupSample, MemberSample, PartitionSample, Retention } from "../../core/contract/lag";
import { withFailure } from "./consumer-failure";
import { MemberProgress } from "./elsewhere";
import { type Facts, type GroupFacts, isMemberless, type Limits, type Rule } from "./facts";
import { at, computeRates, type GroupHistory, oldestSlotSince, partitionKey } from "./history";
import { LAG_KINDS } from "./kinds";
import { OwnerTrends } from "./owner-trends";
import { buildPartitionHistory } from "./partition-history";
import { buildStory } from "./past/events";
import type { Incident } from "./past/memory";
import type { GroupStory, TrendPoint } from "./past/story";
import { CATCHING_UP, GROWING, INCOMPLETE, OWNER_CATCHING_UP, SILENT } from "./rules/moving-rules";
import { CRASH_LOOP } from "./rules/restart-rules";
import { AT_END, catchingUpInTurns, groupVerdict, LEFT, PartitionVerdict, ruleFor } from "./rules/rules";
import { isBusyElsewhere, ONE_SHORT, STUCK } from "./rules/standing-rules";
import { commitsOneShort } from "./short-commits";
import {
  type GroupLag,
  type PartitionLag,
  type Rates,
  type TimeLag,
  VERDICTS,
  type Verdict,
  type VerdictState,
} from "./snapshot";

/** Rows that are judged before yielding to the event loop. */
const STEP = 500;
/** The lag, and the records per second, below which a partition never counts as hot. */
const HOT_LAG = 100;
const HOT_RATE = 1;

const RANKS: ReadonlyMap<VerdictState, number> = new Map(VERDICTS.map((state, rank) => [state, rank]));
export const verdictRank = (state: VerdictState): number => RANKS.get(state) ?? VERDICTS.length;

/**
 * The position of a group in a list, worst first. A running consumer that is stalled, or worse, comes before all groups
 * without members, which are often leftovers. One that has failed, or is between two restarts, comes right after it.
 */
export function groupRank({ verdict, sample, isRestarting }: GroupLag): number {
  if ((isRestarting || sample.failure) && verdict.state === "STOPPED") return verdictRank("STALLED") + 1;
  const rank = verdictRank(verdict.state);
  const isLive = verdict.state === "STALLED" || (!isMemberless(sample.phase) && sample.members?.length !== 0);
  return isLive && rank <= verdictRank("STALLED") ? rank : rank + VERDICTS.length;
}

const NO_TOPICS: ReadonlySet<string> = new Set();

export function buildGroupFacts(
  sample: GroupSample,
  takenAt: number,
  history: GroupHistory | undefined,
  limits: Limits,
): GroupFacts {
  const members = new Map((sample.members ?? []).map((member) => [member.id, member]));
  const phaseSince = history?.phase === sample.phase ? history.phaseSince : takenAt;
  const leftTopics = sample.leftTopics ? new Set(sample.leftTopics) : NO_TOPICS;
  const editedUntil = history?.editedUntil ?? 0;
  return {
    sample,
    takenAt,
    phaseSince,
    editedUntil,
    limits,
    members,
    leftTopics,
    owners: classifyOwners(sample, members),
    membership: history?.timeline.membership,
    isOneShort: history && commitsOneShort(sample, history),
  };
}

function classifyOwners(
  { phase, members }: GroupSample,
  known: ReadonlyMap<string, MemberSample>,
): "none" | "known" | "unknown" {
  if (isMemberless(phase)) return "none";
  if (!members) return "unknown";
  if (!known.size) return "none";
  return members.every(({ assigned }) => assigned) ? "known" : "unknown";
}

/** Judges a group whose sample is already in the history. Run it with `inSlices`. */
export function* judgeGroup(
  group: GroupFacts,
  history: GroupHistory,
  retentions: ReadonlyMap<string, Retention>,
): Generator<void, GroupLag> {
  const oldest = oldestSlotSince(history, group.takenAt - group.limits.judged);
  const partitions: JudgedPartition[] = [];
  const summary = new Summary(history.rows);
  const progress = new MemberProgress(group, history);
  const trends = new OwnerTrends(group, history);
  const { hasRates } = LAG_KINDS[group.sample.kind];
  let row = 0;
  for (const sample of group.sample.partitions) {
    const rates = hasRates ? (sample.queue ?? {}) : measureRates(sample, history, row, oldest);
    const judged = judgePartition(group, history, row, sample, rates, retentions, progress, trends);
    partitions.push(judged);
    summary.add(judged, row);
    row++;
    if (row % STEP === 0) yield;
  }
  summary.markHot(partitions);
  const { total, leftLag = 0n } = summary;
  const eta = takesTurns(group, history) ? estimateTurns(partitions, trends) : undefined;
  const inTurns = eta === undefined ? undefined : catchingUpInTurns(group, (total ?? 0n) - leftLag, eta);
  history.wasOneShort = group.isOneShort === true;
  if (group.isOneShort) history.timeline.withdrawStalls(group.sample.partitions);
  const worst = keepStalled(partitions, partitions[summary.worst], history);
  const byOffsets =
    (worst?.decided === CRASH_LOOP ? undefined : (groupVerdict(group) ?? inTurns)) ?? worst?.verdict ?? NOTHING;
  const stall = worst && toStall(byOffsets, worst.sample, group);
  if (stall) history.timeline.addStall(stall);
  const verdict = withFailure(byOffsets, group.sample);
  const lag = { ...(total === undefined ? {} : { total }), complete: summary.complete && partitions.length > 0 };
  return new JudgedGroup(group, history, verdict, partitions, lag, summary.rates(), summary.timeLag, summary.leftLag);
}

/** Keeps naming the same partition of a stall, since the lags of partitions that all stand still overtake each other. */
function keepStalled(
  partitions: readonly JudgedPartition[],
  worst: JudgedPartition | undefined,
  history: GroupHistory,
): JudgedPartition | undefined {
  const isSteady = worst?.decided?.state === "STALLED" && !worst.facts.seen?.loss?.near;
  const isNamed = ({ decided, sample }: JudgedPartition) =>
    decided === worst?.decided && partitionKey(sample) === history.stalledKey;
  const named = isSteady ? (partitions.find(isNamed) ?? worst) : undefined;
  history.stalledKey = named && partitionKey(named.sample);
  return named ?? worst;
}

/** Undefined unless the verdict is STALLED. */
export function toStall(
  { stalledFor }: Pick<Verdict, "stalledFor">,
  sample: PartitionSample,
  { takenAt }: GroupFacts,
): Incident | undefined {
  if (!stalledFor) return undefined;
  const { topic, partition, committed } = sample;
  return { kind: "stall", from: takenAt - stalledFor, to: takenAt, topic, partition, offset: committed?.toString() };
}

const isProblem = (state: VerdictState): boolean => verdictRank(state) <= verdictRank("REWOUND");

/** Whether a partition has a stall, or a problem that the samples show without the server's past. */
function failsCheck({ facts, decided }: JudgedPartition, history: GroupHistory, row: number): boolean {
  if (!decided || !isProblem(decided.state)) return false;
  const { group, sample, seen } = facts;
  const { sampledSince } = history;
  if (decided.state === "STALLED" || group.owners === "none") return true;
  if (!seen || Math.min(seen.watchedSince, seen.waitingSince) >= sampledSince) return true;
  const sampled = buildPartitionHistory(history, row, sample, group, undefined, sampledSince);
  return isProblem(ruleFor({ ...facts, seen: { ...sampled, wasGrowing: false } }).state);
}

/**
 * The position of a partition's rule when the worst one is chosen. A crash loop explains why other partitions have no
 * consumer, and a commit that is too low matters more than a plain OK.
 */
function rankRule(rule: Rule): number {
  if (rule === CRASH_LOOP) return verdictRank("STOPPED") - 0.5;
  return verdictRank(rule.state) - (rule === ONE_SHORT ? 0.5 : 0);
}

const takesTurns = ({ takenAt, limits }: GroupFacts, history: GroupHistory): boolean =>
  takenAt - history.tookTurnsAt <= limits.judged;

const waitsForTurn = (rule: Rule | undefined, facts: Facts): boolean => rule === SILENT && isBusyElsewhere(facts);

/** Milliseconds until the last consumer has caught up; undefined if none is behind, or a partition has another problem. */
function estimateTurns(partitions: readonly JudgedPartition[], trends: OwnerTrends): number | undefined {
  let longest: number | undefined;
  for (const { decided, facts } of partitions) {
    if (!decided || verdictRank(decided.state) > verdictRank("CATCHING_UP")) continue;
    if (decided.state !== "CATCHING_UP" && decided !== INCOMPLETE && !waitsForTurn(decided, facts)) return undefined;
    const eta = trends.decline(facts.sample)?.eta ?? decided.eta?.(facts);
    if (eta === undefined) return undefined;
    longest = Math.max(longest ?? 0, eta);
  }
  return longest;
}

function measureRates({ queue }: PartitionSample, history: GroupHistory, row: number, oldest: number): Rates {
  const rates = computeRates(history, row, oldest);
  // Entries that were trimmed would count as consumed.
  return queue?.stream?.lost === undefined ? rates : { in: rates.in };
}

/** For the types only: a group without partitions has a verdict of its own. */
const BLANK = { verbatim: "" };
const NOTHING: Verdict = { state: "UNKNOWN", rule: BLANK, inputs: {}, text: BLANK, summary: BLANK };

function judgePartition(
  group: GroupFacts,
  history: GroupHistory,
  row: number,
  sample: PartitionSample,
  rates: Rates,
  retentions: ReadonlyMap<string, Retention>,
  progress: MemberProgress,
  trends: OwnerTrends,
): JudgedPartition {
  if (group.sample.leftTopics && LEFT.holds({ group, sample }))
    return new JudgedPartition({ group, sample }, LEFT, rates, history, row);
  if (isIdle(group.sample, sample)) return new JudgedPartition({ group, sample }, AT_END, rates, history, row);
  const seen =
    sample.lag === undefined || sample.problem
      ? undefined
      : buildPartitionHistory(history, row, sample, group, retentions.get(sample.topic));
  const facts = { group, sample, seen, elsewhere: seen?.standstill && progress.elsewhere(row, sample) };
  const rule = ruleFor(facts);
  if (waitsForTurn(rule, facts)) history.tookTurnsAt = group.takenAt;
  const decline = mayBeMisled(rule, facts, history) ? trends.decline(sample) : undefined;
  if (decline) return new JudgedPartition({ ...facts, decline }, OWNER_CATCHING_UP, rates, history, row);
  // These two verdicts are remembered, so that they do not flicker with the evidence of single samples.
  if (rule === STUCK) history.stuckAt[row] = group.takenAt;
  else if (rule === GROWING) history.growingAt[row] = group.takenAt;
  return new JudgedPartition(facts, rule, rates, history, row);
}

/** Whether a verdict rests on a trend that may include the time in which the partition waited for its turn. */
function mayBeMisled(rule: Rule, { group, sample, seen }: Facts, history: GroupHistory): boolean {
  if (sample.queue || seen?.committedSince === undefined) return false;
  if (rule.state === "FALLING_BEHIND") return true;
  return (rule === CATCHING_UP || rule === INCOMPLETE) && takesTurns(group, history);
}

/** Fast path for the most common case: everything was read, and no rule would find a problem. */
function isIdle({ phase }: GroupSample, sample: PartitionSample): boolean {
  const { problem, lag, committed, logStart, end, queue } = sample;
  return (
    lag === 0n &&
    !queue &&
    !problem &&
    phase !== "rebalancing" &&
    (committed === undefined || committed === end) &&
    (committed === undefined || logStart === undefined || committed >= logStart)
  );
}

/** The totals of a group over its partitions, computed in one pass. */
class Summary {
  /** absent, not 0, if no partition's lag is known */
  total?: bigint;
  leftLag?: bigint;
  complete = true;
  worst = -1;
  timeLag?: TimeLag;
  private worstRank: number = VERDICTS.length;
  private worstNear = false;
  private worstWeight: bigint | number = -1n;
  private in = 0;
  private out = 0;
  private rated = false;
  private allRead = true;
  private readonly lags: Float64Array;
  private readonly writes: Float64Array;

  constructor(rows: number) {
    this.lags = new Float64Array(rows);
    this.writes = new Float64Array(rows);
  }

  add({ facts, decided, rates }: JudgedPartition, row: number): void {
    const { sample, seen } = facts;
    const { lag } = sample;
    const isLeft = decided === LEFT;
    this.lags[row] = lag === undefined || isLeft ? Number.NaN : Number(lag);
    this.writes[row] = rates.in === undefined || isLeft ? Number.NaN : rates.in;
    // Nothing can wait in a partition without records, whether something was committed or not.
    if (lag === undefined)
      this.complete &&= !sample.problem && sample.end !== undefined && sample.end === sample.logStart;
    else if (lag || this.total === undefined) this.total = (this.total ?? 0n) + lag;
    if (isLeft) {
      if (lag) this.leftLag = (this.leftLag ?? 0n) + lag;
      return;
    }
    this.addRates(rates, lag !== undefined);
    const { timeLag } = seen ?? {};
    if (timeLag && timeLag.ms > (this.timeLag?.ms ?? -1)) this.timeLag = timeLag;
    // In a crash loop, the lags overtake each other, so the partition that stopped first is named.
    const weight = decided === CRASH_LOOP ? -(seen?.standingSince ?? 0) : (lag ?? -1n);
    if (decided) this.compare(row, rankRule(decided), seen?.loss?.near ?? false, weight);
  }

  /** Consumption is measured by commits, so a partition without one adds only to what is produced. */
  private addRates(rates: Rates, hasCommit: boolean): void {
    if (rates.in === undefined) return;
    this.rated = true;
    this.in += rates.in;
    if (!hasCommit) return;
    if (rates.out === undefined) this.allRead = false;
    else this.out += rates.out;
  }

  private compare(row: number, rank: number, near: boolean, weight: bigint | number): void {
    const isWorse =
      rank !== this.worstRank ? rank < this.worstRank : near !== this.worstNear ? near : weight > this.worstWeight;
    if (this.worst >= 0 && !isWorse) return;
    this.worst = row;
    this.worstRank = rank;
    this.worstNear = near;
    this.worstWeight = weight;
  }

  markHot(partitions: readonly JudgedPartition[]): void {
    for (const row of [...hotIndexes(this.lags, HOT_LAG), ...hotIndexes(this.writes, HOT_RATE)]) {
      const partition = partitions[row];
      if (partition) partition.hot = true;
    }
  }

  rates(): Rates {
    if (!this.rated) return {};
    return this.allRead && this.total !== undefined ? { in: this.in, out: this.out } : { in: this.in };
  }
}

/**
 * A hot partition has at least these multiples of the median and of the mean. Twice the median is common; four times
 * indicates one key that everybody writes.
 */
const TIMES_MEDIAN = 4;
const TIMES_MEAN = 2;
/** Min partitions for one of them to stand out. */
const FEWEST = 3;

/**
 * The indexes of values that are much larger than the others. Compared with the median, which a few hot ones do not move
 * as they would move mean and deviation. @param min values below it are never hot; NaN is not known
 */
export function hotIndexes(values: Float64Array, min: number): readonly number[] {
  let [sum, known, max] = [0, 0, 0];
  for (const value of values) {
    if (Number.isNaN(value)) continue;
    sum += value;
    known++;
    max = Math.max(max, value);
  }
  const share = (TIMES_MEAN * sum) / known;
  if (known < FEWEST || max < min || max < share) return [];
  const sorted = values.filter((value) => !Number.isNaN(value)).sort();
  const bound = Math.max(min, share, TIMES_MEDIAN * (sorted[Math.floor((known - 1) / 2)] ?? 0));
  const hot: number[] = [];
  for (const [index, value] of values.entries()) if (value >= bound) hot.push(index);
  return hot;
}

/**
 * A partition in the snapshot. It is kept small, because there may be 100,000: texts and trends are computed on access.
 */
class JudgedPartition implements PartitionLag {
  hot = false;
  private made?: Verdict;
  private points?: readonly TrendPoint[];

  constructor(
    readonly facts: Facts,
    readonly decided: Rule | undefined,
    readonly rates: Rates,
    private readonly history: GroupHistory,
    private readonly row: number,
  ) {}

  get sample(): PartitionSample {
    return this.facts.sample;
  }

  get timeLag(): TimeLag | undefined {
    return this.facts.seen?.timeLag;
  }

  get verdict(): Verdict {
    this.made ??= new PartitionVerdict(this.decided ?? ruleFor(this.facts), this.facts);
    return this.made;
  }

  get trend(): readonly TrendPoint[] {
    const { history, row } = this;
    this.points ??= buildTrend(history, this.facts.group.takenAt, (slot) => at(history.lags, history.cell(row, slot)));
    return this.points;
  }
}

class JudgedGroup implements GroupLag {
  readonly isRestarting: boolean;
  readonly isFromPast: boolean;
  private points?: readonly TrendPoint[];

  constructor(
    private readonly facts: GroupFacts,
    private readonly history: GroupHistory,
    readonly verdict: Verdict,
    readonly partitions: readonly JudgedPartition[],
    readonly lag: GroupLag["lag"],
    readonly rates: Rates,
    readonly timeLag: TimeLag | undefined,
    readonly leftLag: bigint | undefined,
  ) {
    this.isRestarting = facts.owners === "none" && facts.takenAt - history.assignedAt < facts.limits.restart;
    this.isFromPast =
      isProblem(verdict.state) &&
      !(facts.sample.failure && isMemberless(facts.sample.phase)) &&
      !partitions.some((partition, row) => failsCheck(partition, history, row));
  }

  story(since: number): GroupStory {
    const { rejoins } = this.verdict.state === "NO_COMMIT" ? this.verdict.inputs : this.verdict;
    return buildStory(this.history.timeline, this.facts, rejoins !== undefined, since);
  }

  get sample(): GroupSample {
    return this.facts.sample;
  }

  get trend(): readonly TrendPoint[] {
    const { history } = this;
    this.points ??= buildTrend(history, this.facts.takenAt, (slot) => at(history.totals, slot));
    return this.points;
  }
}

/** The trend up to `until`. The history keeps growing while a snapshot is shown, so newer samples are left out. */
function buildTrend(history: GroupHistory, until: number, lagAt: (slot: number) => number): readonly TrendPoint[] {
  const points: TrendPoint[] = [];
  for (let age = history.kept - 1; age >= 0; age--) {
    const slot = history.slot(age);
    const time = at(history.times, slot);
    const lag = lagAt(slot);
    if (time <= until) points.push({ at: time, lag: Number.isNaN(lag) ? null : lag });
  }
  return points;
}
