// Workers wait in a cycle, or one waits for itself. That is a deadlock once it has lasted, or if only an expiry ends it.
import { duration, joinSentences, type Text, text } from "../../../../core/text";
import { shownToken } from "../../convention";
import { DEADLOCK_MS } from "../../cycles";
import { type Hold, hasNestedSuccessor, type Wait } from "../holds/hold";
import { findParts } from "../holds/quorum-holds";
import { MAX_PAUSE_MS } from "../holds/waits";
import type { LockTable } from "../lock-table";
import { identifyRow, type RecordedLock } from "../recorded-lock";
import { type Described, type Findings, listEvidence, MAX_FINDINGS, nameWorker } from "./findings";
import { type Cycle, type Edge, findStart, listCycles } from "./wait-cycles";

/** Max waits that are searched at expiries between two checks, since a flood of throttles expires all the time. */
const MAX_SEARCHED_WAITS = 10_000;
/** A worker that pauses for this many of its usual intervals has given up. */
const MAX_MISSED_ATTEMPTS = 4;

const NOT_REENTRANT = text("Do not acquire it again in a nested call, or use a reentrant lock.");
const SHARED_CLIENT = text(
  "Several workers may share a client, so the one that waits may not be the one that holds the other lock.",
);

export class Deadlocks {
  /** The cycles that were reported, and may still be disproved. */
  private open: Cycle[] = [];
  private readonly reported = new WeakSet<Hold>();
  /** The cycles that an expiry has ended, by their holds. Leases look the same until a holder comes back. */
  private readonly expired = new WeakMap<Hold, Cycle>();
  private searchedWaits = 0;

  constructor(
    private readonly table: LockTable,
    private readonly findings: Findings,
    private readonly listWaits: () => readonly Wait[],
  ) {}

  check(now: number): void {
    this.searchedWaits = 0;
    this.open = this.open.filter((cycle) => this.review(cycle, now)).slice(-MAX_FINDINGS);
    for (const cycle of listCycles(this.table, this.listWaits(), now, DEADLOCK_MS))
      if (this.report(cycle, false)) this.open.push(cycle);
  }

  isReported(hold: Hold): boolean {
    return this.reported.has(hold);
  }

  noteExpiry(hold: Hold, at: number): void {
    if (!hold.refusals || this.expired.has(hold) || this.searchedWaits > MAX_SEARCHED_WAITS) return;
    const waits = this.listWaits();
    this.searchedWaits += waits.length + 1;
    const cycles = listCycles(
      this.table,
      waits.filter((wait) => isWaiting(wait, at)),
      at,
      0,
    );
    const cycle = cycles.find((edges) => edges.flatMap(listParts).includes(hold));
    if (cycle) for (const part of cycle.flatMap(listParts)) this.expired.set(part, cycle);
  }

  /** Reports the deadlock that has made a hold outlast its time to live. Returns false if there was none. */
  explainExpiry(lock: RecordedLock, hold: Hold): boolean {
    const cycle = this.expired.get(hold);
    if (cycle) this.report(cycle, true);
    else if (!hold.late || !hasNestedSuccessor(hold, hold.late)) return false;
    else if (this.findings.add([identifyRow(lock)], describeNested(hold))) lock.keepScene([hold, hold.successor]);
    return true;
  }

  /** Withdraws the cycles that had not lasted long enough when commands began to be missed. */
  withdrawAfter(at: number): void {
    const late = this.open.filter((cycle) => cycle.some(({ from }) => from + DEADLOCK_MS > at));
    for (const cycle of late) this.withdraw(cycle);
    this.open = this.open.filter((cycle) => !late.includes(cycle));
  }

  private withdraw(cycle: Cycle): void {
    this.findings.withdraw(listLocks(cycle), "lock-deadlock");
    for (const part of cycle.flatMap(listParts)) this.expired.delete(part);
    const affected = new Set(this.findings.list().flatMap(({ locks }) => locks.map(({ id }) => id)));
    for (const { lock } of cycle) if (!affected.has(identifyRow(lock).id)) lock.scene = undefined;
  }

