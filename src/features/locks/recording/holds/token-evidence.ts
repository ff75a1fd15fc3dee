// Finds the lost hold that a refused call belongs to, by its token.
import { includesToken, isSameToken, type Token } from "../shadow/token";
import type { GuardedStep } from "../steps/step";
import { type Act, type Attempt, type Hold, hasNestedSuccessor } from "./hold";
import { type LossContext, type LostHolds, nameWinner } from "./lost-holds";

const MAX_REMOVED = 4;

export class TokenEvidence {
  /** The latest holds with a `removal`. Most were released through a pool, so only a token shows that one was lost. */
  private removed: readonly Hold[] = [];

  constructor(
    private readonly lock: LossContext,
    private readonly lost: LostHolds,
  ) {}

  noteAttempt({ token }: Attempt): void {
    if (this.removed.length) this.removed = this.removed.filter((hold) => !isSameToken(hold.token, token));
  }

  noteSuccessor(next: Hold): void {
    for (const hold of this.removed) hold.successor ??= next;
  }

  noteRemoval(hold: Hold, removal: NonNullable<Hold["removal"]>): void {
    if (!hold.token || hold.isDisputed || !(hold.token.isUnique || this.lock.isLock)) return;
    hold.removal = removal;
    this.removed = [hold, ...this.removed.slice(0, MAX_REMOVED - 1)];
    if (removal.cause === "vanished" && hold.check) this.lock.notify({ kind: "usedRemoved", hold });
  }

  /** A call has not found its token. Returns whether that belongs to a lost hold. */
  noteRefusal(step: GuardedStep, act: Act): boolean {
    if (this.confirmLoss(step, act)) return true;
    const hold = this.removed.find(({ token }) => includesToken(step.tokens, token));
    if (!hold || hold.late) return hold !== undefined;
    hold.client ??= act.client;
    hold.check = { ...act, intent: step.intent };
    this.lock.notify({ kind: "usedRemoved", hold });
    return true;
  }

  /** A thread asks whether it has the lock. Without a rival, that may be a test of the expiry. */
  noteQuestion(token: Token, act: Act): void {
    const entry = this.lost.entries.find(({ hold }) => isSameToken(hold.token, token));
    if (entry?.hold.successor && !entry.hasTokenRetried) this.lost.confirm(entry.hold, act, "release", "read");
  }

  private confirmLoss({ tokens, intent }: GuardedStep, act: Act): boolean {
    for (const { hold, hasTokenRetried, hasClientMovedOn } of this.lost.entries) {
      nameWinner(
        hold,
        hold.race?.attempts.find(({ token }) => includesToken(tokens, token)),
      );
      const { token } = hold;
      if (!token || !includesToken(tokens, token) || hold.isDisputed) continue;
      const hasMovedOn = hasTokenRetried && (token.isUnique || hasClientMovedOn || hold.client !== act.client);
      if (hasMovedOn && !hasNestedSuccessor(hold, act)) continue;
      // A one-time code is compared too, and a script that reads a cache entry may have its value as an argument by chance.
      if (!token.isUnique && !this.lock.isLock && (token.isCode || tokens.length > 1)) continue;
      hold.client ??= act.client;
      this.lost.confirm(hold, act, intent, hold.deletion || hasTokenRetried ? "connection" : "token");
      return true;
    }
    return false;
  }
}
