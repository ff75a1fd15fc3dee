import { duration, type Text, text } from "../../core/text";
import { WARN_AFTER } from "../features";
import { type LockHistory, oldestStart } from "./lock-history";
import { LOCK_STATES, type LockState, type Quorum } from "./snapshot";

export interface Limits {
  /** milliseconds that a hold may be renewed before it counts as stuck */
  readonly stuckAfter: number;
  /** milliseconds that a lock may be held without a renewal before it gets a warning; 0: never */
  readonly warnAfter: number;
}

export const LIMITS: Limits = { stuckAfter: 600_000, warnAfter: WARN_AFTER.fallback * 1_000 };

/** A state, and the rule that gave it as one sentence that includes the rule's inputs. */
export interface StateWithRule {
  readonly state: LockState;
  readonly rule: Text;
  /** set if the lock has been held long without a renewal */
  readonly warning?: Text;
}

export interface HeldFacts {
  readonly at: number;
  /** milliseconds; null: never expires */
  readonly ttl: number | null;
  /** the library sets no time to live, and cleans up by itself */
  readonly endless: boolean;
  /** it ends with the session of its holder */
  readonly endsWithSession: boolean;
  /** a new hold cannot be told from a renewal */
  readonly isReusable: boolean;
  /** true if it is held long by design, or may be no lock at all. Only called for a long hold. */
  mayBeHeldLong(): boolean;
  readonly history: LockHistory;
}

/** Milliseconds that the lock has at least been held. */
export function measureHold({ hold }: LockHistory, at: number): number {
  const start = hold && oldestStart(hold);
  return start ? Math.max(0, Math.round(at - start.since)) : 0;
}

/** The states that say nothing about a long hold. */
const MAY_WARN: ReadonlySet<LockState> = new Set(["held", "expiring", "handedOver", "fragile"]);

/** The warning for a lock that has been held long without a renewal, as it is after a missing release. */
export function warnOfLongHold(state: LockState, facts: HeldFacts, { warnAfter }: Limits): Text | undefined {
  const { at, ttl, history } = facts;
  const { hold } = history;
  const held = measureHold(history, at);
  if (!hold || hold.renewals > 0 || warnAfter === 0 || held < warnAfter || !MAY_WARN.has(state)) return undefined;
  // If only its value says that it is old, a short time to live suggests a renewal that has not been seen yet.
  const mayBeRenewed = ttl !== null && ttl < warnAfter && at - hold.observedSince < warnAfter;
  if (mayBeRenewed || facts.mayBeHeldLong()) return undefined;
  return ttl === null
    ? text("Held for at least {0}; its holder may have failed to release it.", duration(held))
    : text(
        "Held for at least {0} with no renewal seen; it blocks others for {1} more unless it is released.",
        duration(held),
        duration(ttl),
      );
}

export function ruleHeld(facts: HeldFacts, { stuckAfter }: Limits): StateWithRule {
  const { at, ttl, endless, endsWithSession, history } = facts;
  const { hold } = history;
  if (ttl === null && !endless && !endsWithSession) {
    return {
      state: "leaked",
      rule: text("Held with no time to live; if its holder is gone, nothing will free it."),
    };
  }
  const held = measureHold(history, at);
  if (hold?.renewals && held >= stuckAfter && !facts.mayBeHeldLong()) {
    return {
      state: "stuck",
      rule: text("Renewed for at least {0}; its holder may have failed to release it.", duration(held)),
    };
  }
  if (ttl === null) {
    return {
      state: handed(history) ?? "held",
      rule: endsWithSession
        ? text("Held until its holder releases it or loses its session.")
        : text("Held until its holder releases it; this library sets no time to live."),
    };
  }
  if (hold?.cooledAt !== undefined) {
    return {
      state: "coolingDown",
      rule: text(
        "The work is done; it is kept for another {0} so that the next run does not start early.",
        duration(ttl),
      ),
    };
  }
  const lease = Math.max(hold?.lease ?? ttl, ttl);
  if (ttl < 1000 || ttl < lease / 5) {
    return {
      state: "expiring",
      rule: text("Expires in {0} unless it is renewed.", duration(ttl)),
    };
  }
  if (history.handedOver) {
    return {
      state: "handedOver",
      rule: text("Taken over by a new holder; expires in {0}.", duration(ttl)),
    };
  }
  if (hold?.renewedAt !== undefined && at - hold.renewedAt <= lease) {
    return {
      state: "renewing",
      rule: facts.isReusable
        ? text("Renewed or acquired again; expires in {0}.", duration(ttl))
        : text("Its holder keeps renewing it; expires in {0}.", duration(ttl)),
    };
  }
  return { state: "held", rule: text("Held; expires in {0}.", duration(ttl)) };
}

