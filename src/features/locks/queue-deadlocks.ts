// Finds deadlocks among ZooKeeper's locks, whose queues show who holds and who waits.
// 1. A wait counts once it has stood behind the same holder for 5 seconds. 2. The waits of sessions that already held
// another lock are searched for cycles. 3. The locks of each cycle are read again, since a sample is not atomic.
import { joinSentences, text } from "../../core/text";
import { shownToken } from "./convention";
import { type Contender, listContenders } from "./conventions/node-queues";
import { DEADLOCK_MS, findCycles } from "./cycles";
import type { LockFinding } from "./recording/snapshot";
import type { SampledLock } from "./sampled-lock";
import type { LockStatus } from "./snapshot";
import type { Tracked } from "./tracker";

/** A session that waits for more locks has a thread for each, as a standby does. The limit also bounds the search. */
const MAX_WAITS_OF_SESSION = 20;
/** Max sessions that the sentence of a finding names. */
const MAX_NAMED = 10;

/** A lock that ends with its holder's session. */
export interface JudgedQueue {
  readonly sampled: SampledLock;
  readonly status: LockStatus;
}

interface Hold extends Contender {
  readonly lock: Tracked;
}

interface WaitTimes {
  /** When the wait began, as far as the server's clock can be trusted. */
  readonly since: number;
  readonly firstSeenAt: number;
}

interface Wait extends Hold, WaitTimes {
  readonly behind: readonly Hold[];
}

/** One session of a cycle. */
interface Link {
  readonly hold: Hold;
  readonly wait: Wait;
}

const readQueue = ({ lock, found }: SampledLock): readonly Hold[] =>
  listContenders(lock.by, lock.name, found[0]?.entries ?? []).map((contender) => ({ ...contender, lock }));

const toPath = ({ lock, node }: Hold): string => `${lock.name}/${node}`;

export class QueueDeadlocks {
  private times: ReadonlyMap<string, WaitTimes> = new Map();
  private lastSampleAt = 0;

  async find(
    queues: readonly JudgedQueue[],
    now: number,
    readAgain: (locks: readonly Tracked[]) => Promise<readonly SampledLock[]>,
  ): Promise<readonly LockFinding[]> {
    const cycles = linkWaits(this.listWaits(queues, now).filter(({ since }) => now - since >= DEADLOCK_MS));
    if (!cycles.length) return [];
    const again = await readAgain([...new Set(cycles.flat().map(({ hold }) => hold.lock))]);
    const remaining = new Set(again.flatMap(readQueue).map(toPath));
    return cycles
      .filter((cycle) => cycle.every(({ hold, wait }) => remaining.has(toPath(hold)) && remaining.has(toPath(wait))))
      .map((cycle) => describeCycle(cycle, now));
  }

  private listWaits(queues: readonly JudgedQueue[], now: number): readonly Wait[] {
    const times = new Map<string, WaitTimes>();
    const waits: Wait[] = [];
    for (const { sampled, status } of queues) {
      // The candidates of an election wait in the background.
      if (status.waiters === "unknown" || !status.waiters.count || status.mayBeHeldLong) continue;
      const queue = readQueue(sampled);
      const behind = queue.filter(({ isHolder }) => isHolder);
      for (const waiter of queue.filter(({ isHolder }) => !isHolder)) {
        const key = `${toPath(waiter)}/${behind[0]?.node}`;
        // ZooKeeper does not tell its time. To limit the error of its clock, a new wait begins between two samples.
        const since = Math.min(now, Math.max(waiter.created.at, status.heldSince ?? now, this.lastSampleAt));
        const known = this.times.get(key) ?? { since, firstSeenAt: now };
        times.set(key, known);
        waits.push({ ...waiter, ...known, behind });
      }
    }
    [this.times, this.lastSampleAt] = [times, now];
    return waits;
  }
}

function linkWaits(waits: readonly Wait[]): readonly (readonly Link[])[] {
  const bySession = Map.groupBy(waits, ({ session }) => session);
  const listBlocking = ({ session, created }: Hold): readonly Wait[] => {
    const own = bySession.get(session) ?? [];
    // A thread that waits requests no further lock, so an earlier wait is that of another thread.
    return own.length > MAX_WAITS_OF_SESSION ? [] : own.filter((wait) => wait.created.zxid > created.zxid);
  };
  const listAwaited = (hold: Hold): readonly Hold[] =>
    listBlocking(hold).flatMap(({ lock, behind }) =>
      // A reader that also waits to write is more likely two threads than an upgrade, which no recipe allows.
      lock === hold.lock ? [] : behind.filter(({ session }) => session !== hold.session),
    );
  const holds = [...new Set(waits.map(({ behind }) => behind))].flat();
  // A cycle then begins with the same lock in each sample.
  holds.sort((one, other) => Number(one.created.zxid - other.created.zxid));
  return findCycles(new Map(holds.map((hold) => [hold, listAwaited(hold)]))).map((cycle) =>
    cycle.flatMap((hold, index) => {
      const next = cycle[(index + 1) % cycle.length];
      const wait = listBlocking(hold).find(({ lock }) => lock === next?.lock);
      return wait ? [{ hold, wait }] : [];
    }),
  );
}

const SHARED_SESSION = text("Threads can share a session, so the one that waits may not be the one that holds.");
const SERVER_CLOCK = text("The wait is shorter if the server's clock is behind.");

function describeCycle(cycle: readonly Link[], now: number): LockFinding {
  // Curator writes only its host's address, which several programs may have.
  const byOwner = Map.groupBy(cycle, ({ hold }) => hold.owner);
  const nameClient = ({ owner, session }: Hold): string =>
    owner ? (byOwner.get(owner)?.length === 1 ? owner : `${owner} (${session})`) : session;
  const steps = cycle
    .slice(0, MAX_NAMED)
    .map(({ hold, wait }) =>
      text(
        "{0} holds {1} and waits for {2}.",
        nameClient(hold),
        shownToken(hold.lock.name),
        shownToken(wait.lock.name),
      ),
    );
  const clients = [...new Set(cycle.map(({ hold }) => nameClient(hold)))];
  const isTimed = cycle.every(({ wait }) => now - wait.firstSeenAt >= DEADLOCK_MS);
  return {
    rule: "lock-deadlock",
    locks: cycle.map(({ hold: { lock } }) => ({ id: lock.id, name: lock.bytes })),
    at: Math.max(...cycle.map(({ wait }) => wait.since)),
    count: 1,
    what: steps.reduce(joinSentences, text("{0} clients are probably deadlocked.", clients.length)),
    why: text("None of them can continue until one gives up or its session ends."),
    fix: text("Restart one of them. In your code, acquire these locks in the same order everywhere."),
    doubt: isTimed ? SHARED_SESSION : joinSentences(SHARED_SESSION, SERVER_CLOCK),
    clients,
    commands: [],
  };
}
