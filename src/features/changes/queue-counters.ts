// The value of a RabbitMQ queue or virtual host is its counters. These functions tell from them what a run has done.
import { utf8 } from "../../core/bytes";
import type { ItemState } from "../../core/contract/changes";
import type { Change } from "./change";

export const readCounters = (state: ItemState | undefined): Readonly<Partial<Record<string, number>>> =>
  JSON.parse((state?.value && utf8(state.value)) ?? "{}");

export function countWaiting(queue: ItemState | undefined): number {
  const { ready = 0, unacknowledged = 0 } = readCounters(queue);
  return ready + unacknowledged;
}

export const countGrowth = ({ before, after }: Pick<Change, "before" | "after">, counter: string): number =>
  Math.max(0, (readCounters(after)[counter] ?? 0) - (readCounters(before)[counter] ?? 0));

/** The new messages that a queue has or has passed on. Unlike the counter `published`, this includes dead letters. */
export const countArrivals = (change: Pick<Change, "before" | "after">): number =>
  Math.max(0, countWaiting(change.after) - countWaiting(change.before) + countGrowth(change, "acknowledged"));

/** The messages that a queue has received, or that a virtual host could not route. Undefined for any other change. */
export function countMessages({ before, after }: Change): number | undefined {
  if (after?.type !== "queue" && after?.type !== "vhost") return undefined;
  const [old, now] = [readCounters(before), readCounters(after)];
  // The counters of a queue that was deleted and declared again have started from zero.
  const isReset = ["published", "delivered", "acknowledged"].some((name) => (now[name] ?? 0) < (old[name] ?? 0));
  const sides = { before: isReset ? undefined : before, after };
  if (after.type === "vhost") return countGrowth(sides, "dropped") + countGrowth(sides, "returned");
  return Math.max(countGrowth(sides, "published"), countArrivals(sides));
}
