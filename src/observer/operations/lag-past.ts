// What the option `since` adds to the result of `lag`.
import type { ApiGroupLag, ApiLagEvent, ApiLagHistory, ApiLagPoint } from "../../api";
import { type RenderText, type Text, text } from "../../core/text";
import { nameOption } from "../../core/wording/advice";
import { type LagEvent, MAX_PAST_MS } from "../../features/lag/past/story";
import { type GroupLag, isMeasuring, type LagSnapshot } from "../../features/lag/snapshot";

/** Points are a step apart, so the first one may miss the start by this share of the period although all is known. */
const MAX_START_SHARE = 1 / 50;
/** A day that the caller has computed is somewhat longer by the time of the call. */
const MAX_CALL_DELAY_MS = 60_000;

export function apiStory(
  group: GroupLag,
  since: number,
  takenAt: number,
  render: RenderText,
): Pick<ApiGroupLag, "past" | "pastCaveat" | "events"> {
  const start = Math.max(since, takenAt - MAX_PAST_MS);
  const { points = group.trend, events = [], caveat } = group.story?.(start) ?? {};
  const past = points
    .filter(({ at }) => at >= start)
    .filter(({ lag }, index, all) => lag !== null || all[index - 1]?.lag !== null)
    .map(({ at, lag }): ApiLagPoint => {
      // Points are doubles, while the present lag is known with all of its digits.
      const digits = lag === null ? null : `${(at === takenAt && group.lag.total) || BigInt(Math.round(lag))}`;
      return { at: Math.round(at), lag: digits };
    });
  const [first] = past;
  const isKnownBefore = () =>
    typeof group.story?.(takenAt - MAX_PAST_MS).points.findLast(({ at }) => at < since)?.lag === "number";
  const isCovered = first?.lag && (first.at - since <= (takenAt - since) * MAX_START_SHARE || isKnownBefore());
  return {
    past: isCovered ? past : [{ at: since, lag: null }, ...past.slice(first?.lag === null ? 1 : 0)],
    ...(caveat && { pastCaveat: render(caveat) }),
    events: events.map((event) => apiEvent(event, render)),
  };
}

const apiEvent = ({ kind, from, to, text, isTrouble, position }: LagEvent, render: RenderText): ApiLagEvent => ({
  kind,
  from: Math.round(from),
  to: to === undefined ? null : Math.round(to),
  text: render(text),
  trouble: isTrouble,
  ...(position && { topic: position.topic, partition: position.partition, offset: `${position.offset}` }),
});

export function apiHistory(
  { past, takenAt }: LagSnapshot,
  rows: readonly Pick<ApiGroupLag, "past">[],
  since: number,
  render: RenderText,
): ApiLagHistory {
  const knownSince = Math.round(Math.max(since, takenAt - MAX_PAST_MS, past?.since ?? takenAt));
  // The monitor's reason may concern an earlier time, or other groups.
  if (rows.every((row) => row.past?.every(({ lag }) => lag !== null))) return { since, knownSince };
  return { since, knownSince, why: render(past?.why ?? text("The server has no record of the rest.")) };
}

/** @param spanMs the period that was asked for */
export function findPastHint(snapshot: LagSnapshot, spanMs: number | undefined): Text | false {
  const { past, groups } = snapshot;
  const warn = (why: Text) => text("A stall or a cause may be missing, since the past is not fully known. {0}", why);
  // A crash loop between two starts, for example, looks stopped without its past.
  const isCutShort = ({ sample, lag, verdict }: GroupLag) =>
    lag.total && verdict.state !== "STALLED" && past?.unfinished?.has(sample.id);
  if (past?.why && groups.some(isCutShort)) return warn(past.why);
  if (spanMs !== undefined)
    return spanMs > MAX_PAST_MS + MAX_CALL_DELAY_MS && text("At most the last 24 hours are kept.");
  if (past?.state === "settled" && past.why && groups.some((group) => group.checked || isMeasuring(group.verdict)))
    return warn(past.why);
  return (
    past?.state === "onRequest" &&
    groups.length > 0 &&
    text(
      "In production, the past is read only on request. To see stalls that began earlier, add {0} with a duration such as 1h.",
      nameOption("since"),
    )
  );
}