  /** Returns whether the cycle is a new finding. */
  private report(cycle: Cycle, hasExpired: boolean): boolean {
    if (cycle.every(({ hold }) => this.reported.has(hold))) return false;
    for (const part of cycle.flatMap(listParts)) this.reported.add(part);
    if (!this.findings.add(listLocks(cycle), describeCycle(cycle, hasExpired))) return false;
    for (const { lock, hold, wait, until } of cycle) {
      lock.keepScene([hold], [wait]);
      lock.noteWait(wait, until);
    }
    return true;
  }

  /**
   * Withdraws a cycle if one of its workers has released its lock and kept waiting, since those were two tasks. Returns
   * whether that may still happen.
   */
  private review(cycle: Cycle, now: number): boolean {
    // A worker that sleeps sends nothing, so its wait lasts as long as the cycle.
    const endedAt = Math.min(now, ...cycle.map(({ hold }) => hold.until ?? now));
    for (const { lock, wait } of cycle) lock.noteWait(wait, Math.max(wait.until, Math.min(endedAt, wait.blockedUntil)));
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

const listLocks = (cycle: Cycle) => [...new Set(cycle.map(({ lock }) => lock))].map(identifyRow);

const listParts = ({ hold, lock }: Edge): readonly Hold[] => findParts(hold, lock.holds);

const isWaiting = ({ from, until, attempts, blockedUntil }: Wait, at: number): boolean =>
  blockedUntil >= at || (attempts > 1 && at - until <= (MAX_MISSED_ATTEMPTS * (until - from)) / (attempts - 1));

function describeCycle(cycle: Cycle, hasExpired: boolean): Described {
  const doubt = findDoubt(cycle);
  return {
    rule: "lock-deadlock",
    at: hasExpired ? Math.max(...cycle.map(({ until }) => until)) : findStart(cycle) + DEADLOCK_MS,
    ...explainCycle(cycle, hasExpired),
    ...(doubt && { doubt }),
    ...listEvidence(
      cycle.flatMap(({ hold, attempt }) => [[attempt, attempt] as const, [hold, hold.owner ?? hold.renewal] as const]),
    ),
  };
}

function explainCycle(cycle: Cycle, hasExpired: boolean): Pick<Described, "what" | "why" | "fix"> {
  const [first, second] = cycle;
  if (first && !second)
    return {
      what: text("{0} waited for a lock that it held itself.", nameWorker(first.hold)),
      why: text("A thread that has the read lock can never get the write lock."),
      fix: text("Release the read lock first, or take the write lock from the start."),
    };
  const steps = cycle.map(
    ({ lock, hold, attempt }): Text =>
      text("{0} waits for {1}, which {2} holds.", nameWorker(attempt), shownToken(lock.name), nameWorker(hold)),
  );
  return {
    what: hasExpired
      ? text("{0} holders waited for each other until a lock expired.", cycle.length)
      : text("{0} holders have waited for each other for at least {1}.", cycle.length, duration(DEADLOCK_MS)),
    why: steps.reduce(joinSentences),
    fix: text("Acquire the locks in the same order everywhere."),
  };
}

function findDoubt(cycle: Cycle): Text | undefined {
  if (cycle.some(({ mayHaveLeft }) => mayHaveLeft))
    return text("Several threads wait on the same channel, so one of them may have given up unseen.");
  return cycle.some(({ attempt }) => !attempt.token.thread) ? SHARED_CLIENT : undefined;
}

const describeNested = (hold: Hold): Described => ({
  rule: "lock-deadlock",
  at: hold.until ?? hold.from,
  what: text("{0} waited for a lock that it held itself.", nameWorker(hold)),
  why: text("The lock is not reentrant, so the inner call got it only after the outer hold had expired."),
  fix: NOT_REENTRANT,
  doubt: text("Two tasks may share the connection. Then the first one has outlasted its lock."),
  ...listEvidence([[hold, hold.owner, hold.successor?.owner, hold.late]]),
});
