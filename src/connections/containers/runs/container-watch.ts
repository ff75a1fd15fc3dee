import { getOrCreate } from "../../../core/collections/group-by";
import type { Program } from "../../../core/contract/programs";
import type { Clock } from "../../../core/deadline";
import { HOUR_MS } from "../../../core/time-units";
import { type Container, isSameGroup } from "../container";
import { readPastEvents } from "../container-events";
import type { ContainerEngine } from "../engine";
import type { EngineClock } from "../engine-clock";
import { followContainers } from "../follow-containers";
import { ContainerRecord } from "./container-record";

interface WatchParts {
  readonly engine: ContainerEngine;
  readonly clock: Clock;
  changed(): void;
}

/** How far back the events are read. Health checks make Podman's log of a whole day too long to read. */
const PAST_MS = HOUR_MS;
/** The events are followed for this long after the last look. Even a watch in the background reads more often. */
const LEASE_MS = 180_000;
const MAX_REMOVED = 100;
/** The most containers of one server that are known, since each costs an inspection. */
const MAX_NEIGHBORS = 100;
/** The list that has found the server has also read the engine's clock, unless it is older than this. */
const MAX_CLOCK_AGE_MS = 3_000;

const needsInspection = ({ needsStatus, removedAt }: ContainerRecord): boolean =>
  needsStatus && removedAt === undefined;

/** Follows the containers beside the servers that are monitored. It stores nothing: the engine has the past. */
export class ContainerWatch {
  private readonly records = new Map<string, ContainerRecord>();
  private readonly servers = new Map<string, Container>();
  /** The engine's clock by which the records' times were converted. */
  private engineClock?: EngineClock;
  private following?: { readonly lifetime: AbortController; readonly ready: Promise<void> };
  private inspecting = Promise.resolve();
  private cancelLease = () => {};

  constructor(private readonly parts: WatchParts) {}

  /** Keeps following the neighbors of a connection's server. Resolves once their present and past are known. */
  async follow(connection: string, server: Container): Promise<void> {
    if (!this.parts.engine.isEnabled) return this.stop();
    this.servers.set(connection, server);
    this.cancelLease();
    this.cancelLease = this.parts.clock.after(LEASE_MS, () => this.stop());
    // Any list may have found that the engine's clock was set.
    if (this.engineClock && this.engineClock !== this.parts.engine.clock) this.unfollow();
    this.following ??= this.start();
    const { lifetime, ready } = this.following;
    await ready;
    if (this.listNeighbors(server).some(needsInspection)) this.inspect(lifetime.signal);
    await this.inspecting;
  }

  forget(connection: string): void {
    this.servers.delete(connection);
  }

  /** The runs of a connection's server and of its neighbors, oldest first. */
  list(connection: string): readonly Program[] {
    const server = this.parts.engine.isEnabled ? this.servers.get(connection) : undefined;
    if (!server) return [];
    const serverKey = this.records.get(server.id)?.service.key;
    return this.listNeighbors(server)
      .flatMap(({ runs }) => runs)
      .sort((one, other) => one.from - other.from)
      .map((container) => (container.service.key === serverKey ? { container, isServer: true } : { container }));
  }

  stop(): void {
    this.cancelLease();
    this.unfollow();
  }

  private unfollow(): void {
    this.following?.lifetime.abort();
    this.following = undefined;
  }

  private start(): NonNullable<ContainerWatch["following"]> {
    const lifetime = new AbortController();
    return { lifetime, ready: this.readAndFollow(lifetime.signal) };
  }

  private async readAndFollow(signal: AbortSignal): Promise<void> {
    const { engine, clock } = this.parts;
    await engine.list(signal, performance.now() - MAX_CLOCK_AGE_MS).catch(() => {});
    // By another clock, the known events and runs would seem to be new ones.
    if (this.engineClock !== engine.clock) this.records.clear();
    this.engineClock = engine.clock;
    // While nobody has listened, a container may have restarted, and the events of that may be gone.
    for (const record of this.records.values()) record.needsStatus = true;
    // Without the past, the inspections still tell each container's last start and exit.
    const past = await readPastEvents(engine, clock.now() - PAST_MS, signal).catch(() => []);
    for (const event of past) this.findRecord(event).take(event);
    return new Promise((resolve) => {
      if (signal.aborted) resolve();
      signal.addEventListener("abort", () => resolve(), { once: true });
      const takeList = (containers: readonly Container[] | undefined) => {
        if (engine.clock !== this.engineClock && !signal.aborted) {
          this.unfollow();
          this.following = this.start();
        } else if (containers) this.observe(containers, signal);
        resolve();
      };
      void followContainers(engine, takeList, signal, { onEvent: (event) => this.findRecord(event).take(event) });
    });
  }

  private findRecord({ id, name, compose }: Pick<Container, "id" | "name" | "compose">): ContainerRecord {
    return getOrCreate(this.records, id, () => new ContainerRecord(id, name, compose, this.parts.engine.maker));
  }

  private observe(containers: readonly Container[], signal: AbortSignal): void {
    const listed = new Map(containers.map((container) => [this.findRecord(container), container]));
    for (const record of this.records.values()) record.observe(listed.get(record), this.parts.clock.now());
    const removed = [...this.records.values()].filter((record) => !listed.has(record));
    for (const { id } of removed.slice(0, -MAX_REMOVED)) this.records.delete(id);
    this.inspect(signal);
  }

  /** Inspects one container at a time, so that a large stack does not flood the engine. */
  private inspect(signal: AbortSignal): void {
    const { engine, clock, changed } = this.parts;
    this.inspecting = this.inspecting.then(async () => {
      for (const record of new Set([...this.servers.values()].flatMap((server) => this.listNeighbors(server)))) {
        if (!needsInspection(record) || signal.aborted) continue;
        const status = await engine.readStatus(record.id, signal).catch(() => undefined);
        if (status && !signal.aborted) record.learn(status, clock.now());
      }
      if (!signal.aborted) changed();
    });
  }

  /** Only a container on one of the server's networks reaches it from its own address. */
  private listNeighbors(server: Container): readonly ContainerRecord[] {
    const isNeighbor = ({ networks, compose }: ContainerRecord) =>
      networks.size
        ? server.networks.some(({ name }) => networks.has(name))
        : compose !== undefined && isSameGroup({ ...server, compose }, server);
    return [...this.records.values()].filter(isNeighbor).slice(-MAX_NEIGHBORS);
  }
}
