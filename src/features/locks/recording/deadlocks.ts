// Finds holders that wait for each other. Only Redisson names its workers. Elsewhere, a worker is taken to be a token, a
// connection or a client's name, and the finding is probable.
import { groupBy } from "../../../core/collections/group-by";
import { suggestsElection } from "../../../core/frameworks/lock-names";
import { duration, joinSentences, type Text, text } from "../../../core/text";
import { shownToken } from "../convention";
import { DEADLOCK_MS, findCycles } from "../cycles";
import { type Described, type Findings, listEvidence, MAX_FINDINGS, nameWorker } from "./findings";
import type { Attempt, Hold, Wait } from "./hold";
import type { LockTable } from "./lock-table";
import { findParts } from "./quorum-holds";
import { identifyRow, type RecordedLock } from "./recorded-lock";
import { MAX_PAUSE_MS } from "./waits";

/** A worker has waited for a hold from `from` to `until`. */
interface Edge {
  readonly lock: RecordedLock;
  readonly hold: Hold;
  readonly wait: Wait;
  readonly attempt: Attempt;
  /** the attempts of its connection, which go on if the worker changes its token */
  readonly streak?: Wait;
  readonly from: number;
  readonly until: number;
  /** true if it sleeps on a channel with others, so that it may have given up unseen */
  readonly mayHaveLeft: boolean;
}

/** The ways to tell that the holder of one lock is the worker that waits for another, the most reliable first. */
const IDENTITIES: readonly ((worker: Pick<Hold, "client" | "token">, wait?: Wait) => unknown)[] = [
  ({ token }) => token?.thread?.digest ?? token?.digest,
  ({ token, client }, wait) => (token?.thread || wait?.hasOneConnection === false ? undefined : client),
  ({ token, client }) => (token?.thread ? undefined : client?.name),
];

export class Deadlocks {
  /** the cycles that were reported and may still be disproved */
  private open: (readonly Edge[])[] = [];
  private readonly reported = new WeakSet<Hold>();

  constructor(
    private readonly table: LockTable,
    private readonly findings: Findings,
  ) {}

  check(waits: readonly Wait[], now: number): void {
    this.open = this.open.filter((cycle) => this.review(cycle, now)).slice(-MAX_FINDINGS);
    const edges = waits.flatMap((wait) => this.listEdges(wait, now));
    for (const identify of edges.length > 1 ? IDENTITIES : []) {
      const between = edges.filter(({ attempt, wait, hold }) => {
        const waiter = identify(attempt, wait);
        return waiter !== undefined && waiter !== identify(hold);
      });
      const byWaiter = groupBy(between, ({ attempt }) => identify(attempt));
      const waitsFor = new Map([...byWaiter].map(([worker, own]) => [worker, own.map(({ hold }) => identify(hold))]));
      for (const workers of findCycles(waitsFor)) {
        const cycle = workers.flatMap((worker, index) => {
          const next = workers[(index + 1) % workers.length];
          return byWaiter.get(worker)?.find(({ hold }) => identify(hold) === next) ?? [];
        });
        this.report(cycle);
      }
    }
  }

  /** Withdraws the cycles that had not lasted long enough when commands began to be missed. */
  withdrawAfter(at: number): void {
    const late = this.open.filter((cycle) => cycle.some(({ from }) => from + DEADLOCK_MS > at));
    for (const cycle of late) this.withdraw(cycle);
    this.open = this.open.filter((cycle) => !late.includes(cycle));
  }

  private withdraw(cycle: readonly Edge[]): void {
    this.findings.withdraw(listLocks(cycle), "lock-deadlock");
    const affected = new Set(this.findings.list().flatMap(({ locks }) => locks.map(({ id }) => id)));
    for (const { lock } of cycle) if (!affected.has(identifyRow(lock).id)) lock.scene = undefined;
  }

