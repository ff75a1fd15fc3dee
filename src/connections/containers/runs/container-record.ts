import { shown } from "../../../core/bytes";
import { type ContainerRun, TOLERANCE_MS } from "../../../core/contract/programs";
import { formatLogCommand } from "../command-lines";
import type { ComposeService, Container, ContainerStatus } from "../container";
import type { ContainerEvent } from "../container-events";
import type { EngineMaker } from "../engine-client";
import { classifyExit } from "./classify-exit";

/** The most runs that are kept of one container. The oldest are dropped. */
const MAX_RUNS = 50;
const MAX_PAUSES = 20;
/** The longest grace period between a request to stop and the exit. The default is 10 s. */
const MAX_GRACE_MS = 120_000;
/** Docker waits for up to a minute before it restarts a container that keeps exiting. */
const MAX_BACKOFF_MS = 70_000;
/** Compose removes the containers of a service once all of them have stopped. */
const MAX_REMOVAL_MS = 15_000;
const MAX_RESTART_MS = 3_000;
/** The kernel may kill a child for lack of memory, after which its parent exits. */
const MAX_DEATH_MS = 10_000;
/** SIGINT, SIGQUIT, SIGKILL and SIGTERM. Others, such as SIGHUP, ask a program to reload. */
const ENDING_SIGNALS: readonly unknown[] = [undefined, 2, 3, 9, 15];

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

interface Entry {
  readonly run: Mutable<ContainerRun>;
  code?: number;
  requestedAt?: number;
  outOfMemoryAt?: number;
  /** True if Podman has announced that it restarts the container, or an inspection has counted that. */
  isRestarted?: boolean;
  /** True if only an inspection has shown the exit, so that a restart has left no event either. */
  lacksEvents?: boolean;
}

/** The runs of one container, from its events, the lists in which it was, and its inspections. */
export class ContainerRecord {
  /** The names of all networks in which it was seen. A stopped container is listed without any. */
  readonly networks = new Set<string>();
  /** Whether it has started or exited since its last inspection. */
  needsStatus = true;
  removedAt?: number;
  private entries: readonly Entry[] = [];
  private status?: ContainerStatus;
  private listed?: Container;
  private lastEventAt = 0;
  private recentEvents: readonly ContainerEvent[] = [];

