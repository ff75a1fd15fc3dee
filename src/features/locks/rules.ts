import { duration, type Text, text } from "../../core/text";
import type { LockHistory } from "./lock-history";
import { LOCK_STATES, type LockState, type Quorum } from "./snapshot";

export interface Limits {
  /** milliseconds that a hold may be renewed before it counts as stuck */
  readonly stuckAfter: number;
}

export const LIMITS: Limits = { stuckAfter: 600_000 };

/** A state, and the rule that gave it as one sentence that includes the rule's inputs. */
export interface StateWithRule {
  readonly state: LockState;
  readonly rule: Text;
}

export interface HeldFacts {
  readonly at: number;
  /** milliseconds; null: never expires */
  readonly ttl: number | null;
  /** the library sets no time to live, and cleans up by itself */
  readonly endless: boolean;
  /** it ends with the session of its holder */
  readonly endsWithSession: boolean;
  /** when the holder began, as its value says, by its own clock */
  readonly since?: number;
  readonly history: LockHistory;
}

export function ruleHeld(facts: HeldFacts, { stuckAfter }: Limits): StateWithRule {
  const { at, ttl, endless, endsWithSession, since, history } = facts;
  const { hold } = history;
  if (ttl === null && !endless && !endsWithSession) {
    return {
      state: "leaked",
      rule: text("It is held and has no time to live: if its holder is gone, nothing will free it."),
    };
  }
  const held = at - Math.min(since ?? at, hold?.since ?? at);
  if (hold?.renewals && held >= stuckAfter) {
    return {
      state: "stuck",
      rule: text(
        "Its holder has kept renewing it for {0}, longer than {1}: it may have forgotten to release it.",
        duration(held),
        duration(stuckAfter),
      ),
    };
  }
  if (ttl === null) {
    return {
      state: handed(history) ?? "held",
      rule: endsWithSession
        ? text("It is held until its holder releases it, or until the session of its holder ends.")
        : text("It is held until its holder releases it; this library sets no time to live."),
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
  const largest = Math.max(hold?.largestTtl ?? ttl, ttl);
  if (ttl < 1000 || ttl < largest / 5) {
    return {
      state: "expiring",
      rule: text("Only {0} of up to {1} left: it expires then unless it is renewed.", duration(ttl), duration(largest)),
    };
  }
  if (history.handedOver) {
    return {
      state: "handedOver",
      rule: text("It has changed hands since the previous sample; {0} left.", duration(ttl)),
    };
  }
  if (hold?.renewedAt !== undefined && at - hold.renewedAt <= largest) {
    return {
      state: "renewing",
      rule: text("Its holder keeps it alive: renewed {0} ago, {1} left.", duration(at - hold.renewedAt), duration(ttl)),
    };
  }
  return { state: "held", rule: text("It is held; {0} left.", duration(ttl)) };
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
