import { BoundedMap } from "../../core/collections/bounded-map";
import { pause, throwIfAborted, withDeadline } from "../../core/deadline";
import { hasCode, isFailure, orNothing } from "../../core/failure";
import { text } from "../../core/text";
import { SharedTask } from "../../systems/kit/recent-cache";
import type { Environment } from "../profile";
import { hasOwnBridge } from "./bridges";
import {
  type Container,
  type ContainerDetails,
  type ContainerNetwork,
  type ContainerStatus,
  parseContainers,
  parseDetails,
  parseStatus,
} from "./container";
import { ENGINE, EngineClient, engineFailure } from "./engine-client";
import { EngineClock } from "./engine-clock";
import type { EngineMaker } from "./engine-facts";
import { listEngineAddresses, readOwnContainerIds } from "./find-engine";

export interface EngineHost {
  /** The variables that choose the engine, such as `DOCKER_HOST`. */
  readonly environment: Environment;
  /** False if the setting is off, or the workspace is not trusted. */
  isEnabled(): boolean;
  timeout(): number;
}

/** Podman's service starts with the first request, which takes about a second. */
const MAX_PING_MS = 3_000;
/** The time for which a socket that accepts but does not respond counts as no engine, so that it delays only one call. */
const SILENT_ENGINE_MS = 30_000;
/** Podman fails to list while a container is being removed. These are the pauses before further attempts. */
const LIST_PAUSES_MS = [100, 400];
const MAX_CACHED_NAMES = 1_000;

/** A list of the containers, which is undefined without an engine. The times are those of `performance.now`. */
interface Listing {
  readonly containers: readonly Container[] | undefined;
  readonly startedAt: number;
}

/**
 * The Docker or Podman of this machine. A missing engine, and one that denies access, are no failure: they have no list.
 * One that has responded and then fails is, since a connection may depend on knowing who has a port.
 */
export class ContainerEngine {
  /** How the last request for a list has ended, in the words of a problem report. */
  outcome?: string;
  private client?: EngineClient;
  private lastClock = new EngineClock();
  private listing?: Listing;
  private readonly lists = new SharedTask<Listing>();
  private readonly checks = new SharedTask<Container | undefined>();
  private readonly names = new BoundedMap<string, readonly string[]>(MAX_CACHED_NAMES);
  private silentUntil = 0;
  private ownIds?: readonly string[];

  constructor(private readonly host: EngineHost) {}

  /** The maker of the engine that gave the last list. */
  get maker(): EngineMaker {
    return this.client?.maker ?? "Docker";
  }

  /** The clock of the engine that gave the last list. It is another object once that clock has been set. */
  get clock(): EngineClock {
    return this.lastClock;
  }

  get isEnabled(): boolean {
    return this.host.isEnabled();
  }

  /**
   * Lists all containers, also stopped ones. Resolves with undefined without an engine.
   * @param since A list that was requested at this time or later is recent enough.
   */
  async list(signal: AbortSignal, since = performance.now()): Promise<readonly Container[] | undefined> {
    if (!this.isEnabled) return undefined;
    while (!this.listing || this.listing.startedAt < since)
      this.listing = await this.lists.run(signal, () => this.requestList(signal));
    return this.listing.containers;
  }

  /** Whether there is an engine. One that fails counts, since it is there. */
  isAvailable(signal: AbortSignal): Promise<boolean> {
    return this.list(signal).then(
      (containers) => containers !== undefined,
      () => true,
    );
  }

  /** Reads one container again, which is much quicker than the list. Resolves with undefined if it is gone. */
  async refresh({ id }: Container, signal: AbortSignal): Promise<Container | undefined> {
    const filters = JSON.stringify({ id: [id] });
    const read = async () => (await this.readList({ filters }, signal)).find((one) => one.id === id);
    // A request that is under way may describe the time before this call.
    await this.checks.idle(signal, id);
    return this.checks.run(signal, read, id);
  }

  /** Resolves with undefined if the container is gone. The result is not cached, since it has secrets. */
  async inspect({ id }: Container, signal: AbortSignal): Promise<ContainerDetails | undefined> {
    return this.readInspection(id, signal).then(parseDetails, orNothing);
  }

