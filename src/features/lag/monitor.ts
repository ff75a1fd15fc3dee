import { BoundedMap } from "../../core/collections/bounded-map";
import type { JobQueuesSample } from "../../core/contract/job-queues";
import type { GroupSample, LagSample, LagSource, Missing, Retention } from "../../core/contract/lag";
import { inSlices, withDeadline } from "../../core/deadline";
import { errorMessage, isFailure } from "../../core/failure";
import { type Text, text, verbatim } from "../../core/text";
import { Monitor, type MonitorParts } from "../monitor";
import { ActiveJobs, type ReadJobs } from "./active-jobs";
import { addFailures } from "./consumer-failure";
import { type DetailRequests, detailsToRead } from "./details-to-read";
import { LIMITS, type Limits } from "./facts";
import { HiddenWorkers } from "./hidden-workers";
import { GroupHistory, partitionKey, slotsFor } from "./history";
import { toJobRow } from "./job-rows";
import { buildGroupFacts, groupRank, judgeGroup } from "./judge";
import { isStanding, MalformedRecords } from "./malformed-records";
import { observe, observeMembers } from "./observe";
import type { GroupLag, LagSnapshot } from "./snapshot";

/** Runs one call on the connection's lag source: opens the session where there is none, and keeps the deadline. */
type RunLag = <T>(signal: AbortSignal, call: (source: LagSource, signal: AbortSignal) => Promise<T>) => Promise<T>;

interface LagMonitorParts extends Omit<MonitorParts<LagSnapshot>, "read"> {
  readonly run: RunLag;
  /** Undefined for a system without job queues. */
  sampleJobs?(signal: AbortSignal): Promise<JobQueuesSample> | undefined;
  /** Absent: the active jobs are not read, and the verdicts say so. */
  readonly readJobs?: ReadJobs;
  /** overrides the thresholds in tests, which cannot wait for minutes */
  readonly limits?: Partial<Limits>;
}

/** Timeout in milliseconds for reading details. Lag and verdicts must not wait long for the times of records. */
const CLOSER_LOOK = 5_000;

/** Milliseconds after an edit within which the next read has seen its commit. */
const EDIT_SEEN_WITHIN = 10_000;

const MAX_INCLUDED = 1_000;
/** The silent, stalled or stopped groups whose next records are decoded. */
const MAX_STANDING = 20;

/** Watches the groups of one connection. Keep it for as long as the connection lives: it holds the history. */
export class LagMonitor extends Monitor<LagSnapshot> {
  /** groups that a program has asked for: they count as visible for one read */
  private readonly requested = new Set<readonly string[]>();
  private readonly topics = new BoundedMap<string, true>(MAX_INCLUDED);
  private judge: LagJudge;
  /** True: the user has asked for the next read. */
  private isRefresh = false;
  /** groups whose members the next read must include, because their verdict depends on them */
  private silent: ReadonlySet<string> = new Set();

  constructor(private readonly source: LagMonitorParts) {
    super({ ...source, read: (signal) => this.read(signal) });
    this.judge = new LagJudge(source.limits);
  }

  override reset(): void {
    this.judge = new LagJudge(this.source.limits);
    this.silent = new Set();
    super.reset();
  }

  /** Reads the groups of this topic from now on, even if the source's scan does not find it. */
  include(topic: string): void {
    this.topics.set(topic, true);
  }

  /** Runs an edit of a stopped group's offsets, whose commit must not be taken for that of a consumer. */
  async whileEditing(group: string, edit: () => Promise<void>): Promise<void> {
    this.judge.noteEdit(group, Number.POSITIVE_INFINITY);
    try {
      await edit();
    } finally {
      this.judge.noteEdit(group, (this.source.clock?.now() ?? Date.now()) + EDIT_SEEN_WITHIN);
    }
  }

  /** Runs one read that begins after this call. @param groups their details are read as well */
  override async once(signal: AbortSignal, groups: readonly string[] = []): Promise<LagSnapshot> {
    this.requested.add(groups);
    try {
      return await super.once(signal);
    } finally {
      this.requested.delete(groups);
    }
  }

  protected override searchAgain(): void {
    this.isRefresh = true;
  }

