// Some deadlocks look like healthy waits for as long as they last. Without a note, the recording would seem all clear.

import { shown } from "../../../core/bytes";
import { suggestsElection } from "../../../core/frameworks/lock-names";
import { type Text, text } from "../../../core/text";
import { DEADLOCK_MS } from "../cycles";
import type { HoldTimeline, Lane, Recording, Span } from "./snapshot";

export type GetTimeline = (id: string) => HoldTimeline | undefined;

/** The maximum number of timelines that one update builds to find a wait that may be a deadlock. */
const MAX_CHECKED_WAITS = 20;

const listSpans = ({ spans }: Lane, wanted: Span["state"]) => spans.filter(({ state }) => state === wanted);

const overlapLong = (holds: readonly Span[], waits: readonly Span[]): boolean =>
  holds.some((hold) =>
    waits.some((wait) => Math.min(hold.until, wait.until) - Math.max(hold.from, wait.from) >= DEADLOCK_MS),
  );

function hasWaitBehindUnknown(lanes: readonly Lane[]): boolean {
  const waits = lanes.flatMap((lane) => listSpans(lane, "waits"));
  return lanes.some((lane) => lane.client === undefined && overlapLong(listSpans(lane, "holds"), waits));
}

function waitsForOwnHold(lane: Lane, now: number): boolean {
  const open = listSpans(lane, "holds").filter(({ until }) => until >= now);
  return overlapLong(open, listSpans(lane, "waits"));
}

export function explainOpenWait({ rows, findings, until }: Recording, getTimeline: GetTimeline): Text | undefined {
  const reported = new Set(findings.flatMap(({ locks }) => locks.map(({ id }) => id)));
  const awaited = rows
    .flatMap((row) => row.pattern?.locks ?? row)
    .filter(({ id, longestWaitMs = 0 }) => longestWaitMs >= DEADLOCK_MS && !reported.has(id));
  for (const row of awaited.slice(0, MAX_CHECKED_WAITS)) {
    const [name, lanes] = [shown(row.name), getTimeline(row.id)?.lanes ?? []];
    // A cycle needs two locks.
    if (awaited.length > 1 && hasWaitBehindUnknown(lanes))
      return text(
        "A client has waited for {0}, whose holder is unknown, so a deadlock cannot be ruled out. To check, reproduce the wait while recording.",
        name,
      );
    const client = lanes.find((lane) => waitsForOwnHold(lane, until))?.client;
    if (client !== undefined && !suggestsElection(name))
      return text(
        "{0} holds {1}, and has also waited for it. Unless two tasks share that client, it is a deadlock: look for a nested call.",
        client,
        name,
      );
  }
  return undefined;
}
