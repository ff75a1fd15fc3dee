// A copy of one key, computed from the commands that the server has run. It knows neither locks nor clients.
// MONITOR prints no responses and no expiries. Where that leaves an outcome open, the shadow takes the likelier one and
// has a `doubt`, until a later command or a read of the key corrects it.
import type { Condition, Operation } from "./operations";
import { isSameToken, type Token } from "./token";

/** How long after its computed time a key may expire, since the server rounds to milliseconds. */
export const ROUNDING_MS = 1;
/** How long before it, since the server stamps a command after it has run. */
export const MARGIN_MS = 3;

export interface KeyState {
  /** Absent if the value is unknown, or no string. */
  readonly value?: Token;
  /** Infinite if the key never expires, or if that is unknown. */
  readonly expiresAt: number;
  /** How much earlier the key may expire, if `expiresAt` comes from a read. */
  readonly slackMs?: number;
}

export type Change = "created" | "written" | "retimed" | "deleted" | "expired";

export class KeyShadow {
  /** Absent if the key does not exist. */
  state?: KeyState;
  /** "unseen": the key may have a value that no recorded command wrote · "timing": a write came at its expiry */
  doubt?: "unseen" | "timing" = "unseen";
  /** What last changed the key, and when. */
  change?: Change;
  changedAt = -Infinity;
  /** When a command last tried to create the key. */
  private triedAt = -Infinity;

  get expiresAt(): number {
    return this.state?.expiresAt ?? Infinity;
  }

  /** Removes the key if its time is up, and returns whether it did. */
  expire(now: number): boolean {
    if (this.expiresAt >= now) return false;
    this.write(undefined, "expired", this.expiresAt);
    return true;
  }

  /** Whether the server may have been on either side of the key's expiry at this time. */
  isAtExpiry(at: number): boolean {
    if (this.state) return at >= this.expiresAt - MARGIN_MS - (this.state.slackMs ?? 0);
    return this.change === "expired" && at <= this.changedAt + ROUNDING_MS;
  }

  /** Runs the operations of one call, during which nothing expires. Returns the first change that they made. */
  run(operations: readonly Operation[], at: number): Change | undefined {
    let first: Change | undefined;
    for (const operation of operations) {
      const change = this.execute(operation, at);
      first ??= change;
    }
    return first;
  }

  /** Takes a state that is known to be the server's. */
  correct(state: KeyState | undefined): void {
    this.state = state;
    this.doubt = undefined;
  }

  /** Whether what a read found, at some moment after `from`, is still true after the commands so far. */
  isCurrent(found: KeyState | undefined, from: number): boolean {
    if (this.changedAt >= from) return false;
    // An attempt to create the key fails for as long as that exists.
    return this.triedAt < (found ? found.expiresAt - (found.slackMs ?? 0) - MARGIN_MS : from);
  }

  private execute(operation: Operation, at: number): Change | undefined {
    if (operation.kind === "read") return undefined;
    const { state, expiresAt } = this;
    if (this.isAtExpiry(at)) this.doubt ??= "timing";
    if (operation.kind === "set" && operation.condition === "absent") this.triedAt = at;
    // A write that seems to fail may still have changed a key that is in doubt.
    else if (this.doubt) this.write(state, "written", at);
    switch (operation.kind) {
      case "set": {
        const { value, ttl, condition } = operation;
        if (!this.meets(condition)) return undefined;
        if (!condition && ttl !== undefined) this.doubt = undefined;
        return this.write(
          { value, expiresAt: ttl === undefined ? expiresAt : at + ttl },
          state ? "written" : "created",
          at,
        );
      }
      case "delete":
        if (!operation.condition) this.doubt = undefined;
        return state && this.meets(operation.condition) ? this.write(undefined, "deleted", at) : undefined;
      case "expire": {
        const next = at + operation.ttl;
        if (!state || !operation.options.every((option) => allowsExpiry(option, expiresAt, next))) return undefined;
        return this.write({ value: state.value, expiresAt: next }, "retimed", at);
      }
      case "modify":
        return this.write({ expiresAt }, state ? "written" : "created", at);
      case "unknown":
        this.doubt = "unseen";
        return this.write(state, "written", at);
    }
  }

  private meets(condition: Condition | undefined): boolean {
    const { state } = this;
    if (typeof condition !== "object") return condition !== (state ? "absent" : "present");
    if (state && !state.value) this.doubt = "unseen";
    return isSameToken(condition, state?.value);
  }

  private write(state: KeyState | undefined, change: Change, at: number): Change {
    this.state = state;
    this.change = change;
    this.changedAt = Math.max(at, this.changedAt);
    return change;
  }
}

function allowsExpiry(option: string, before: number, next: number): boolean {
  if (option === "NX") return before === Infinity;
  if (option === "XX") return before < Infinity;
  return option === "GT" ? next > before : option === "LT" && next < before;
}
