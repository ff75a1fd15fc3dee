// Who held a lock and who waited, as far as samples show it. A span covers only the time for which it is known.
import { shown } from "../../core/bytes";
import { BoundedMap } from "../../core/collections/bounded-map";
import { toWildcard } from "../../core/names/name-patterns";
import { isUniqueToken } from "./conventions/plain-lock";
import type { HoldEvent, HoldTimeline, Span } from "./recording/snapshot";
import type { Holder, LockStatus } from "./snapshot";

/** The number of locks whose holds are kept. That is several screens of rows, while a snapshot may have 20,000. */
export const MAX_SAMPLED_LOCKS = 300;
/** The number of holds and waits that are kept of one lock. Each may need a lane. */
export const MAX_SPANS = 8;
const MAX_RENEWALS = 40;
/** How late a sample may be. After a longer pause, which would look like a free lock, the timeline starts again. */
const MAX_DELAY_MS = 60_000;

interface ClientSpan extends Span {
  /** The ID of the holder or waiter. */
  readonly id: string;
  /** The name of the span's lane. It is absent for random tokens, which share one lane. */
  readonly client?: string;
}

interface Sampled {
  readonly at: number;
  readonly spans: readonly ClientSpan[];
  readonly renewals: readonly HoldEvent[];
  readonly isPart: boolean;
}

/** The recent holds of the locks that were shown last. */
export class SampledHolds {
  private readonly locks = new BoundedMap<string, Sampled>(MAX_SAMPLED_LOCKS);

  /** Adds a sample unless it is known already. */
  add(lock: LockStatus, at: number, intervalMs: number): void {
    const known = this.locks.get(lock.id);
    if (known?.at === at) return;
    const continues = known && at > known.at && at - known.at <= intervalMs + MAX_DELAY_MS;
    this.locks.set(lock.id, addSample(continues ? known : undefined, lock, at));
  }

  /** Builds the timeline of a lock. Returns undefined while there is nothing to see but one hold that goes on. */
  timeline(id: string): HoldTimeline | undefined {
    const { at = 0, spans = [], renewals = [], isPart = false } = this.locks.get(id) ?? {};
    if (spans.length < 2 && !renewals.length && spans.every(({ until }) => until === at)) return undefined;
    const from = Math.min(at, ...spans.map((span) => span.from));
    return {
      from,
      until: at,
      lanes: [...Map.groupBy(spans, ({ client }) => client)].map(([client, own]) => ({ client, spans: own })),
      overlaps: [],
      events: renewals.filter((renewal) => renewal.at >= from),
      isPart,
    };
  }
}

function addSample(before: Sampled | undefined, lock: LockStatus, at: number): Sampled {
  const all = listPresent(lock, at, before?.at ?? 0);
  const spans = [...(before?.spans ?? [])];
  for (const span of all.slice(0, MAX_SPANS)) {
    const index = spans.findIndex(
      ({ id, state, until }) => id === span.id && state === span.state && until === before?.at,
    );
    spans[index < 0 ? spans.length : index] = { ...span, from: spans[index]?.from ?? span.from };
  }
  const dropped = spans.toSorted((one, other) => other.until - one.until).slice(MAX_SPANS);
  const last = lock.timeline.findLast(({ what }) => what === "renewed");
  const renewals = [...(before?.renewals ?? [])];
  const holder = lock.holders.length === 1 && spans.find(({ state, until }) => state === "holds" && until === at);
  if (holder && last && last.at > holder.from && last.at !== renewals.at(-1)?.at)
    renewals.push({ at: last.at, client: holder.client, what: "renewed", text: last.text });
  return {
    at,
    spans: spans.filter((span) => !dropped.includes(span)),
    renewals: renewals.slice(-MAX_RENEWALS),
    isPart: before?.isPart === true || dropped.length > 0 || all.length > MAX_SPANS,
  };
}

/** Whether a holder is no more than a random token, which names nobody. */
const isAnonymous = ({ id, decoded = id, client, parts }: Holder): boolean =>
  !client?.name &&
  !parts.some(({ part }) => part === "thread" || part === "session") &&
  isUniqueToken(decoded) &&
  toWildcard(decoded) === "*";

/**
 * Lists the holders and waiters of one sample.
 * @param after The time of the previous sample, which a new span cannot precede.
 */
function listPresent({ holders, heldSince, waiters }: LockStatus, at: number, after: number): readonly ClientSpan[] {
  const clampStart = (since = at): number => Math.min(at, Math.max(after, since));
  // Of several holders, it is not known which one the start belongs to.
  const from = holders.length === 1 ? clampStart(heldSince) : at;
  const queue = (waiters !== "unknown" && waiters.order) || [];
  return [
    ...holders.map(
      (holder): ClientSpan => ({
        id: holder.id,
        client:
          holders.length === 1 && isAnonymous(holder)
            ? undefined
            : shown(holder.client?.name || (holder.decoded ?? holder.id)),
        state: "holds",
        from,
        until: at,
      }),
    ),
    ...queue.map(
      ({ id, since }): ClientSpan => ({ id, client: shown(id), state: "waits", from: clampStart(since), until: at }),
    ),
  ];
}
