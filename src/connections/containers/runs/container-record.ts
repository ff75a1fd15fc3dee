import { shown } from "../../../core/bytes";
import { type ContainerRun, TOLERANCE_MS } from "../../../core/contract/programs";
import { formatLogCommand } from "../command-lines";
import { type ComposeService, type Container, type ContainerStatus, isUp } from "../container";
import type { ContainerEvent } from "../container-events";
import { ENGINE_FACTS, type EngineFacts, type EngineMaker } from "../engine-facts";
import { classifyExit } from "./classify-exit";
import type { RunEvidence } from "./run-evidence";
import { dropOpenPause, notePaused, setPaused } from "./run-pauses";

/** The most runs that are kept of one container. The oldest are dropped. */
const MAX_RUNS = 50;
/** SIGINT, SIGQUIT, SIGKILL and SIGTERM. Others, such as SIGHUP, ask a program to reload. */
const ENDING_SIGNALS: readonly unknown[] = [undefined, 2, 3, 9, 15];
/** The event of a start or an exit follows the time that an inspection gives by at most this much. */
const MAX_EVENT_DELAY_MS = 10_000;

/**
 * The runs of one container. Its lists and inspections tell its present state, and its events add the past. Any of them
 * may be ahead of the others, so each fact goes to the run of its own time.
 */
export class ContainerRecord {
  /** The names of all networks in which it was seen. A stopped container is listed without any. */
  readonly networks = new Set<string>();
  /** Whether its state may differ from its last inspection. */
  needsStatus = true;
  removedAt?: number;
  private readonly facts: EngineFacts;
  private entries: readonly RunEvidence[] = [];
  private status?: ContainerStatus;
  private listed?: Container;
  private lastEventAt = 0;
  private recentEvents: readonly ContainerEvent[] = [];

  constructor(
    readonly id: string,
    private name: string,
    readonly compose: ComposeService | undefined,
    private readonly maker: EngineMaker,
  ) {
    this.facts = ENGINE_FACTS[maker];
  }

  get runs(): readonly ContainerRun[] {
    return this.entries.map(({ run }) => run);
  }

  get service(): ContainerRun["service"] {
    const { compose } = this;
    if (!compose || compose.isOneOff) return { key: this.id, name: this.shortName };
    return { key: `${compose.folder}#${compose.project}#${compose.service}`, name: shown(compose.service) };
  }

  take(event: ContainerEvent): void {
    if (this.isKnown(event)) return;
    const { action, at } = event;
    const entry = this.entries.findLast(({ run }) => run.from <= at);
    if (action === "remove") this.removedAt = at;
    else if (action === "start") this.takeStart(entry, at);
    // The run of an event may be older than the first one that an inspection has shown.
    else if (action !== "rename" && (entry || !this.entries.length)) this.takeInRun(entry, event);
    this.needsStatus ||= action === "start" || action === "exit" || action === "stop";
    // The list is outdated, and the next run may get another address.
    if (action === "exit" || action === "pause" || action === "unpause") this.listed = undefined;
    this.update();
  }

  /** @param listed Undefined if the list lacks the container. */
  observe(listed: Container | undefined, now: number): void {
    this.listed = listed;
    // Compose creates a replacement under a temporary name.
    this.name = listed?.name ?? this.name;
    this.removedAt = listed ? undefined : (this.removedAt ?? now);
    for (const { name } of listed?.networks ?? []) this.networks.add(name);
    // The events and the list disagree if one was lost, or is still on its way.
    if (listed && isUp(listed) === !this.findOpen()) this.needsStatus = true;
    this.applyList(now);
    this.update();
  }

  /** Takes the present state, whose events may be gone or still on their way. */
  learn(status: ContainerStatus, now: number): void {
    this.status = status;
    const entry = status.startedAt > 0 ? this.findInspected(status) : undefined;
    if (entry && status.phase === "up") this.noteRestart(entry, status);
    else if (entry) {
      if (entry.run.to === undefined) this.close(entry, status.finishedAt, { code: status.exitCode });
      entry.inspected = status;
      entry.restarts = status.restarts;
      entry.isUnsettled = this.facts.restartSign === "event" && now - status.finishedAt < MAX_EVENT_DELAY_MS;
    }
    // `docker kill` ends a wait without any event.
    const mayChange = status.phase === "restarting" || (status.phase === "down" && entry?.isUnsettled === true);
    this.needsStatus = mayChange || (status.phase === "up") !== (this.findOpen() !== undefined);
    this.applyList(now);
    this.update();
  }

  /** Compose's logs call `parcels-worker-3` just `worker-3`. */
  private get shortName(): string {
    const { name, compose } = this;
    const hasProject = compose && /^[-_]./.test(name.slice(compose.project.length)) && name.startsWith(compose.project);
    return shown(hasProject ? name.slice(compose.project.length + 1) : name);
  }

  /** The past and the stream overlap. */
  private isKnown(event: ContainerEvent): boolean {
    const isSame = ({ at, action }: ContainerEvent) => at === event.at && action === event.action;
    if (event.at < this.lastEventAt - TOLERANCE_MS || this.recentEvents.some(isSame)) return true;
    this.lastEventAt = Math.max(this.lastEventAt, event.at);
    this.recentEvents = [...this.recentEvents.filter(({ at }) => at >= this.lastEventAt - TOLERANCE_MS), event];
    return false;
  }

