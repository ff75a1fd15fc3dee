import type { GroupSample, LagSample, Missing, Retention } from "../../core/contract/lag";
import type { Program } from "../../core/contract/programs";
import { inSlices } from "../../core/deadline";
import { type Contained, selectContained } from "../programs/match-containers";
import { ActiveJobs } from "./active-jobs";
import { ActivityLog } from "./activity/activity-log";
import { explainGroup } from "./causes/causes";
import { EvidenceReader } from "./causes/evidence";
import { type DetailRequests, detailsToRead } from "./details-to-read";
import { isTail, LIMITS, type Limits, quietFor } from "./facts";
import { GroupLogs } from "./group-logs";
import { HiddenWorkers } from "./hidden-workers";
import { GroupHistory, partitionKey } from "./history";
import { buildGroupFacts, judgeGroup } from "./judge";
import { JudgedGroup } from "./judged";
import { MalformedRecords } from "./malformed-records";
import { observe, observeMembers } from "./observe";
import { maxPointsFor } from "./past/curve";
import { fillHistory } from "./past/fill";
import type { GroupMemory, WaitMemory } from "./past/memory";
import { PastStalls } from "./past/past-stalls";
import type { PastResponse } from "./past/reader";
import type { Timeline } from "./past/timeline";
import { listWaits, recallWaits } from "./past/waits";
import { placeMembers } from "./programs/place-members";
import { at, knownAt, slotsFor } from "./series";
import { type GroupLag, groupRank, type LagSnapshot } from "./snapshot";

/** Headroom that is needed before the number of slots rises again. It falls at once when there are more partitions. */
const SPARE = 1.25;

/** With more groups, only those that somebody looks at get an `ActivityLog`. */
const MAX_LOGGED_GROUPS = 20;

/** Turns samples into verdicts, and keeps the history of a connection's groups. Calls must not overlap. */
export class LagTracker {
  readonly hiddenWorkers: HiddenWorkers;
  readonly activeJobs: ActiveJobs;
  readonly malformed = new MalformedRecords();
  readonly evidence = new EvidenceReader();
  private readonly histories = new Map<string, GroupHistory>();
  private readonly retentions = new Map<string, Retention>();
  readonly limits: Limits;
  /** What was known before a reload, of the groups that no sample has had since. */
  private readonly memories = new Map<string, GroupMemory>();
  /** The remembered waits of groups whose offsets could not be read since. */
  private readonly unmatched = new WeakMap<Timeline, readonly WaitMemory[]>();
  private readonly logs = new GroupLogs();
  /** The time of the last sample, if that had all groups. */
  private completeAt?: number;
  private slots = slotsFor(1);

  /** @param limits overrides the thresholds in tests, which cannot wait for minutes */
  constructor(limits: Partial<Limits> = {}) {
    this.limits = { ...LIMITS, ...limits };
    this.hiddenWorkers = new HiddenWorkers(this.limits);
    this.activeJobs = new ActiveJobs(this.limits);
  }

  /** The earliest time at which the lag of any group is known. */
  get knownSince(): number {
    let since = Number.POSITIVE_INFINITY;
    for (const { timeline } of this.histories.values()) since = Math.min(since, timeline.curve.knownSince ?? since);
    return since;
  }

  /** Drops the history of each group with a topic that was created again, and returns their IDs. Call it before `add`. */
  dropReplaced({ groups, logIds }: LagSample): readonly string[] {
    const replaced = groups.filter((group) => logIds && this.logs.update(group, logIds)).map(({ id }) => id);
    for (const id of replaced) {
      this.histories.delete(id);
      this.memories.delete(id);
    }
    return replaced;
  }

  /** Adds a sample to the history. @param intervalMs the usual time between two samples */
  async add(sample: LagSample, signal: AbortSignal, intervalMs = 0): Promise<void> {
    this.forget(sample);
    this.resize(sample);
    await inSlices(this.observeAll(sample, Math.max(this.limits.coarse, 2 * intervalMs)), signal);
    this.completeAt = sample.missing.length ? undefined : sample.takenAt;
  }

  /** Returns the log of a group in the last sample, and begins one if necessary. */
  startActivity(group: GroupSample, takenAt: number): ActivityLog | undefined {
    const timeline = this.histories.get(group.id)?.timeline;
    if (!timeline || timeline.activity || !hasActivity(group)) return timeline?.activity;
    timeline.activity = new ActivityLog(takenAt);
    timeline.activity.observe(group, takenAt);
    return timeline.activity;
  }

  /** Lists the groups that a member has joined at a wanted time, as many as get a log in a small cluster. */
  listJoined(isWanted: (at: number) => boolean): readonly string[] {
    const joined = [...this.histories].flatMap(([id, { timeline }]) => {
      const at = timeline.membership.findLastJoin();
      return at !== undefined && isWanted(at) ? { id, at } : [];
    });
    return joined
      .sort((one, other) => other.at - one.at)
      .slice(0, MAX_LOGGED_GROUPS)
      .map(({ id }) => id);
  }

