import { BoundedMap } from "../../core/collections/bounded-map";
import type { JobQueuesSample } from "../../core/contract/job-queues";
import type { GroupSample, LagRequest, LagSource, Missing } from "../../core/contract/lag";
import type { Program, ProgramRun } from "../../core/contract/programs";
import { inSlices, withDeadline } from "../../core/deadline";
import { errorMessage, isFailure } from "../../core/failure";
import { type Text, text, verbatim } from "../../core/text";
import { Monitor, type MonitorParts } from "../monitor";
import type { ReadJobs } from "./active-jobs";
import { MAX_FOLLOWED } from "./activity/activity";
import { listUnreadWrites, readWrites } from "./activity/read-writes";
import { addFailures } from "./consumer-failure";
import type { Limits } from "./facts";
import { toJobRow } from "./job-rows";
import type { LagMemory } from "./past/memory";
import { PastReader } from "./past/reader";
import { addQueries, type QueryRows, withQueryPast } from "./query-rows";
import { type GroupLag, isStanding, type LagSnapshot } from "./snapshot";
import { mayHaveAssignments } from "./topic-readers";
import { LagTracker } from "./tracker";

/** Runs one call on the connection's lag source within the deadline, and opens the session if necessary. */
type RunLag = <T>(signal: AbortSignal, call: (source: LagSource, signal: AbortSignal) => Promise<T>) => Promise<T>;

interface LagMonitorParts extends Omit<MonitorParts<LagSnapshot>, "read"> {
  readonly run: RunLag;
  /** Samples the job queues. Returns undefined for a system without them. */
  sampleJobs?(signal: AbortSignal): Promise<JobQueuesSample> | undefined;
  /** Reads the jobs of a queue. Without it, the active jobs are not read, and the verdicts say so. */
  readonly readJobs?: ReadJobs;
  /** The streaming queries, which the server does not list. */
  readonly queries?: QueryRows;
  /** Whether the connection is to production, where the server's past is read only after `requestPast`. */
  isProduction?(): boolean;
  /** Lists the debugged programs and the containers. The members that joined meanwhile are followed one by one. */
  listRuns?(): readonly ProgramRun[];
  /** Asks the engine for the containers beside the server, once that has responded. It must not reject. */
  readPrograms?(): Promise<readonly Program[]>;
  /** Adds what the user's actions and programs explain. The causes build on that. */
  markPrograms?(snapshot: LagSnapshot): void;
  /** Returns the store of the connection's present servers. Without one, nothing survives a reload. */
  memory?(): LagMemory | undefined;
  /** Other thresholds for tests, which cannot wait for minutes. */
  readonly limits?: Partial<Limits>;
}

/** The arguments of a call of `once`. */
interface Question {
  readonly groups: readonly string[];
  isWanted(group: GroupSample): boolean;
}

/** The milliseconds of silence after which details are given up. Lag and verdicts must not wait long for them. */
const CLOSER_LOOK = 5_000;

/** The time in milliseconds after an edit within which the next read has seen its commit. */
const EDIT_SEEN_WITHIN = 10_000;

/** For how long the activity of a group is read after a view has last shown it. */
const FOLLOWED_MS = 60_000;

const MAX_INCLUDED = 1_000;
const MAX_UNCOMMITTED = 100;
/**
 * The maximum number of silent, stalled or stopped groups whose next records are decoded, and of slow ones whose
 * members are read.
 */
const MAX_STANDING = 20;

/** Watches the groups of one connection. Keep it for as long as the connection lives: it holds the history. */
export class LagMonitor extends Monitor<LagSnapshot> {
  /** The groups that programs have asked for. They count as visible for one read. */
  private readonly requested = new Set<Question>();
  private readonly topics = new BoundedMap<string, true>(MAX_INCLUDED);
  /** When a view last showed the activity of each group. */
  private readonly followedAt = new BoundedMap<string, number>(MAX_FOLLOWED);
  private tracker: LagTracker;
  private past: PastReader;
  private memory?: Promise<LagMemory | undefined>;
  /** Whether the user has asked for the next read. */
  private isRefresh = false;
  /** The groups whose members the next read must include, because their verdict or its cause depends on them. */
  private silent: ReadonlySet<string> = new Set();

  constructor(private readonly source: LagMonitorParts) {
    super({ ...source, read: (signal) => this.read(signal) });
    this.tracker = new LagTracker(source.limits);
    this.past = this.createPastReader();
  }

  override reset(): void {
    this.tracker = new LagTracker(this.source.limits);
    this.past = this.past.startOver();
    this.memory = undefined;
    this.silent = new Set();
    super.reset();
  }

  /** Reads the groups of this topic from now on, even if the source's scan does not find it. */
  include(topic: string): void {
    this.topics.set(topic, true);
  }

