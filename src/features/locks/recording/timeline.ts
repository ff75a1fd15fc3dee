import { count, type Text, text } from "../../../core/text";
import { describeLength } from "../labels";
import { HoldFigures } from "./hold-figures";
import { type Hold, labelClient, labelWorker } from "./holds/hold";
import { joinParts } from "./holds/quorum-holds";
import type { RecordedLock } from "./recorded-lock";
import type { HoldEvent, HoldTimeline, Span } from "./snapshot";

const MAX_LANES = 12;

type ClientSpan = Span & { readonly client: string | undefined };

/** Undefined if the lock has had no hold. */
export function buildTimeline(lock: RecordedLock, now: number): HoldTimeline | undefined {
  const kept = lock.scene ?? { holds: lock.listHolds(), waits: lock.waits };
  const holds = [...joinParts(kept.holds, lock.quorum)].sort((one, other) => one.from - other.from);
  if (!holds.length) return undefined;
  const held = holds.flatMap((hold) => listSpans(hold, now));
  const from = Math.min(...held.map((span) => span.from));
  const until = Math.max(...held.map((span) => span.until));
  const waiting = [...new Set([...kept.waits, ...lock.waits])].flatMap((wait): ClientSpan[] => {
    const end = Math.min(until, Math.max(wait.until, wait.blockedUntil));
    if (!wait.last || wait.last.wait.hasWon || wait.from > until || end < from) return [];
    return [{ client: labelWorker(wait.last), state: "waits", from: Math.max(from, wait.from), until: end }];
  });
  const lost = held.filter(({ state }) => state === "lost");
  const rivals = held.filter((span) => span.state === "holds" && lost.some((other) => intersect(span, other).length));
  const shown = new Set(
    [...new Set([...lost, ...rivals, ...held, ...waiting].map(({ client }) => client))].slice(0, MAX_LANES),
  );
  const lanes = [...Map.groupBy([...held, ...waiting], ({ client }) => client)];
  return {
    from,
    until,
    lanes: lanes
      .filter(([client]) => shown.has(client))
      .map(([client, spans]) => ({ ...(client === undefined ? {} : { client }), spans: joinWaits(spans) })),
    overlaps: lost.flatMap((span) => rivals.flatMap((other) => intersect(span, other))),
    events: holds.flatMap(listEvents).sort((one, other) => one.at - other.at),
    isPart: lanes.length > MAX_LANES || lock.addFiguresTo(new HoldFigures()).summarize().holds > holds.length,
  };
}

function intersect(one: Span, other: Span): HoldTimeline["overlaps"] {
  const [from, until] = [Math.max(one.from, other.from), Math.min(one.until, other.until)];
  return from < until ? [{ from, until }] : [];
}

/** Sorts the spans of a lane, and joins the waits that overlap, such as those on the masters of a RedLock. */
function joinWaits(spans: readonly Span[]): readonly Span[] {
  const joined: Span[] = [];
  for (const { state, from, until } of [...spans].sort((one, other) => one.from - other.from)) {
    const last = joined.at(-1);
    if (state === "waits" && last?.state === state && from <= last.until)
      joined[joined.length - 1] = { ...last, until: Math.max(until, last.until) };
    else joined.push({ state, from, until });
  }
  return joined;
}

function listSpans(hold: Hold, now: number): readonly ClientSpan[] {
  const { from, until = now, owner, late } = hold;
  const client = labelWorker(hold);
  const spans: ClientSpan[] = [{ client, state: "holds", from, until }];
  if (owner && owner.wait.from < from) spans.push({ client, state: "waits", from: owner.wait.from, until: from });
  if (late) spans.push({ client, state: "lost", from: until, until: late.at });
  return spans;
}

function listEvents(hold: Hold): readonly HoldEvent[] {
  const { from, until = from, end, renewal, late } = hold;
  const holder = labelWorker(hold);
  const events: HoldEvent[] = [];
  const add = (at: number, what: HoldEvent["what"], sentence: Text, client?: string) =>
    events.push({ at, what, text: sentence, ...(client === undefined ? {} : { client }) });
  if (hold.hasStart) add(from, "acquired", describeAcquisition(hold), holder);
  else add(from, "found", text("Already held"), holder);
  if (renewal) add(renewal.at, "renewed", text("Last renewed"), holder);
  if (end === "released") add(until, end, text("Released"), holder);
  if (end === "expired") add(until, end, text("Expired"));
  if (end === "deleted") add(until, end, text("Deleted"), labelClient((hold.deletion ?? hold.removal?.act)?.client));
  if (late?.intent === "release") add(late.at, "lateRelease", text("Tried to release"), holder);
  if (late?.intent === "renewal") add(late.at, "lateRenewal", text("Tried to renew"), holder);
  return events;
}

function describeAcquisition({ owner }: Hold): Text {
  if (!owner) return text("Acquired by an unknown client");
  if (owner.wait.attempts > 1) return text("Acquired, after {0} attempts", count(owner.wait.attempts));
  return owner.ttl === Infinity
    ? text("Acquired, with no time to live")
    : text("Acquired, for {0}", describeLength(owner.ttl));
}
