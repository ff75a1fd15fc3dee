import type { Missing } from "../../../core/contract/lag";
import type { Entry, LockRequest, MasterSample } from "../../../core/contract/locks";
import { Failure, hasCode, orFailure } from "../../../core/failure";
import { getOrCreate } from "../../../core/group-by";
import { text } from "../../../core/text";
import { SharedTask } from "../../kit/recent-cache";
import type { Opened } from "../client/connect";
import { type Role, readRole } from "../client/identity";
import { Permissions } from "../client/refusals";
import type { Scanned, ScanRefusals } from "./candidates";
import { toProblem } from "./entry-questions";
import { EntryReader, type WantedEntry } from "./entry-reader";
import { countClients, type OpenServers, readServerStates } from "./server-state";

/** After a timeout, a master is not asked for this many times as long as the timeout, … */
const REST_TIMES = 4;
/** … but at most for this many milliseconds. */
const MAX_REST_MS = 30_000;

/** A connected master, with what is remembered about it. */
interface Open extends OpenServers {
  /** by database */
  readonly readers: Map<number, EntryReader>;
  readonly role: Role;
  /** by node: what was refused during a scan */
  readonly denied: Map<string, ScanRefusals>;
}

/** The result of one master, and what is missing. */
export interface MasterResponse {
  readonly sample: MasterSample;
  readonly missing: readonly Missing[];
  readonly failure?: Failure;
}

/**
 * One of the places that store locks: a server, or a whole cluster. It has its own connections, so that its problems
 * do not affect the others.
 */
export class LockMaster {
  private open: Open | undefined;
  private readonly opening = new SharedTask<Open>();
  private resting: { readonly until: number; readonly failure: Failure } | undefined;
  private closed = false;

  /** @param id `host:port`, as shown to the user */
  constructor(
    readonly id: string,
    private readonly connect: (lost: () => void, signal: AbortSignal) => Promise<Opened>,
  ) {}

  /**
   * Takes one sample. If the master does not answer, the sample has a problem instead.
   * @param wants all entries of the requested locks, one lock after the other
   */
  async sample(request: LockRequest, wants: readonly WantedEntry[], signal: AbortSignal): Promise<MasterResponse> {
    const sentAt = Date.now();
    try {
      return await this.use(signal, (open) => this.read(open, request, wants, signal));
    } catch (error) {
      const failure = orFailure(signal)(error);
      const sample = { id: this.id, problem: toProblem(failure), sentAt, receivedAt: Date.now(), locks: [] };
      return { sample, missing: [], failure };
    }
  }

  /** The servers to scan for locks. Rejects with a `Failure`. */
  servers(signal: AbortSignal): Promise<readonly Scanned[]> {
    return this.use(signal, async ({ opened, denied }) =>
      (await opened.deployment.nodes(signal)).map((node) => {
        const known = getOrCreate(denied, node.hostPort, () => ({ commands: new Permissions(), keys: false }));
        return { id: `${this.id} ${node.hostPort}`, node, db: opened.home, noTouch: opened.noTouch, denied: known };
      }),
    );
  }

  /**
   * Runs a function with the connected master. Rejects with a `Failure`. After a timeout, the master is skipped for a
   * while.
   */
  private async use<T>(signal: AbortSignal, act: (open: Open) => Promise<T>): Promise<T> {
    if (this.resting && Date.now() < this.resting.until) throw this.resting.failure;
    const begin = performance.now();
    try {
      const done = await act(await this.opened(signal));
      this.resting = undefined;
      return done;
    } catch (error) {
      if (hasCode(error, "timeout") && !signal.aborted) {
        const rest = Math.min((performance.now() - begin) * REST_TIMES, MAX_REST_MS);
        this.resting = { until: Date.now() + rest, failure: orFailure(signal)(error) };
      }
      throw error;
    }
  }

  close(): void {
    this.closed = true;
    this.forget();
  }

  private async opened(signal: AbortSignal): Promise<Open> {
    return this.open ?? this.opening.run(signal, () => this.begin(signal));
  }

  private async begin(signal: AbortSignal): Promise<Open> {
    const opened = await this.connect(() => this.forget(), signal);
    try {
      const role = await readRole(opened, signal);
      if (role.replica) throw replicaFailure(this.id);
      const connected = await countClients(opened, signal);
      const permissions = new Permissions();
      const open = { opened, role, readers: new Map(), permissions, denied: new Map(), connected };
      if (this.closed) opened.deployment.close();
      else this.open = open;
      return open;
    } catch (error) {
      opened.deployment.close();
      throw error;
    }
  }

  private forget(): void {
    this.open?.opened.deployment.close();
    this.open = undefined;
  }

  private async read(
    open: Open,
    request: LockRequest,
    wants: readonly WantedEntry[],
    signal: AbortSignal,
  ): Promise<MasterResponse> {
    const channels = uniqueChannels(request);
    const sentAt = Date.now();
    const [around, entries] = await Promise.all([
      readServerStates(open, { clients: request.clients === true, channels }, signal),
      readEntries(open, wants, signal),
    ]);
    const receivedAt = Date.now();
    if (around.replica) {
      // The master has become a replica, so the Sentinels are asked again next time.
      this.forget();
      throw replicaFailure(this.id);
    }
    let end = 0;
    const locks = request.locks.map((lock) => {
      const begin = end;
      end += lock.entries.length;
      return {
        entries: entries.slice(begin, end),
        ...(lock.channels ? { subscribers: lock.channels.map((channel) => around.subscribed(channel)) } : {}),
      };
    });
    const { clock, clients } = around;
    const sample = { id: this.id, sentAt, receivedAt, locks, ...clock, ...(clients ? { clients } : {}) };
    const unsure = open.role.why ? [{ what: text("Whether {0} is a master", this.id), why: open.role.why }] : [];
    return { sample, missing: [...around.missing, ...unsure] };
  }
}

/** In the order of `wants`. */
async function readEntries(
  { opened: { deployment, home }, readers }: Open,
  wants: readonly WantedEntry[],
  signal: AbortSignal,
): Promise<readonly Entry[]> {
  const read = (db: number, some: readonly WantedEntry[]): Promise<readonly Entry[]> => {
    const reader = getOrCreate(readers, db, () => new EntryReader(deployment.mode === "cluster"));
    return reader.read(some, (commands) => deployment.batch(db, commands, signal));
  };
  const databases = [...new Set(wants.map(({ db = home }) => db))];
  if (databases.length < 2) return read(databases[0] ?? home, wants);
  const found = new Map<WantedEntry, Entry>();
  for (const db of databases) {
    const own = wants.filter((want) => (want.db ?? home) === db);
    for (const [index, entry] of (await read(db, own)).entries()) {
      const want = own[index];
      if (want) found.set(want, entry);
    }
  }
  return wants.map((want) => found.get(want) ?? { type: "none" });
}

function uniqueChannels(request: LockRequest): readonly Buffer[] {
  const channels = new Map<string, Buffer>();
  for (const { channels: wanted = [] } of request.locks) {
    for (const channel of wanted) {
      const bytes = Buffer.from(channel);
      channels.set(bytes.toString("latin1"), bytes);
    }
  }
  return [...channels.values()];
}

/** Locks are never read from a replica, which may be outdated and show a former holder. */
const replicaFailure = (hostPort: string): Failure =>
  new Failure({
    code: "unsupported",
    what: text("{0} is a replica: locks are read from masters only.", hostPort),
    fix: text("Point the profile to its master."),
  });
