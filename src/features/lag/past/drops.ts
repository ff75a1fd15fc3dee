// Kafka does not record why a member has left. But one whose handler is too slow leaves just after its time limit, counted
// from the moment at which it got its records.
import type { HandlerLimit, PastMember } from "../../../core/contract/lag-past";
import type { Membership } from "./membership";

/** A leave is recorded after the next heartbeat and rebalance. The last automatic commit may follow the last poll. */
const MAX_LATE_MS = 10_000;
const MAX_EARLY_MS = 5_000;
/** For a short limit, these shares of it apply instead. */
const MAX_LATE_SHARE = 0.5;
const MAX_EARLY_SHARE = 0.1;
/** A session counts from the last heartbeat. Clients send one every 3 s by default, and at least three in a session. */
const HEARTBEAT_MS = 3_000;

export interface Drop {
  readonly at: number;
  readonly member: PastMember;
  readonly limit: HandlerLimit;
}

/**
 * The latest leaves of members, back to one that no limit explains; oldest first. The list starts anew when a member with
 * another limit joins.
 * @param since when work began to wait without progress
 */
export function listDrops({ changes }: Membership, since: number, until: number): readonly Drop[] {
  const joins = new Map<string, { readonly at: number; readonly member: PastMember }>();
  let drops: Drop[] = [];
  let rebalancedAt = 0;
  for (const { at, joined, added = [], removed = [] } of changes) {
    if (at > until) break;
    const hadOthers = joins.size > 1;
    for (const id of at > since ? removed : []) {
      const { at: joinedAt = 0, member } = joins.get(id) ?? {};
      const limit = member?.limit;
      // A process that has crashed also loses its session, but by then its successor is waiting.
      const mayHaveCrashed = limit?.kind !== "poll" && joined > 0;
      const starts = [joinedAt, rebalancedAt].map((start) => Math.max(start, since));
      if (member && limit && !mayHaveCrashed && starts.some((start) => isAtLimit(at - start, limit, hadOthers)))
        drops.push({ at, member, limit });
      else drops = [];
    }
    for (const id of removed) joins.delete(id);
    for (const member of added) joins.set(member.id, { at, member });
    if (added.some(({ limit }) => limit?.ms !== drops.at(-1)?.limit.ms)) drops = [];
    rebalancedAt = at;
  }
  return drops;
}

export function measureEarliestDrop({ ms, kind }: Pick<HandlerLimit, "ms"> & Partial<HandlerLimit>): number {
  const sinceHeartbeat = kind === "session" ? Math.min(HEARTBEAT_MS, ms / 3) : 0;
  return ms - Math.max(sinceHeartbeat, Math.min(MAX_EARLY_MS, ms * MAX_EARLY_SHARE));
}

/** The time after which a member has left if it does not poll. */
export const measureLatestDrop = ({ ms, graceMs = 0 }: HandlerLimit): number =>
  ms + graceMs + Math.min(MAX_LATE_MS, ms * MAX_LATE_SHARE);

/** @param hadOthers whether the record of the leave may have waited for other members, which can be just as slow */
export const isAtLimit = (elapsed: number, limit: HandlerLimit, hadOthers = false): boolean =>
  elapsed >= measureEarliestDrop(limit) && elapsed <= measureLatestDrop(limit) + (hadOthers ? limit.ms : 0);

/** The leaves that are looked at, since members that share the work are dropped in turn. */
const MAX_LATE_LEAVES = 3;

/**
 * One of the latest members that left after work had waited for its whole limit, however much later. Some clients leave
 * only when their handler returns, so nothing but an early leave rules out a slow handler.
 */
export function findLateLeave({ changes }: Membership, since: number): Drop | undefined {
  const joins = new Map<string, { readonly at: number; readonly member: PastMember }>();
  const leaves: (Drop | undefined)[] = [];
  const wasAlone = changes.every(({ count }) => (count ?? 0) <= 1);
  for (const { at, joined, added = [], removed = [] } of changes) {
    for (const id of at > since ? removed : []) {
      const { at: joinedAt = 0, member } = joins.get(id) ?? {};
      const limit = member?.limit;
      // A lone member that is slow leaves an empty group. One that has crashed is awaited by its successor.
      const hasCrashed = wasAlone && joined > 0 && limit?.kind !== "poll";
      const isLate = limit && !hasCrashed && at - Math.max(joinedAt, since) >= measureEarliestDrop(limit);
      leaves.push(isLate ? { at, member, limit } : undefined);
    }
    for (const member of added) joins.set(member.id, { at, member });
  }
  return leaves.slice(-MAX_LATE_LEAVES).findLast(Boolean);
}
