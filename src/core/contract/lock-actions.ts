import type { Text } from "../text";

/**
 * The changes to a lock, which only a connection with `access: "edit"` offers. Each compares and changes in one atomic
 * step on the server, so nothing changes unless the lock is exactly the one that was shown.
 */
export interface LockActions {
  /** Releases the lock on all masters of the plan at once. Returns one result for each, in the plan's order. */
  release(plan: ReleasePlan, signal: AbortSignal): Promise<readonly ActionResult[]>;
  /** Extends the lock on all masters. Leaves a lock unchanged that has more time left ("shorter") or no expiry ("noTtl"). */
  extend(plan: ExtendPlan, signal: AbortSignal): Promise<readonly ActionResult[]>;
}

/**
 * What the lock must still hold, compared as a whole: a value that was read only in part can be neither released nor
 * extended.
 */
export type Guard =
  | { readonly as: "string"; readonly key: Uint8Array; readonly value: Uint8Array }
  /** exactly these fields with these values, no more and no fewer */
  | {
      readonly as: "hash";
      readonly key: Uint8Array;
      readonly fields: readonly (readonly [field: Uint8Array, value: Uint8Array])[];
    };

interface Plan {
  readonly name: Uint8Array;
  /** absent: the source's own database */
  readonly database?: string;
  /** the masters to change, each with the value that was read there, since the values of a split lock differ */
  readonly at: readonly { readonly master: string; readonly guard: Guard }[];
}

export interface ReleasePlan extends Plan {
  /** side keys that the lock library deletes with the lock; they are deleted only if the guard matches */
  readonly remove: readonly Uint8Array[];
  /** what the library sends to wake the waiters; sent after the delete, in this order */
  readonly wake: readonly WakeSignal[];
}

export type WakeSignal =
  | { readonly how: "publish"; readonly channel: Uint8Array; readonly message: Uint8Array }
  /** the list is emptied, gets this one item and expires after `ttl` milliseconds */
  | { readonly how: "push"; readonly key: Uint8Array; readonly item: Uint8Array; readonly ttl: number };

export interface ExtendPlan extends Plan {
  /** side keys that expire with the lock; they get the same time to live if theirs is shorter */
  readonly also: readonly Uint8Array[];
  /** the new time to live in milliseconds */
  readonly ttl: number;
}

export interface ActionResult {
  readonly master: string;
  /**
   * done · changed: the lock is no longer the one shown, nothing was done · gone: it is not there any more ·
   * shorter: it has more time left already · noTtl: it never expires · failed: refused or not sent, see `why` ·
   * unconfirmed: the change may have been sent, and no response arrived
   */
  readonly result: "done" | "changed" | "gone" | "shorter" | "noTtl" | "failed" | "unconfirmed";
  readonly why?: Text;
}