  /** Reads the activity of a group with the next samples. A view calls it whenever it shows that. */
  follow(group: string): void {
    const followed = this.listFollowed();
    // If views show more groups than fit, each would push out another, and ask for a read without end.
    const isNew = !followed.includes(group) && followed.length < MAX_FOLLOWED;
    this.followedAt.set(group, this.now);
    if (isNew) this.readAgain();
  }

  /** Reads the server's past that far back with the next sample, also in production. */
  requestPast(spanMs: number): void {
    this.past.request(spanMs);
    this.readAgain();
  }

  /** Runs an edit of a stopped group's offsets, whose commit must not be taken for that of a consumer. */
  async whileEditing(group: string, edit: () => Promise<unknown>): Promise<void> {
    this.tracker.noteEdit(group, Number.POSITIVE_INFINITY);
    try {
      await edit();
    } finally {
      this.tracker.noteEdit(group, this.now + EDIT_SEEN_WITHIN);
      this.past.outdate(group);
    }
  }

  /**
   * Runs one read that begins after this call.
   * @param groups The groups whose details are read as well.
   * @param isWanted Selects the groups that the caller will look at. It does not wait for the past of the others.
   */
  override async once(
    signal: AbortSignal,
    groups: readonly string[] = [],
    isWanted: Question["isWanted"] = () => true,
  ): Promise<LagSnapshot> {
    const question = { groups, isWanted };
    this.requested.add(question);
    try {
      return await super.once(signal);
    } finally {
      this.requested.delete(question);
    }
  }

  protected override searchAgain(): void {
    this.isRefresh = true;
  }

  private async read(signal: AbortSignal): Promise<LagSnapshot> {
    // A new subscriber reports its visible rows immediately after subscribing.
    await Promise.resolve();
    const { tracker, past } = this;
    // Views get the current numbers first. A program or a watch acts on the first verdict, so it waits for the past.
    const waitsForPast = this.requested.size > 0 || this.readers().every(({ background }) => background);
    const fill = async () => {
      if (waitsForPast) await past.running;
      signal.throwIfAborted();
      await past.deliver((response) => tracker.fill(response, signal), signal);
    };
    const named = [...this.requested].map(({ groups }) => groups);
    const followed = this.listFollowed();
    const visible = new Set([followed, ...named, ...this.readers().map(({ visibleRows }) => visibleRows)].flat());
    const describe = this.chooseDescribed(new Set([...visible, ...this.listOwnGroups(tracker, "running")]));
    const isBackground =
      !this.isRefresh && !this.requested.size && this.readers().every((one) => one.isSummary || one.background);
    this.isRefresh = false;
    const request: LagRequest = {
      describe,
      includesUnread: true,
      ...(isBackground && { isBackground }),
      ...(this.topics.size ? { topics: [...this.topics.keys()] } : {}),
    };
    this.memory ??= this.recall(tracker);
    const memory = await this.memory;
    await fill();
    const samplingJobs = this.source.sampleJobs?.(signal);
    const [[listed, failures, keepsPast], queries] = await Promise.all([
      this.source.run(signal, (source, inner) =>
        Promise.all([source.sample(request, inner), source.readFailures?.(inner), source.readPast !== undefined]),
      ),
      this.source.queries?.sample(signal),
      // Streams and job queues each need a scan, which mostly waits for a distant server. A failure is reported below.
      samplingJobs?.catch(() => {}),
    ]);
    const taken = addQueries(listed, queries);
    let sample = failures ? addFailures(taken, failures) : taken;
    const jobs = await samplingJobs
      ?.then((taken) => this.inspectJobs(tracker, taken, signal))
      .catch((error: unknown) => ({ queues: [], missing: [toMissing(text("The job queues"), error, signal)] }));
    if (jobs) sample = { ...sample, groups: [...sample.groups, ...jobs.queues.map(toJobRow)] };
    for (const id of tracker.dropReplaced(listed)) past.outdate(id);
    await tracker.add(sample, signal, this.interval());
    const logged = new Set([...followed, ...this.listOwnGroups(tracker, "all")]);
    for (const group of sample.groups) if (logged.has(group.id)) this.prepareActivity(group, sample.takenAt);
    if (keepsPast) {
      const mayRestart = (id: string) => tracker.mayRestart(id);
      const onPreview = waitsForPast ? undefined : () => this.readAgain();
      past.start(taken, { visible, isWanted: this.chooseWanted(), mayRestart, onPreview }, signal);
    }
    if (waitsForPast) await fill();
    const { status } = past;
    if (status.state === "reading") this.repeatAfter(past.running);
    const wants = await tracker.listDetails(sample, visible, signal);
    this.silent = wants.members;
    const positions = wants.positions();
    // A verdict that is due now cannot wait for the next read: the API and watches read only every 30 s or less.
    const groups = [...wants.membersNow].filter((id) => describe !== "all" && !describe.has(id));
    const missing = await Promise.all([
      this.checkPastStalls(tracker, signal),
      groups.length > 0 &&
        this.lookCloser(text("Members"), signal, async (source, inner) => {
          const described = await source.sample({ groups, describe: "all" }, inner);
          if (!inner.aborted) sample = tracker.learnMembers(sample, described.groups);
        }),
      positions.length > 0 &&
        this.lookCloser(text("Record timestamps"), signal, async (source, inner) => {
          wants.learn(await source.recordTimes(positions, inner));
        }),
      wants.topics.size > 0 &&
        this.lookCloser(text("Topic retention settings"), signal, async (source, inner) => {
          tracker.learnRetention(await source.retention([...wants.topics], inner));
        }),
    ]);
    const snapshot = await tracker.snapshot(
      sample,
      missing.filter((one) => typeof one === "object"),
      signal,
      status.state === "reading",
      await this.source.readPrograms?.(),
    );
    await Promise.all([
      this.markMalformed(tracker, snapshot, visible, signal),
      this.readEvidence(tracker, snapshot, visible, signal),
      this.readWriteTimes(tracker, snapshot, followed, signal),
    ]);
    this.source.markPrograms?.(snapshot);
    await inSlices(tracker.explain(snapshot), signal);
    this.silent = new Set([...wants.members, ...listBehind(snapshot)]);
    const stalled = new Set(listStalled(snapshot));
    for (const id of listStalled(this.last)) if (!stalled.has(id)) past.outdate(id);
    memory?.save(() => tracker.remember(snapshot.groups));
    return {
      ...snapshot,
      ...(listed.whyNone && { whyNone: listed.whyNone }),
      past: { ...status, since: Math.min(tracker.knownSince, sample.takenAt) },
      ...((jobs || failures) && { unchecked: [jobs, failures].flatMap((part) => part?.missing ?? []) }),
    };
  }

