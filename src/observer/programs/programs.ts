import { connectionKey } from "../../connections/session-pool";
import type { Address } from "../../core/address";
import { getOrCreate } from "../../core/collections/group-by";
import type { ListStore } from "../../core/collections/list-store";
import { Listeners } from "../../core/collections/listeners";
import {
  type Endpoint,
  type LocalProcess,
  listNeighbors,
  type Program,
  type ProgramFacts,
  type ProgramRun,
} from "../../core/contract/programs";
import { type Clock, systemClock } from "../../core/deadline";
import { ContainerSource, type EngineAccess } from "./container-source";
import { findPortProcess, joinSources } from "./join-sources";
import type { ProcessList } from "./process-list";
import { isSameProcess, RunLog } from "./run-log";

type Terminal = NonNullable<LocalProcess["terminal"]>;

export interface ProgramsParts {
  readonly clock?: Clock;
  readonly store?: ListStore<unknown>;
  /** False if the user has turned off the list of processes. */
  mayList(): boolean;
  /** The addresses that a connection has reached without SSH or a proxy. It connects to nothing. */
  listServers(connection: Address): Promise<readonly Endpoint[]>;
  listTerminals?(): Promise<readonly Terminal[]>;
  /** Without it, no program is a container. */
  readonly engine?: EngineAccess;
  log(line: string): void;
}

/** The looks at the clients of one connection. */
interface Looks {
  list?: ProcessList;
  /** The addresses of its last look. Other servers have other clients. */
  servers: readonly Endpoint[];
  terminals: readonly Terminal[];
  running?: Promise<void>;
  /** The earliest time of the next look. */
  nextAt: number;
}

const LOOK_TIMEOUT_MS = 10_000;
/** The least time between two looks. A slow look waits longer, so that looking never takes more than a tenth of the time. */
const MIN_REST_MS = 200;
const REST_FACTOR = 10;
/** For how long a reader that has failed is left alone. */
const FAILURE_REST_MS = 300_000;

/** What the debugger, the operating system and the container engine know of the user's programs. It contacts no server. */
export class Programs {
  readonly runs: RunLog;
  readonly containers?: ContainerSource;
  private readonly listeners = new Listeners();
  /** Adds a listener for changes of the facts, and returns a function that removes it. */
  readonly onDidChange = this.listeners.add;
  private readonly looks = new Map<string, Looks>();
  private readonly clock: Clock;
  private readonly lifetime = new AbortController();
  private readerOutcome?: string;

  constructor(private readonly parts: ProgramsParts) {
    this.clock = parts.clock ?? systemClock;
    const changed = () => this.listeners.fire();
    this.runs = new RunLog({ clock: this.clock, store: parts.store, changed });
    this.containers = parts.engine && new ContainerSource(parts.engine, this.clock, this.lifetime.signal, changed);
  }

  /** How the last look at the processes has ended, in the words of a problem report. */
  describeReader(): string {
    return this.parts.mayList() ? (this.readerOutcome ?? "not used yet") : "turned off";
  }

  /** What is known now. The processes are those of the last look. */
  getFacts(connection: Address): ProgramFacts {
    const key = connectionKey(connection);
    const runs = this.runs.list();
    const processes = [...this.listProcesses(key)];
    // After a reload, these are all that is known of a run's neighbors.
    for (const run of runs.toReversed())
      for (const client of this.runs.getClients(run, key) ?? [])
        if (!processes.some((known) => isSameProcess(known, client)))
          processes.push({ ...client, goneAt: run.to, ancestors: [], sockets: [] });
    return {
      programs: [
        ...joinSources(runs, processes, (run) => this.runs.getClients(run, key) !== undefined),
        ...(this.containers?.list(connection) ?? []),
      ],
      stoppedRuns: this.runs.listStopped(),
      ownSockets: this.looks.get(key)?.list?.ownSockets,
    };
  }

  /** The debugged runs, and those of the containers beside a connection's server. */
  listRuns(connection: Address): readonly ProgramRun[] {
    return [...this.runs.list(), ...listNeighbors(this.containers?.list(connection) ?? [])];
  }