const handed = (history: LockHistory): LockState | undefined => (history.handedOver ? "handedOver" : undefined);

/** The state of a lock by its quorum alone. Undefined if the quorum is whole: then the holder's own state applies. */
export function ruleQuorum({ state, have, need, of, unreachable }: Quorum, values: number): StateWithRule | undefined {
  switch (state) {
    case "whole":
      return undefined;
    case "fragile":
      return {
        state: "fragile",
        rule: text(
          "Its holder has {0} of {1} masters; the quorum is {2}, so it can lose {3} more.",
          have,
          of,
          need,
          have - need,
        ),
      };
    case "split":
      return {
        state: "split",
        rule: text(
          "{0} holders have it on different masters, none with the quorum of {1} of {2}: nobody holds it, and nobody can acquire it until one releases it.",
          values,
          need,
          of,
        ),
      };
    case "residue":
      return {
        state: "residue",
        rule: text("It remains on {0} of {1} masters, fewer than the quorum of {2}: nobody holds it.", have, of, need),
      };
    case "unknown":
      return {
        state: "unknown",
        rule: text(
          "Of {1} masters, {0} cannot be read and could change the result: {2} are known to agree, the quorum is {3}.",
          unreachable,
          of,
          have,
          need,
        ),
      };
    case "free":
      return { state: "free", rule: text("It is free on all reachable masters ({0}).", of - unreachable) };
  }
}

export const worse = (one: StateWithRule, other: StateWithRule | undefined): StateWithRule =>
  other && LOCK_STATES.indexOf(other.state) < LOCK_STATES.indexOf(one.state) ? other : one;

/** One master's vote in the count of a quorum. */
export type Vote =
  | { readonly is: "unreachable" }
  /** nothing is there, or something that is no lock: it does not vote */
  | { readonly is: "none" }
  /** `ttl`: milliseconds, null: never expires */
  | { readonly is: "held"; readonly token: string; readonly ttl: number | null };

export interface Count extends Quorum {
  /** the token that the most masters have; absent if there is none */
  readonly token?: string;
}

/**
 * Counts the masters of a Redlock. `votes` has one for each master that the profile names, so that N never depends on who
 * answers. A holder with a quorum of the masters that do answer is sure; anything else is only said where the masters that
 * do not answer could not change it.
 *
 * @param largestTtl milliseconds that the lock was acquired or renewed with, for the drift that the algorithm allows for
 */
export function countVotes(votes: readonly Vote[], largestTtl: number): Count {
  const of = votes.length;
  const need = Math.floor(of / 2) + 1;
  const groups = new Map<string, number>();
  for (const vote of votes) if (vote.is === "held") groups.set(vote.token, (groups.get(vote.token) ?? 0) + 1);
  const [best] = [...groups].sort(([, one], [, other]) => other - one);
  const have = best?.[1] ?? 0;
  const unreachable = votes.filter((vote) => vote.is === "unreachable").length;
  const counted = { have, need, of, unreachable, ...(best ? { token: best[0] } : {}) };
  if (have >= need) {
    const validityMs = validity(votes, best?.[0], largestTtl);
    const state = have === of ? "whole" : "fragile";
    return { ...counted, state, ...(validityMs === undefined ? {} : { validityMs }) };
  }
  // The masters that do not respond could complete a quorum, for a token that was read or for another one.
  if (have + unreachable >= need) return { ...counted, state: "unknown" };
  return { ...counted, state: groups.size > 1 ? "split" : groups.size === 1 ? "residue" : "free" };
}

/**
 * The remaining validity of a Redlock: the shortest time to live on the holder's masters, minus the allowed drift of 2
 * ms and 1 % of the full time to live.
 */
function validity(votes: readonly Vote[], token: string | undefined, largestTtl: number): number | undefined {
  const ends = votes.flatMap((vote) =>
    vote.is === "held" && vote.token === token && vote.ttl !== null ? [vote.ttl] : [],
  );
  return ends.length ? Math.max(0, Math.floor(Math.min(...ends) - (largestTtl * 0.01 + 2))) : undefined;
}