  constructor(
    readonly id: string,
    private name: string,
    readonly compose: ComposeService | undefined,
    private readonly maker: EngineMaker,
  ) {}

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
    const last = this.entries.at(-1);
    const open = this.findOpen();
    if (action === "start") this.begin(at);
    else if (action === "exit") this.takeExit(event);
    else if (action === "remove") this.removedAt = at;
    else if (action === "pause" || action === "unpause") this.setPaused(open ?? this.begin(0), action === "pause", at);
    else if (action === "outOfMemory" && last) last.outOfMemoryAt = at;
    else if (action === "kill" && ENDING_SIGNALS.includes(event.signal))
      (open ?? last ?? this.begin(0)).requestedAt = at;
    else if (action === "stop") (last ?? this.begin(0)).requestedAt = at;
    else if (action === "restart" && this.maker === "Podman") {
      // Podman reports the user's restart before the exit, and its own one after it. Docker reports it after the start.
      if (last && !open) last.isRestarted = true;
      else (open ?? this.begin(0)).requestedAt = at;
    }
    this.needsStatus ||= action === "start" || action === "exit";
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
    if (listed && (listed.state === "stopped") !== !this.findOpen()) this.needsStatus = true;
    this.applyList(now);
    this.update();
  }

  /** Fills in what the events lack, because it happened before the engine's oldest one, or while nobody listened. */
  learn(status: ContainerStatus, now: number): void {
    const { isUp, startedAt, finishedAt } = status;
    this.status = status;
    this.needsStatus = false;
    const last = this.entries.at(-1);
    const isNewRun = startedAt > Math.max(last?.run.from ?? 0, last?.run.to ?? 0) + (last ? TOLERANCE_MS : 0);
    if (last?.run.from === 0 && startedAt <= (last.run.to ?? Infinity)) last.run.from = startedAt;
    else if (isNewRun) {
      const hadRun = isUp && status.restarts > 0 && finishedAt > (last?.run.to ?? 0) + TOLERANCE_MS;
      if (hadRun) this.close(this.findOpen() ?? this.begin(0), finishedAt, { isRestarted: true, lacksEvents: true });
      this.begin(startedAt);
    }
    const latest = this.entries.at(-1);
    if (latest && !isUp && finishedAt >= latest.run.from) {
      if (latest.run.to === undefined) this.close(latest, finishedAt, { code: status.exitCode, lacksEvents: true });
      if (status.wasOutOfMemory) latest.outOfMemoryAt = latest.run.to;
    }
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

  private findOpen(): Entry | undefined {
    const last = this.entries.at(-1);
    return last?.run.to === undefined ? last : undefined;
  }

  /** @param from 0 if the start is unknown. */
  private begin(from: number): Entry {
    const open = this.findOpen();
    // An inspection may have shown this start before its event has arrived.
    if (open && Math.abs(open.run.from - from) <= TOLERANCE_MS) return open;
    if (open) this.close(open, from, { lacksEvents: true });
    const { id, service, shortName: name } = this;
    const logCommand = formatLogCommand(this.maker, id);
    const entry: Entry = {
      run: { kind: "container", id, name, service, logCommand, from, pauses: [], networks: [], isRemoved: false },
    };
    this.entries = [...this.entries.slice(1 - MAX_RUNS), entry];
    return entry;
  }

  private takeExit({ at, exitCode: code }: ContainerEvent): void {
    const last = this.entries.at(-1);
    const isSeen = last?.run.to !== undefined && Math.abs(last.run.to - at) <= TOLERANCE_MS;
    this.close(isSeen ? last : (this.findOpen() ?? this.begin(last?.run.to ?? 0)), at, { code, lacksEvents: false });
    // The next run may get another address.
    this.listed = undefined;
  }

  private close(entry: Entry, at: number, evidence: Omit<Entry, "run">): void {
    this.setPaused(entry, false, at);
    entry.run.to = at;
    Object.assign(entry, evidence);
  }

  private setPaused({ run }: Entry, isPaused: boolean, at: number): void {
    const last = run.pauses.at(-1);
    if (last && last.to === undefined) {
      if (!isPaused) run.pauses = [...run.pauses.slice(0, -1), { ...last, to: at }];
    } else if (isPaused) run.pauses = [...run.pauses.slice(1 - MAX_PAUSES), { from: at }];
  }

  /** A run keeps the addresses of its first list, since a later list may already show the next run. */
  private applyList(now: number): void {
    const { listed } = this;
    const open = this.findOpen();
    if (!open) return;
    if (this.removedAt !== undefined) this.close(open, this.removedAt, { lacksEvents: true });
    if (!listed || listed.state === "stopped") return;
    if (!open.run.networks.length) open.run.networks = listed.networks;
    if (now - this.lastEventAt > TOLERANCE_MS) this.setPaused(open, listed.state === "paused", now);
  }

  /** An exit is judged again after each change, since the events that explain it may follow it. */
  private update(): void {
    const { status, removedAt = Infinity } = this;
    for (const [index, entry] of this.entries.entries()) {
      const { run, requestedAt = -Infinity, outOfMemoryAt = -Infinity } = entry;
      run.name = this.shortName;
      run.isRemoved = this.removedAt !== undefined;
      run.hostname = status?.hostname;
      if (run.to === undefined) continue;
      const wasRequested = run.to - requestedAt <= MAX_GRACE_MS;
      const nextStart = this.entries[index + 1]?.run.from ?? Infinity;
      const followsPolicy = status?.restartsAfter !== "none" && nextStart - run.to <= MAX_BACKOFF_MS;
      run.exit = classifyExit({
        code: entry.code,
        wasRequested,
        wasOutOfMemory: run.to - outOfMemoryAt <= MAX_DEATH_MS,
        wasRestarted: entry.isRestarted ?? (this.maker === "Docker" && !wasRequested && followsPolicy),
        hasStartedAtOnce: nextStart - run.to <= MAX_RESTART_MS,
        wasTakenDown: this.compose?.isOneOff === false && removedAt - run.to <= MAX_REMOVAL_MS,
        wouldShowRestart: this.maker === "Podman" || entry.lacksEvents === true,
        status,
      });
      run.wasStopped = run.exit.reason === "stop";
    }
  }
}