  /** Returns the programs for a page, and looks again. The listeners are called if that finds a change. */
  show(connection: Address): readonly Program[] {
    void this.look(connection);
    return this.getFacts(connection).programs;
  }

  /** Lists the processes again, and keeps following the containers. It never rejects. */
  async look(connection: Address): Promise<void> {
    await Promise.all([this.lookAtProcesses(connection), this.containers?.look(connection)]);
  }

  /** Does nothing if the processes have just been listed. */
  private async lookAtProcesses(connection: Address): Promise<void> {
    if (!this.parts.mayList() || this.lifetime.signal.aborted) return;
    const looks = getOrCreate(
      this.looks,
      connectionKey(connection),
      (): Looks => ({ servers: [], terminals: [], nextAt: 0 }),
    );
    if (!looks.running && this.clock.now() >= looks.nextAt)
      looks.running = this.update(connection, looks).finally(() => {
        looks.running = undefined;
      });
    await looks.running;
  }

  /** Looks without a rest, after the running look, because a new client may be about to end. */
  async lookAtOnce(connection: Address): Promise<void> {
    const looks = this.looks.get(connectionKey(connection));
    await looks?.running;
    if (looks?.list) looks.nextAt = 0;
    await this.look(connection);
  }

  /** Looks once for each paused program, since only the processes show whose member or lock may be its own. */
  lookAtPauses(connection: Address): void {
    const key = connectionKey(connection);
    if (this.runs.listPaused().some((run) => !this.runs.getClients(run, key))) void this.look(connection);
  }

  dispose(): void {
    this.lifetime.abort();
    this.runs.dispose();
    this.listeners.clear();
  }

  private listProcesses(key: string): readonly LocalProcess[] {
    const { list, terminals = [] } = (this.parts.mayList() && this.looks.get(key)) || {};
    return (list?.processes ?? []).map((process) => ({
      ...process,
      terminal: terminals.find(({ pid }) => pid === process.pid || process.ancestors.includes(pid)),
    }));
  }

  private async update(connection: Address, looks: Looks): Promise<void> {
    const key = connectionKey(connection);
    const before = JSON.stringify(this.listProcesses(key));
    try {
      const { ProcessList } = await import("./process-list");
      const [startedAt, paused] = [this.clock.now(), this.runs.listPaused()];
      const servers = await this.parts.listServers(connection);
      if (!looks.list || !looks.servers.every((server) => servers.includes(server))) looks.list = new ProcessList();
      looks.servers = servers;
      if (!servers.length) return;
      const attached = this.runs.listUnidentified();
      const signal = AbortSignal.any([this.lifetime.signal, AbortSignal.timeout(LOOK_TIMEOUT_MS)]);
      await looks.list.update(
        servers,
        signal,
        attached.flatMap(({ debugPort }) => debugPort ?? []),
      );
      this.readerOutcome = "works";
      looks.nextAt = this.clock.now() + Math.max(MIN_REST_MS, (this.clock.now() - startedAt) * REST_FACTOR);
      const connected = looks.list.processes.filter(({ goneAt }) => goneAt === undefined);
      for (const run of paused) this.runs.addClients(run, key, connected);
      for (const run of attached) {
        const owner = looks.list.debugSockets.find(({ local }) => local.port === run.debugPort);
        const found = owner && findPortProcess(run, owner.pid, connected);
        if (found) this.runs.identify(run, found.pid);
      }
      looks.terminals = ((await this.parts.listTerminals?.()) ?? []).map(({ name, pid }) => ({ name, pid }));
    } catch (error) {
      looks.list = undefined;
      looks.nextAt = this.clock.now() + FAILURE_REST_MS;
      // The message of an error may quote a command line.
      const { code, name } = Object(error);
      this.readerOutcome = `failed (${code ?? name})`;
      if (!this.lifetime.signal.aborted)
        this.parts.log(`The processes of this machine cannot be listed (${code ?? name}).`);
    }
    if (JSON.stringify(this.listProcesses(key)) !== before) this.listeners.fire();
  }
}