  private get now(): number {
    return this.source.clock?.now() ?? Date.now();
  }

  /** A program that asks for many groups gets the activity of none. */
  private listFollowed(): readonly string[] {
    const named = [...this.requested].flatMap(({ groups }) => (groups.length <= MAX_FOLLOWED ? groups : []));
    const shown = [...this.followedAt].flatMap(([id, at]) => (this.now - at < FOLLOWED_MS ? id : []));
    return [...new Set([...named, ...shown])];
  }

  /** Lists the groups whose latest member may be a debugged program or a container. */
  private listOwnGroups(tracker: LagTracker, which: "running" | "all"): readonly string[] {
    const runs = (this.source.listRuns?.() ?? []).filter(({ to }) => which === "all" || to === undefined);
    return runs.length ? tracker.listJoined((at) => runs.some(({ from, to = at }) => from <= at && at <= to)) : [];
  }

  /** Has the past of a group read once more if its log lacks it, as that of a new group does. */
  private prepareActivity(group: GroupSample, takenAt: number): void {
    const log = this.tracker.startActivity(group, takenAt);
    // The first members are recorded only when their rebalance is over.
    if (log?.past !== "unasked" || group.phase === "rebalancing") return;
    log.past = "asked";
    this.past.repeat(group.id);
  }

  /** A failure leaves no gap, since no verdict depends on these times. */
  private async readWriteTimes(
    tracker: LagTracker,
    { groups, takenAt }: LagSnapshot,
    followed: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    // Whether a group without commits has a cause depends on when its records came.
    const uncommitted = groups
      .filter(({ verdict, lag }) => verdict.state === "NO_COMMIT" && lag.total === undefined)
      .slice(0, MAX_FOLLOWED);
    const wanted = new Set([...groups.filter(({ sample }) => followed.includes(sample.id)), ...uncommitted]);
    const logs = [...wanted].flatMap(({ sample }) => tracker.startActivity(sample, takenAt) ?? []);
    const unread = listUnreadWrites(logs);
    if (!unread.length) return;
    await this.lookCloser(text("Records"), signal, async ({ partitions }, inner) => {
      if (partitions) await readWrites(unread, partitions, this.now, inner);
    });
  }

  /** Chooses the groups whose past is read. Subscribers get the others with their next sample. */
  private chooseWanted(): Question["isWanted"] {
    const questions = [...this.requested];
    return (group) => !questions.length || questions.some(({ isWanted }) => isWanted(group));
  }