  /** Adds what the server remembers. The histories then end with the sample of the request, or a later one. */
  fill(response: PastResponse, signal: AbortSignal): Promise<void> {
    return inSlices(this.fillAll(response), signal);
  }

  /** The details to read before the last sample is judged. */
  listDetails(sample: LagSample, visible: ReadonlySet<string>, signal: AbortSignal): Promise<DetailRequests> {
    return inSlices(detailsToRead(sample, this.histories, visible, this.limits), signal);
  }

  /** The stalls that `fill` has found. They are in no story until they are settled. */
  listPastStalls(): PastStalls {
    return new PastStalls(
      Array.from(this.histories.values(), ({ timeline }) => timeline),
      this.limits,
    );
  }

  /** Whether members may have come and gone between two samples: some have just changed, or work waits for them. */
  mayRestart(id: string): boolean {
    const history = this.histories.get(id);
    if (!history) return false;
    const { takenAt, waits, timeline } = history;
    const { count, at: changedAt = 0 } = timeline.membership.changes.at(-1) ?? {};
    if (timeline.membership.hasUnrecorded || takenAt - changedAt < this.limits.restart) return true;
    if (!count && takenAt - changedAt > this.limits.judged) return false;
    return waits.standingSince.some(
      (since, row) =>
        takenAt - since >= quietFor(knownAt(history.commits.gap, row), this.limits) / 2 &&
        !isTail(history.marks.records.get(row)),
    );
  }

  recall(memories: readonly GroupMemory[]): void {
    for (const memory of memories.filter(({ id }) => !this.histories.has(id))) {
      this.memories.set(memory.id, memory);
      this.logs.recall(memory);
    }
  }

  /** It includes groups that have not been found again yet, since a scan for them can take minutes. */
  *remember(groups: readonly GroupLag[]): Generator<GroupMemory> {
    for (const { sample } of groups) {
      const history = this.histories.get(sample.id);
      if (!history) continue;
      const { takenAt, timeline } = history;
      yield {
        id: sample.id,
        takenAt,
        waits: this.unmatched.get(timeline) ?? listWaits(history, sample.kind, this.limits),
        timeline: timeline.remember(),
        ...this.logs.remember(sample.id),
      };
    }
    yield* this.memories.values();
  }

  /** @param until see `GroupHistory.consumers.editedUntil` */
  noteEdit(group: string, until: number): void {
    const history = this.histories.get(group);
    if (history) history.consumers.editedUntil = until;
  }

  learnRetention(retentions: ReadonlyMap<string, Retention>): void {
    for (const [topic, retention] of retentions) this.retentions.set(topic, retention);
  }

  /** The sample that was taken in last, with the members that were read just after it. */
  learnMembers(sample: LagSample, described: readonly GroupSample[]): LagSample {
    const byId = new Map(described.map((group) => [group.id, group]));
    const groups = sample.groups.map((group) => {
      const [later, history] = [byId.get(group.id), this.histories.get(group.id)];
      if (!history || !later?.members || later.phase !== group.phase) return group;
      observeMembers(history, later, sample.takenAt);
      return withMembers(group, later);
    });
    return { ...sample, groups };
  }

  /** Judges the sample that was taken in last. */
  async snapshot(
    sample: LagSample,
    missing: readonly Missing[],
    signal: AbortSignal,
    awaitsPast = false,
    programs: readonly Program[] = [],
  ): Promise<LagSnapshot> {
    const groups = await inSlices(this.judgeAll(sample, awaitsPast, selectContained(programs)), signal);
    return { takenAt: sample.takenAt, groups, missing: [...sample.missing, ...missing] };
  }

  /** Adds the causes to the last snapshot, once their evidence has been read and the user's programs are marked. */
  *explain({ groups }: LagSnapshot): Generator<void> {
    for (const group of groups) {
      if (group instanceof JudgedGroup) Object.assign(group, explainGroup(group, this.evidence.get(group)));
      yield;
    }
  }

  private *observeAll({ groups, takenAt }: LagSample, maxPause: number): Generator<void> {
    for (const group of groups) {
      const isNew = !this.histories.has(group.id) && takenAt - (this.completeAt ?? 0) <= maxPause;
      const history = this.getHistory(group, takenAt);
      const { timeline } = history;
      const memory = this.takeMemory(group.id, takenAt);
      if (memory) timeline.recall(memory.timeline);
      const lastAt = memory?.takenAt ?? history.sampledAt;
      if (takenAt - lastAt > maxPause) timeline.interrupt(lastAt);
      if (!(takenAt - history.sampledAt <= maxPause)) history.resumedAt = takenAt;
      history.sampledAt = takenAt;
      history.sampledSince = Math.min(history.sampledSince, takenAt);
      yield* observe(history, group, takenAt, this.limits);
      this.recallWaits(history, group, memory?.waits ?? this.unmatched.get(timeline));
      timeline.membership.observe(group, takenAt);
      if (groups.length <= MAX_LOGGED_GROUPS && hasActivity(group))
        timeline.activity ??= new ActivityLog(takenAt, isNew ? this.completeAt : undefined);
      timeline.activity?.observe(group, takenAt);
      timeline.curve.add(takenAt, at(history.series.totals, history.series.head));
      timeline.curve.thin(maxPointsFor(groups.length));
      yield;
    }
  }

