import { getOrCreate } from "../../../core/collections/group-by";
import type { Missing } from "../../../core/contract/lag";
import type { Entry, EntryAge, LockRequest, MasterSample } from "../../../core/contract/locks";
import { Failure, hasCode, isFailure, isUnanswered, orFailure } from "../../../core/failure";
import { text } from "../../../core/text";
import { SharedTask } from "../../kit/recent-cache";
import { countClients } from "../client/client-list";
import type { Opened } from "../client/connect";
import type { ServerNode } from "../client/deployment";
import { evictsByUse } from "../client/eviction-policy";
import { type Role, readRole } from "../client/identity";
import { Permissions } from "../client/refusals";
import { type DatabaseFacts, parseKeyspace } from "../keys/databases";
import { KEYSPACE, type Scanned, type ScanRefusals } from "./candidates";
import { toProblem } from "./entry-questions";
import { EntryReader, type WantedEntry } from "./entry-reader";
import { type Batch, IdleTimes } from "./idle-times";
import { type OpenServers, readServerStates } from "./server-state";

/** After a timeout, a master is not asked for this many times as long as the timeout, … */
const REST_TIMES = 4;
/** … but at most for this many milliseconds. */
const MAX_REST_MS = 30_000;

/** A connected master, with what is remembered about it. */
interface Open extends OpenServers {
  /** by database */
  readonly readers: Map<number, EntryReader>;
  readonly idleTimes: Map<number, IdleTimes>;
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
  /** by database; they outlast a connection, since they cannot be read a second time */
  private readonly idleTimes = new Map<number, IdleTimes>();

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

  /**
   * The databases to scan for locks, on each of its servers: its own, and the others that have keys. Rejects with a
   * `Failure`.
   * @param homes the own databases of all masters, which are never scanned as another database
   */
  databases(homes: ReadonlySet<number>, allowsTrace: boolean, signal: AbortSignal): Promise<readonly Scanned[]> {
    return this.use(signal, async (open) => {
      const nodes = await open.opened.deployment.nodes(signal);
      const [isEvicting, ...databases] = await Promise.all([
        !allowsTrace && evictsByUse(open.opened, signal),
        ...nodes.map((node) => this.databasesOn(open, node, homes, signal)),
      ]);
      return databases.flat().map((database) => ({ ...database, sparesKeys: isEvicting }));
    });
  }

  private async databasesOn(
    open: Open,
    node: ServerNode,
    homes: ReadonlySet<number>,
    signal: AbortSignal,
  ): Promise<readonly Omit<Scanned, "sparesKeys">[]> {
    const { home, noTouch } = open.opened;
    const denied = getOrCreate(open.denied, node.hostPort, () => ({
      commands: new Permissions(),
      keys: false,
      hasSpared: false,
      acceptsTtl: false,
      databases: new Map(),
    }));
    const sizes = await readKeyspace(open.opened, node, denied.commands, signal);
    const others = [...(sizes?.keys() ?? [])].filter((db) => !homes.has(db) && !denied.databases.has(db));
    return [home, ...others].map((db) => ({
      id: `${this.id} ${node.hostPort} ${db}`,
      node,
      db,
      database: db === home ? undefined : `${db}`,
      size: sizes && (sizes.get(db)?.keys ?? 0),
      idleTimes: findIdleTimes(open, db),
      reader: findReader(open, db),
      noTouch,
      denied,
    }));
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

  /** @param opened the connection that is about to read the key, which need not be this master's own */
  keepIdleTimes(opened: Opened, db: number, keys: readonly Buffer[], signal: AbortSignal) {
    const idleTimes = findIdleTimes({ opened, idleTimes: this.idleTimes }, db);
    return idleTimes.readBeforeOpening(keys, (commands) => opened.deployment.batch(db, commands, signal));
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
      const open = {
        opened,
        role,
        readers: new Map(),
        idleTimes: this.idleTimes,
        permissions,
        denied: new Map(),
        connected,
      };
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
    const [around, { entries, ages }] = await Promise.all([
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
      const first = entries[begin];
      return {
        entries: entries.slice(begin, end),
        age: first && ages.get(first),
        ...(lock.channels ? { subscribers: lock.channels.map((channel) => around.subscribed(channel)) } : {}),
      };
    });
    const { clock, clients } = around;
    const sample = { id: this.id, sentAt, receivedAt, locks, ...clock, ...(clients ? { clients } : {}) };
    const unsure = open.role.why ? [{ what: text("Whether {0} is a master", this.id), why: open.role.why }] : [];
    return { sample, missing: [...around.missing, ...unsure] };
  }
}

/** The databases with keys on one server; undefined if that is not known. */
async function readKeyspace(
  { deployment, home }: Opened,
  node: ServerNode,
  permissions: Permissions,
  signal: AbortSignal,
): Promise<ReadonlyMap<number, DatabaseFacts> | undefined> {
  if (!permissions.may(KEYSPACE)) return undefined;
  const asking = node.batch(home, [["INFO", "keyspace"]], signal);
  if (deployment.mode !== "cluster") return permissions.learn(KEYSPACE, (await asking)[0], parseKeyspace);
  // Most clusters have only database 0, so a refusal hides nothing. The scan reports a node that does not respond.
  const outcomes = await asking.catch(orFailure(signal));
  const [info] = isFailure(outcomes) ? [] : outcomes;
  return info === undefined || isFailure(info) ? undefined : parseKeyspace(info);
}

function findIdleTimes({ opened, idleTimes }: Pick<Open, "opened" | "idleTimes">, db: number): IdleTimes {
  const found = getOrCreate(idleTimes, db, () => new IdleTimes());
  found.isReported = !opened.countsUses;
  return found;
}

const findReader = (open: Open, db: number): EntryReader =>
  getOrCreate(
    open.readers,
    db,
    () => new EntryReader(open.opened.deployment.mode === "cluster", findIdleTimes(open, db)),
  );

/** The entries in the order of `wants`, and the ages of those that were read for the first time. */
async function readEntries(
  open: Open,
  wants: readonly WantedEntry[],
  signal: AbortSignal,
): Promise<{ readonly entries: readonly Entry[]; readonly ages: ReadonlyMap<Entry, EntryAge> }> {
  const { deployment, home } = open.opened;
  const ages = new Map<Entry, EntryAge>();
  const read = async (db: number, some: readonly WantedEntry[]): Promise<readonly Entry[]> => {
    const idleTimes = findIdleTimes(open, db);
    const batch: Batch = (commands) => deployment.batch(db, commands, signal);
    const entries = await findReader(open, db).read(some, batch);
    if (idleTimes.isEmpty) return entries;
    const firsts = some.flatMap(({ key, isFirst }, index) => {
      const entry = entries[index];
      return isFirst && entry ? [{ name: key, entry }] : [];
    });
    for (const [entry, age] of await idleTimes.take(firsts, batch)) ages.set(entry, age);
    return entries;
  };
  if (wants.every(({ db = home }) => db === home)) return { entries: await read(home, wants), ages };
  const found = new Map<WantedEntry, Entry | undefined>();
  for (const [db, some] of Map.groupBy(wants, ({ db = home }) => db)) {
    const entries = await read(db, some).catch((error: unknown) => {
      const failure = orFailure(signal)(error);
      // A database that the user may not select, or that does not exist, must not hide the others.
      if (db === home || isUnanswered(failure)) throw failure;
      return some.map((): Entry => ({ type: "failed", problem: toProblem(failure) }));
    });
    for (const [index, want] of some.entries()) found.set(want, entries[index]);
  }
  return { entries: wants.map((want) => found.get(want) ?? { type: "none" }), ages };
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