  /** Resolves with undefined if the container is gone. */
  async readStatus(id: string, signal: AbortSignal): Promise<ContainerStatus | undefined> {
    return this.readInspection(id, signal).then((raw) => parseStatus(raw, this.clock), orNothing);
  }

  /** Lists the host name and the aliases of a running container, in lower case. */
  async listFurtherNames(container: Container, signal: AbortSignal): Promise<readonly string[]> {
    const known = this.names.get(container.id);
    if (known) return known;
    const details = await this.inspect(container, signal);
    const names = details ? [details.hostname, ...details.aliases].map((name) => name.toLowerCase()) : [];
    this.names.set(container.id, names);
    return names;
  }

  /** The networks of a container on which its address provably leads to it. */
  async listBridgedNetworks({ networks }: Container): Promise<readonly ContainerNetwork[]> {
    const isRootPodman = (await this.client?.isRootPodman()) ?? false;
    return networks.filter((network) => hasOwnBridge(network, isRootPodman));
  }

  /** Runs requests, with a deadline, on the engine that gave the last list. */
  request<T>(signal: AbortSignal, call: (client: EngineClient, signal: AbortSignal) => Promise<T>): Promise<T> {
    const { client } = this;
    if (!client || !this.isEnabled) return Promise.reject(engineFailure("closed", text("It is no longer available.")));
    return withDeadline(ENGINE, this.host.timeout(), signal, (inner) => call(client, inner));
  }

  private readInspection(id: string, signal: AbortSignal): Promise<unknown> {
    return this.request(signal, (client, inner) => client.readJson({ name: "inspect", id }, inner));
  }

  private async requestList(signal: AbortSignal): Promise<Listing> {
    const startedAt = performance.now();
    let containers: readonly Container[] | undefined;
    try {
      this.client = await this.connect(signal);
      this.lastClock = this.client?.clock ?? this.lastClock;
      containers = this.client && (await this.readList({}, signal).catch(unlessDenied));
    } catch (error) {
      if (isFailure(error) && !signal.aborted) this.outcome = `failed (${error.code})`;
      throw error;
    }
    if (!containers) {
      const absence = startedAt < this.silentUntil ? "does not respond" : "not found, or no access to its socket";
      this.outcome = this.client ? "denies access" : absence;
      return { containers, startedAt };
    }
    this.ownIds ??= await readOwnContainerIds();
    const isOutside = containers.some(({ id }) => this.ownIds?.includes(id));
    this.outcome = isOutside ? "not used, since this process runs in one of its containers" : "works";
    return { containers: isOutside ? undefined : containers, startedAt };
  }

  private async readList(query: Readonly<Record<string, string>>, signal: AbortSignal): Promise<Container[]> {
    for (let attempt = 0; ; attempt++) {
      try {
        const request = { name: "list", query: { all: "1", ...query } } as const;
        const list = await this.request(signal, (client, inner) => client.readJson(request, inner));
        if (Array.isArray(list)) return parseContainers(list, this.clock);
        throw engineFailure("unavailable", text("Its response is not a list of containers."), this.maker);
      } catch (error) {
        const ms = LIST_PAUSES_MS[attempt];
        if (ms === undefined || !hasCode(error, "unavailable")) throw error;
        await pause(ms, signal);
      }
    }
  }

  /** Looks for the engine before each list, since the user may have started it or changed the context. */
  private async connect(signal: AbortSignal): Promise<EngineClient | undefined> {
    if (performance.now() < this.silentUntil) return undefined;
    const ms = this.client ? this.host.timeout() : Math.min(MAX_PING_MS, this.host.timeout() / 2);
    for (const address of await listEngineAddresses(this.host.environment)) {
      try {
        return await withDeadline(ENGINE, ms, signal, (inner) => EngineClient.connect(address, inner, this.clock));
      } catch (error) {
        throwIfAborted(signal);
        if (!isFailure(error) || (error.code === "timeout" && this.client)) throw error;
        if (error.code !== "timeout") continue;
        this.silentUntil = performance.now() + SILENT_ENGINE_MS;
        break;
      }
    }
    return undefined;
  }
}

function unlessDenied(error: unknown): undefined {
  if (!hasCode(error, "denied")) throw error;
}