  private findOpen(): RunEvidence | undefined {
    const last = this.entries.at(-1);
    return last?.run.to === undefined ? last : undefined;
  }

  /** @param from 0 if the start is unknown. */
  private create(from: number): RunEvidence {
    const { id, service, shortName: name } = this;
    return { run: { kind: "container", id, name, service, from, pauses: [], networks: [], isRemoved: false } };
  }

  /** A run that is still open has ended at an unknown time, and is dropped. */
  private begin(from: number): RunEvidence {
    const entry = this.create(from);
    this.entries = [...this.entries.filter(({ run }) => run.to !== undefined).slice(1 - MAX_RUNS), entry];
    return entry;
  }

  private close(entry: RunEvidence, at: number, evidence: Omit<RunEvidence, "run"> = {}): void {
    if (evidence.hasExitEvent) setPaused(entry.run, false, at);
    else dropOpenPause(entry.run);
    entry.run.to = at;
    Object.assign(entry, evidence);
  }

  private takeStart(entry: RunEvidence | undefined, at: number): void {
    // An inspection may have shown this start, or a later one, before the event has arrived.
    if (entry && !entry.hasStartEvent && !entry.hasExitEvent && at - entry.run.from <= MAX_EVENT_DELAY_MS)
      entry.hasStartEvent = true;
    else if (entry === this.entries.at(-1)) this.begin(at).hasStartEvent = true;
  }

  private takeInRun(known: RunEvidence | undefined, { action, at, exitCode: code, signal }: ContainerEvent): void {
    if (action === "restart" && this.facts.restartSign === "state") return;
    const entry = known ?? this.begin(0);
    const { run } = entry;
    if (action === "exit") {
      const isOwn = run.to === undefined || (!entry.hasExitEvent && at - run.to <= MAX_EVENT_DELAY_MS);
      if (isOwn || entry === this.entries.at(-1))
        this.close(isOwn ? entry : this.begin(run.to ?? 0), at, { code, hasExitEvent: true });
    } else if (action === "outOfMemory") entry.outOfMemoryAt = at;
    else if (action === "kill") {
      entry.isSignaled = true;
      if (ENDING_SIGNALS.includes(signal)) entry.requestedAt = at;
    } else if (action === "stop") entry.stopEventAt = at;
    else if (action === "restart") {
      if (entry.hasExitEvent) entry.isRestarted = true;
      else entry.requestedAt = at;
    } else if (run.to === undefined) setPaused(run, action === "pause", at);
  }

  /** Finds or begins the run that an inspection describes. The event of a start is never earlier than its `startedAt`. */
  private findInspected({ phase, startedAt, finishedAt }: ContainerStatus): RunEvidence {
    const entry = this.entries.find(({ run }) => (run.to ?? Infinity) > startedAt);
    if (!entry) return this.begin(startedAt);
    const { run } = entry;
    if (run.from >= startedAt) return entry;
    if (run.from > 0 && run.to === undefined) {
      if (phase === "up" && finishedAt > run.from) this.close(entry, finishedAt);
      return this.begin(startedAt);
    }
    run.from = startedAt;
    return entry;
  }

  /** A running container with a count of restarts has been started by the engine, after the exit at `finishedAt`. */
  private noteRestart(entry: RunEvidence, { restarts, finishedAt }: ContainerStatus): void {
    if (!restarts || !finishedAt || finishedAt > entry.run.from) return;
    const index = this.entries.indexOf(entry);
    let before = this.entries[index - 1];
    if (!before || (before.run.to ?? 0) < finishedAt - TOLERANCE_MS) {
      before = this.create(0);
      before.run.to = finishedAt;
      this.entries = this.entries.toSpliced(index, 0, before);
    }
    Object.assign(before, { isRestarted: true, restarts });
  }

  /** A run keeps the addresses of its first list, since a later list may already show the next run. */
  private applyList(now: number): void {
    const { listed } = this;
    const open = this.findOpen();
    if (!open) return;
    if (this.removedAt !== undefined) this.close(open, this.removedAt);
    if (!listed || !isUp(listed)) return;
    if (!open.run.networks.length) open.run.networks = listed.networks;
    if (now - this.lastEventAt <= TOLERANCE_MS) return;
    if (listed.state === "paused") notePaused(open.run, now);
    else dropOpenPause(open.run);
  }

  /** An exit is judged again after each change, since the events that explain it may follow it. */
  private update(): void {
    const { facts, status, removedAt = Infinity } = this;
    const takenDownAt = this.compose?.isOneOff === false ? removedAt : Infinity;
    const hasLog = this.removedAt === undefined && status?.hasLog !== false;
    for (const [index, entry] of this.entries.entries()) {
      const { run } = entry;
      run.name = this.shortName;
      run.isRemoved = this.removedAt !== undefined;
      run.hostname = status?.hostname;
      run.logCommand = hasLog ? formatLogCommand(this.maker, this.id) : undefined;
      if (run.to === undefined) continue;
      const next = this.entries[index + 1]?.run;
      const nextStart = next ? next.from || run.to : Infinity;
      run.exit = classifyExit(entry, run.to, { facts, status, nextStart, takenDownAt });
      run.wasStopped = run.exit.reason === "stop";
    }
  }
}