  private listEdges(wait: Wait, now: number): readonly Edge[] {
    const attempt = wait.last;
    const until = Math.max(wait.until, Math.min(now, wait.blockedUntil));
    if (!attempt || attempt.wait.hasWon || until - wait.from < DEADLOCK_MS || now - until > MAX_PAUSE_MS) return [];
    const lock = this.table.get(wait.lock);
    const key = [...(lock?.keys.values() ?? [])].find(({ id }) => id === wait.key);
    // Each process may lead one election and stand by for another.
    if (!lock || !key || suggestsElection(lock.name)) return [];
    // So may each have set one throttle, and run into the other.
    if (!lock.isLock && (wait !== attempt.wait || !attempt.token.isUnique)) return [];
    const streak = attempt.client.streak?.key === wait.key ? attempt.client.streak : undefined;
    return key.holds.flatMap((hold) => {
      const from = Math.max(wait.from, hold.from);
      if (until - from < DEADLOCK_MS || hold.expiresAt < until || hold.isDisputed) return [];
      if (findParts(hold, lock.holds).length < lock.quorum) return [];
      // A sleeping worker tries again whenever the lock is released.
      if (attempt.at < hold.from) return [];
      return [{ lock, hold, wait, attempt, streak, from, until, mayHaveLeft: key.subscribed.length > 1 }];
    });
  }

  private report(cycle: readonly Edge[]): void {
    const from = Math.max(...cycle.map((edge) => edge.from));
    if (cycle.some(({ until }) => until - from < DEADLOCK_MS) || cycle.every(({ hold }) => this.reported.has(hold)))
      return;
    // A worker that acquires a lock while it waits is not blocked.
    if (cycle.some(({ wait }, index) => (cycle.at(index - 1)?.hold.owner?.at ?? 0) > wait.from)) return;
    for (const { hold, lock } of cycle) for (const part of findParts(hold, lock.holds)) this.reported.add(part);
    if (!this.findings.add(listLocks(cycle), describeCycle(cycle, from + DEADLOCK_MS))) return;
    for (const { lock, hold, wait, until } of cycle) {
      lock.keepScene([hold], [wait]);
      lock.noteWait({ ...wait, until });
    }
    this.open.push(cycle);
  }

  /**
   * Withdraws a cycle if one of its workers has released its lock and kept waiting, since those were two tasks. Returns
   * whether that may still happen.
   */
  private review(cycle: readonly Edge[], now: number): boolean {
    const isDisproved = cycle.some(({ attempt, streak }, index) => {
      const { end, token, until = Infinity } = cycle.at(index - 1)?.hold ?? {};
      // With one token for both locks, a worker that starts over seems to go on waiting.
      const waits = attempt.token.digest === token?.digest ? [streak] : [streak, attempt.wait];
      return !token?.thread && end === "released" && waits.some((wait) => wait?.last && wait.last.at > until);
    });
    if (isDisproved) this.withdraw(cycle);
    return !isDisproved && cycle.some(({ hold }) => now - (hold.until ?? now) < MAX_PAUSE_MS);
  }
}

const listLocks = (cycle: readonly Edge[]) => [...new Set(cycle.map(({ lock }) => lock))].map(identifyRow);

function describeCycle(cycle: readonly Edge[], at: number): Described {
  const steps = cycle.map(
    ({ lock, hold, attempt }): Text =>
      text("{0} waits for {1}, which {2} holds.", nameWorker(attempt), shownToken(lock.name), nameWorker(hold)),
  );
  const doubt = cycle.some(({ attempt }) => !attempt.token.thread)
    ? text("Several workers may share a client, so the one that waits may not be the one that holds the other lock.")
    : cycle.some(({ mayHaveLeft }) => mayHaveLeft)
      ? text("Several threads wait on the same channel, so one of them may have given up unseen.")
      : undefined;
  return {
    rule: "lock-deadlock",
    at,
    what: text("{0} holders have waited for each other for at least {1}.", cycle.length, duration(DEADLOCK_MS)),
    why: steps.reduce(joinSentences),
    fix: text("Acquire the locks in the same order everywhere."),
    ...(doubt ? { doubt } : {}),
    ...listEvidence(
      cycle.flatMap(({ hold, attempt }) => [[attempt, attempt] as const, [hold, hold.owner ?? hold.renewal] as const]),
    ),
  };
}