  private recallWaits(history: GroupHistory, group: GroupSample, waits: readonly WaitMemory[] | undefined): void {
    // The start offset of a share group stays while later records are settled.
    if (!waits || group.type === "share") return;
    recallWaits(history, group.kind, waits);
    if (history.known.some(Boolean)) this.unmatched.delete(history.timeline);
    else this.unmatched.set(history.timeline, waits);
  }

  private takeMemory(id: string, takenAt: number): GroupMemory | undefined {
    const memory = this.memories.get(id);
    this.memories.delete(id);
    return memory && memory.takenAt < takenAt ? memory : undefined;
  }

  private *fillAll({ request: { groups, until, isMembersOnly }, past }: PastResponse): Generator<void> {
    for (const sample of groups) {
      const [history, own] = [this.histories.get(sample.id), past.groups.get(sample.id)];
      if (!history || !own) continue;
      if (own.members) history.timeline.membership.learn(own.members, until);
      history.timeline.activity?.learn(sample, own, until);
      if (!isMembersOnly)
        this.histories.set(sample.id, yield* fillHistory(history, { sample, until, past: own }, this.limits));
    }
  }

  private *judgeAll(
    { groups, takenAt }: LagSample,
    awaitsPast: boolean,
    contained: readonly Contained[],
  ): Generator<void, readonly GroupLag[]> {
    const judged: GroupLag[] = [];
    for (const group of groups) {
      const history = this.histories.get(group.id);
      if (!history) continue;
      const isNew = takenAt - history.resumedAt < this.limits.evidence && !history.timeline.membership.recorded;
      const { rosters = [] } = history.timeline.activity ?? {};
      const facts = {
        ...buildGroupFacts(group, takenAt, history, this.limits),
        awaitsPast: awaitsPast && isNew,
        placement: contained.length && !group.query ? placeMembers(group, rosters, contained, takenAt) : undefined,
      };
      const { result, concluded, stall } = yield* judgeGroup(facts, history, this.retentions);
      history.concluded = concluded;
      if (concluded.isOneShort) history.timeline.withdrawStalls(group.partitions);
      if (stall) history.timeline.addStall(stall);
      judged.push(result);
      yield;
    }
    return judged.sort(worstFirst);
  }

  private getHistory({ id, partitions }: GroupSample, takenAt: number): GroupHistory {
    const known = this.histories.get(id);
    // If the clock was set back, the times in the history are meaningless.
    const usable = known && !(takenAt < known.takenAt) ? known : new GroupHistory(partitions, this.slots);
    const history = usable.fits(partitions, this.slots) ? usable : usable.moved(partitions, this.slots);
    this.histories.set(id, history);
    return history;
  }

  /**
   * Drops the histories of groups that have been missing for long. A short absence is normal when a coordinator is
   * down.
   */
  private forget({ groups, takenAt }: LagSample): void {
    const present = new Set(groups.map(({ id }) => id));
    for (const [id, history] of this.histories) {
      const isGone = !present.has(id) && Math.abs(takenAt - history.takenAt) > this.limits.judged;
      if (!isGone) continue;
      this.histories.delete(id);
      this.logs.forget(id);
    }
  }

  private resize({ groups }: LagSample): void {
    const rows = new Map([...this.histories].map(([id, history]) => [id, history.rows]));
    for (const { id, partitions } of groups) rows.set(id, partitions.length);
    let all = 0;
    for (const count of rows.values()) all += count;
    const fitting = slotsFor(all);
    if (fitting < this.slots || slotsFor(all * SPARE) > this.slots) this.slots = fitting;
  }
}

const hasActivity = ({ kind, query }: GroupSample): boolean => kind === "group" && !query;

function withMembers(group: GroupSample, { members, assignor, leftTopics, partitions }: GroupSample): GroupSample {
  const described = new Map(partitions.map((partition) => [partitionKey(partition), partition]));
  const owned = group.partitions.map((partition) => {
    const { member, queue } = described.get(partitionKey(partition)) ?? {};
    // The oldest undelivered entry of a stream's group is read only with its members.
    const oldestAt = partition.queue?.oldestAt ?? queue?.oldestAt;
    return { ...partition, member, ...(partition.queue && { queue: { ...partition.queue, oldestAt } }) };
  });
  return { ...group, members, assignor, leftTopics, partitions: owned };
}

const activeLag = ({ lag, leftLag = 0n }: GroupLag): bigint => (lag.total === undefined ? -1n : lag.total - leftLag);

function worstFirst(one: GroupLag, other: GroupLag): number {
  const [rank, theirs] = [groupRank(one), groupRank(other)];
  if (rank !== theirs) return rank - theirs;
  const [lag, theirLag] = [activeLag(one), activeLag(other)];
  if (lag !== theirLag) return lag > theirLag ? -1 : 1;
  return one.sample.id < other.sample.id ? -1 : 1;
}