  private async read(signal: AbortSignal): Promise<LagSnapshot> {
    // A new subscriber reports its visible rows immediately after subscribing.
    await Promise.resolve();
    const { judge } = this;
    const visible = new Set([...this.requested, ...this.readers().map(({ visibleRows }) => visibleRows)].flat());
    const describe = new Set([...visible, ...this.silent]);
    const isBackground =
      !this.isRefresh && !this.requested.size && this.readers().every((one) => one.isSummary || one.background);
    this.isRefresh = false;
    const request = {
      describe,
      ...(isBackground && { isBackground }),
      ...(this.topics.size ? { topics: [...this.topics.keys()] } : {}),
    };
    const [taken, failures] = await this.source.run(signal, (source, inner) =>
      Promise.all([source.sample(request, inner), source.readFailures?.(inner)]),
    );
    let sample = failures ? addFailures(taken, failures) : taken;
    const jobs = await this.source
      .sampleJobs?.(signal)
      ?.then((taken) => this.inspectJobs(judge, taken, signal))
      .catch((error: unknown) => ({ queues: [], missing: [toMissing(text("The job queues"), error, signal)] }));
    if (jobs) sample = { ...sample, groups: [...sample.groups, ...jobs.queues.map(toJobRow)] };
    const wants = await judge.take(sample, visible, signal);
    this.silent = wants.members;
    const positions = wants.positions();
    // A verdict that is due now cannot wait for the next read: the API and watches read only every 30 s or less.
    const groups = [...wants.membersNow].filter((id) => !describe.has(id));
    const missing = await Promise.all([
      groups.length > 0 &&
        this.lookCloser(text("Members"), signal, async (source, inner) => {
          const described = await source.sample({ groups, describe: "all" }, inner);
          if (!inner.aborted) sample = judge.learnMembers(sample, described.groups);
        }),
      positions.length > 0 &&
        this.lookCloser(text("Record timestamps"), signal, async (source, inner) => {
          wants.learn(await source.recordTimes(positions, inner));
        }),
      wants.topics.size > 0 &&
        this.lookCloser(text("Topic retention settings"), signal, async (source, inner) => {
          judge.learnRetention(await source.retention([...wants.topics], inner));
        }),
    ]);
    const snapshot = await judge.snapshot(
      sample,
      missing.filter((one) => typeof one === "object"),
      signal,
    );
    await this.markMalformed(judge, snapshot, signal);
    return jobs || failures
      ? { ...snapshot, unchecked: [jobs, failures].flatMap((part) => part?.missing ?? []) }
      : snapshot;
  }

  /** Only for views. A failure leaves no gap, since no verdict depends on it. */
  private async markMalformed({ malformed }: LagJudge, { groups, takenAt }: LagSnapshot, signal: AbortSignal) {
    if (this.readers().every(({ background }) => background)) return;
    const standing = [...groups.filter(isStanding), ...groups.filter(({ verdict }) => verdict.state === "STOPPED")]
      .filter(({ sample }) => sample.kind === "group")
      .slice(0, MAX_STANDING);
    if (!standing.length) return;
    await this.lookCloser(text("Records"), signal, async ({ partitions }, inner) => {
      if (partitions) await malformed.read(standing, partitions, takenAt, inner);
    });
    malformed.mark(standing);
  }

  /** Adds what the counts of job queues do not show: workers that no list has, and jobs that stay active. */
  private async inspectJobs({ hiddenWorkers, activeJobs }: LagJudge, taken: JobQueuesSample, signal: AbortSignal) {
    if (this.source.readJobs) await activeJobs.update(taken, this.source.readJobs, signal);
    const queues = hiddenWorkers.correct(taken).map((queue) => ({ ...queue, ...activeJobs.getFigures(queue) }));
    return { ...taken, queues };
  }

  /** Reads the details. If that fails, they are reported as missing, and lags and verdicts are shown without them. */
  private async lookCloser(
    what: Text,
    signal: AbortSignal,
    call: (source: LagSource, signal: AbortSignal) => Promise<void>,
  ): Promise<Missing | undefined> {
    try {
      await withDeadline(what, CLOSER_LOOK, signal, (inner) => this.source.run(inner, call));
      return undefined;
    } catch (error) {
      return toMissing(what, error, signal);
    }
  }
}