  /** Chooses the groups whose members are read. */
  private chooseDescribed(visible: ReadonlySet<string>): LagRequest["describe"] {
    const views = this.readers().filter(({ background }) => !background);
    if (views.some(({ needsAssignments }) => needsAssignments)) return "all";
    return new Set([...visible, ...this.silent, ...(views.length > 0 ? listUncommitted(this.last) : [])]);
  }

  private async recall(tracker: LagTracker): Promise<LagMemory | undefined> {
    const memory = this.source.memory?.();
    if (memory) tracker.recall(await memory.load());
    return memory;
  }

  private createPastReader(): PastReader {
    return new PastReader({
      limits: this.tracker.limits,
      needsRequest: () => this.source.isProduction?.() ?? false,
      read: withQueryPast(
        (request, signal) =>
          this.source.run(signal, async (source, inner) => source.readPast?.(request, inner) ?? { groups: new Map() }),
        this.source.queries,
      ),
    });
  }

  /**
   * Checks past stalls against the times of their records. A failure leaves no gap, since the present is complete
   * without the past.
   */
  private async checkPastStalls(tracker: LagTracker, signal: AbortSignal): Promise<undefined> {
    const stalls = tracker.listPastStalls();
    const { positions } = stalls;
    if (!positions.length) return;
    await this.lookCloser(text("Record timestamps"), signal, async (source, inner) => {
      stalls.learn(await source.recordTimes(positions, inner));
    });
    stalls.settle();
  }

  /** Reads the evidence for causes. A failure leaves a verdict without its cause, which is no gap. */
  private async readEvidence(
    { evidence }: LagTracker,
    { groups, takenAt }: LagSnapshot,
    visible: ReadonlySet<string>,
    signal: AbortSignal,
  ) {
    const due = evidence.listDue(groups.toSorted(visibleFirst(visible)), takenAt);
    if (!due.length) return;
    await this.lookCloser(text("Records"), signal, async ({ partitions }, inner) => {
      if (partitions) await evidence.read(due, partitions, takenAt, inner);
    });
  }

  /** Marks the groups whose next record cannot be decoded. A failure leaves no gap, since no verdict depends on it. */
  private async markMalformed(
    { malformed }: LagTracker,
    { groups, takenAt }: LagSnapshot,
    visible: ReadonlySet<string>,
    signal: AbortSignal,
  ) {
    const hasView = this.readers().some(({ background }) => !background);
    const standing = [...groups.filter(isStanding), ...groups.filter(({ verdict }) => verdict.state === "STOPPED")]
      .filter(
        ({ sample, verdict }) =>
          sample.kind === "group" && (hasView || verdict.state === "STALLED" || !sample.isSimple),
      )
      .sort(visibleFirst(visible))
      .slice(0, MAX_STANDING);
    if (!standing.length) return;
    await this.lookCloser(text("Records"), signal, async ({ partitions }, inner) => {
      if (partitions) await malformed.read(standing, partitions, takenAt, inner);
    });
    malformed.mark(standing);
  }

  /** Adds what the counts of job queues do not show: workers that no list has, and jobs that stay active. */
  private async inspectJobs({ hiddenWorkers, activeJobs }: LagTracker, taken: JobQueuesSample, signal: AbortSignal) {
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

/**
 * Puts visible groups first. One snapshot reads the evidence of only a few groups, and a program gets no second one.
 */
const visibleFirst =
  (visible: ReadonlySet<string>) =>
  (one: GroupLag, other: GroupLag): number =>
    Number(visible.has(other.sample.id)) - Number(visible.has(one.sample.id));

const listStalled = (snapshot: LagSnapshot | undefined): readonly string[] =>
  (snapshot?.groups ?? []).flatMap(({ sample, verdict }) => (verdict.state === "STALLED" ? sample.id : []));

/** Lists the running groups without any commit. Only their members tell which topics they read. */
const listUncommitted = (snapshot: LagSnapshot | undefined): readonly string[] =>
  (snapshot?.groups ?? [])
    .filter(
      ({ sample }) => mayHaveAssignments(sample) && sample.partitions.every(({ committed }) => committed === undefined),
    )
    .slice(0, MAX_UNCOMMITTED)
    .map(({ sample }) => sample.id);

const listBehind = ({ groups }: LagSnapshot): readonly string[] =>
  groups
    .filter(({ sample, verdict }) => sample.kind === "group" && verdict.state === "FALLING_BEHIND")
    .slice(0, MAX_STANDING)
    .map(({ sample }) => sample.id);

/** Reports an error as a missing part of the snapshot. Throws it instead if the read was canceled. */
function toMissing(what: Text, error: unknown, signal: AbortSignal): Missing {
  if (signal.aborted) throw error;
  return { what, why: isFailure(error) ? error.what : verbatim(errorMessage(error)) };
}
