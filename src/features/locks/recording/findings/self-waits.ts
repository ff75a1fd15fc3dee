// A worker without a thread ID waits for a lock that it holds. While that lasts, it looks just like two tasks on one
// connection. They differ in the end: a nested call ends its outer one, whether it gets the lock or gives up.
import { suggestsElection } from "../../../../core/frameworks/lock-names";
import { text } from "../../../../core/text";
import { describeLength } from "../../labels";
import { type Attempt, type Hold, hasNestedSuccessor, type Wait } from "../holds/hold";
import { MAX_MISSED_ATTEMPTS, measureInterval } from "../holds/waits";
import { identifyRow, type RecordedLock } from "../recorded-lock";
import { isSameToken } from "../shadow/token";
import { type Described, type Findings, listEvidence, MAX_FINDINGS, nameWorker } from "./findings";
import type { Losses } from "./losses";

const LIMITS = {
  /** A shorter wait may be a test of the lock's timeout. */
  waitMs: 1_500,
  /** With fewer attempts, a release is too likely to follow the last one by chance. */
  attempts: 6,
  /** How soon the release follows the last attempt, in usual intervals. Some loops sleep once more before they give up. */
  releaseIntervals: 1.5,
  /** For how long, at least, a worker must then stay away, since a busy process is late. */
  silenceMs: 750,
};

/** A hold that was released right after its own connection had last tried to get it. */
interface Suspect {
  readonly lock: RecordedLock;
  readonly hold: Hold;
  readonly attempt: Attempt;
  readonly wait: Wait;
  /** By this time, another task would have tried again. */
  readonly dueAt: number;
}

export class SelfWaits {
  private suspects: readonly Suspect[] = [];
  /** The expiries that were blamed on a nested call. Their connection may still turn out to be shared. */
  private blamed: readonly Pick<Suspect, "lock" | "hold">[] = [];

  constructor(
    private readonly findings: Findings,
    private readonly losses: Losses,
  ) {}

  /** The time by which all suspects are decided. */
  get dueAt(): number {
    return Math.max(...this.suspects.flatMap((suspect) => (hasGoneOn(suspect) ? [] : suspect.dueAt)));
  }

  /** Reports the nested call that has made a hold outlast its time to live. Returns false if there was none. */
  explainExpiry(lock: RecordedLock, hold: Hold): boolean {
    if (!hold.late || !hasNestedSuccessor(hold, hold.late)) return false;
    this.report(lock, hold, {
      why: text("The lock is not reentrant, so the inner call got it only after the outer hold had expired."),
      doubt: text("Two tasks may share the connection. Then the first one has outlasted its lock."),
      ...listEvidence([[hold, hold.owner, hold.successor?.owner, hold.late]]),
    });
    this.blamed = [...this.blamed.slice(1 - MAX_FINDINGS), { lock, hold }];
    return true;
  }

  noteRelease(lock: RecordedLock, hold: Hold): void {
    const attempt = hold.refusals?.last;
    if (!attempt || attempt.at <= hold.from || attempt.client !== hold.client || attempt.client.isShared) return;
    // That takes two tasks, unless `check` finds that the wait had ended.
    attempt.client.isShared = true;
    // Some workers have a new token for each attempt.
    const wait = attempt.wait.attempts > 1 ? attempt.wait : attempt.client.streak;
    if (wait?.last !== attempt || !lock.isLock || lock.habits.isPooled || suggestsElection(lock.name)) return;
    if (!endsWithWait(hold, attempt, wait)) return;
    const dueAt = attempt.at + Math.max(LIMITS.silenceMs, MAX_MISSED_ATTEMPTS * measureInterval(wait));
    this.suspects = [...this.suspects.slice(1 - MAX_FINDINGS), { lock, hold, attempt, wait, dueAt }];
  }

  check(now: number): void {
    const open = this.suspects.filter((suspect) => !hasGoneOn(suspect));
    this.suspects = open.filter(({ dueAt }) => dueAt > now);
    for (const { lock, hold, attempt, wait, dueAt } of open) {
      // Each master of a RedLock has a suspect, and the first stands for all.
      if (dueAt > now || hold.master !== lock.keys.keys().next().value) continue;
      attempt.client.isShared = false;
      this.report(lock, hold, {
        why: text(
          "The inner call gave up after {0}, and only then was the lock released.",
          describeLength(wait.until - wait.from),
        ),
        doubt: text("Two tasks may share the connection, or a test may check the timeout."),
        ...listEvidence([[hold, hold.owner, attempt]]),
      });
    }
    if (!this.suspects.length) this.reviewBlamed();
  }

  /** Forgets the suspects, since silence proves nothing once commands are missed. */
  clear(): void {
    this.suspects = [];
  }

  private reviewBlamed(): void {
    for (const { lock, hold } of this.blamed) {
      if (!hold.client?.isShared) continue;
      this.findings.withdraw([identifyRow(lock)], "lock-deadlock");
      this.losses.reportExpiry(lock, hold, hold.late?.link ?? "connection");
    }
    this.blamed = this.blamed.filter(({ hold }) => !hold.client?.isShared);
  }

  private report(lock: RecordedLock, hold: Hold, evidence: Omit<Described, "rule" | "at" | "what" | "fix">): void {
    const isKept = this.findings.add([identifyRow(lock)], {
      rule: "lock-deadlock",
      at: hold.until ?? hold.from,
      what: text("{0} waited for a lock that it held itself.", nameWorker(hold)),
      fix: text("Do not acquire it again in a nested call, or use a reentrant lock."),
      ...evidence,
    });
    if (isKept) lock.keepScene([hold, hold.successor]);
  }
}

function endsWithWait(hold: Hold, { at, client, token }: Attempt, wait: Wait): boolean {
  const { from, until = from, hasStart, removal, deletion } = hold;
  // A leader may keep trying with its own token until it resigns.
  if (token.thread || (token.isUnique && isSameToken(token, hold.token))) return false;
  if (removal || deletion || client.address === undefined || !wait.hasOneConnection) return false;
  if ((hasStart && wait.from < from) || at - wait.from < LIMITS.waitMs || wait.attempts < LIMITS.attempts) return false;
  return until - at <= LIMITS.releaseIntervals * measureInterval(wait);
}

/** Without a token of its own, the waiter may be any client that has taken the lock since. */
function hasGoneOn({ lock, hold, attempt, wait }: Suspect): boolean {
  if (wait === attempt.wait && attempt.token.isUnique) return wait.last !== attempt;
  return lock.keys.get(hold.master)?.shadow.changedAt !== hold.until;
}