/** Throws the error if the read was cancelled. */
function toMissing(what: Text, error: unknown, signal: AbortSignal): Missing {
  if (signal.aborted) throw error;
  return { what, why: isFailure(error) ? error.what : verbatim(errorMessage(error)) };
}

/** Headroom that is needed before the number of slots rises again. It falls at once when there are more partitions. */
const SPARE = 1.25;

/** Turns samples into verdicts, and keeps the history of a connection's groups. Calls must not overlap. */
export class LagJudge {
  readonly hiddenWorkers: HiddenWorkers;
  readonly activeJobs: ActiveJobs;
  readonly malformed = new MalformedRecords();
  private readonly histories = new Map<string, GroupHistory>();
  private readonly retentions = new Map<string, Retention>();
  private readonly limits: Limits;
  private slots = slotsFor(1);

  /** @param limits overrides the thresholds in tests, which cannot wait for minutes */
  constructor(limits: Partial<Limits> = {}) {
    this.limits = { ...LIMITS, ...limits };
    this.hiddenWorkers = new HiddenWorkers(this.limits);
    this.activeJobs = new ActiveJobs(this.limits);
  }

  /** Adds a sample to the history; returns the details to read before it is judged. */
  async take(sample: LagSample, inSight: ReadonlySet<string>, signal: AbortSignal): Promise<DetailRequests> {
    this.forget(sample);
    this.resize(sample);
    await inSlices(this.observeAll(sample), signal);
    return inSlices(detailsToRead(sample, this.histories, inSight, this.limits), signal);
  }

  /** @param until see `GroupHistory.editedUntil` */
  noteEdit(group: string, until: number): void {
    const history = this.histories.get(group);
    if (history) history.editedUntil = until;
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
  async snapshot(sample: LagSample, missing: readonly Missing[], signal: AbortSignal): Promise<LagSnapshot> {
    const groups = await inSlices(this.judgeAll(sample), signal);
    return { takenAt: sample.takenAt, groups, missing: [...sample.missing, ...missing] };
  }

  private *observeAll({ groups, takenAt }: LagSample): Generator<void> {
    for (const group of groups) {
      yield* observe(this.getHistory(group, takenAt), group, takenAt, this.limits);
      yield;
    }
  }

  private *judgeAll({ groups, takenAt }: LagSample): Generator<void, readonly GroupLag[]> {
    const judged: GroupLag[] = [];
    for (const group of groups) {
      const history = this.histories.get(group.id);
      if (!history) continue;
      judged.push(yield* judgeGroup(buildGroupFacts(group, takenAt, history, this.limits), history, this.retentions));
      yield;
    }
    return judged.sort(worstFirst);
  }

  private getHistory({ id, partitions }: GroupSample, takenAt: number): GroupHistory {
    const known = this.histories.get(id);
    // If the clock was set back, the times in the history are meaningless.
    const usable = known && !(takenAt <= known.takenAt) ? known : new GroupHistory(partitions, this.slots);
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
      if (!present.has(id) && Math.abs(takenAt - history.takenAt) > this.limits.judged) this.histories.delete(id);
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

function withMembers(group: GroupSample, { members, leftTopics, partitions }: GroupSample): GroupSample {
  const owners = new Map(partitions.map((partition) => [partitionKey(partition), partition.member]));
  const owned = group.partitions.map((partition) => ({ ...partition, member: owners.get(partitionKey(partition)) }));
  return { ...group, members, leftTopics, partitions: owned };
}

const activeLag = ({ lag, leftLag = 0n }: GroupLag): bigint => (lag.total === undefined ? -1n : lag.total - leftLag);

function worstFirst(one: GroupLag, other: GroupLag): number {
  const [rank, theirs] = [groupRank(one), groupRank(other)];
  if (rank !== theirs) return rank - theirs;
  const [lag, theirLag] = [activeLag(one), activeLag(other)];
  if (lag !== theirLag) return lag > theirLag ? -1 : 1;
  return one.sample.id < other.sample.id ? -1 : 1;
}
