// The rules for the consumer groups of a Redis stream.
import type { Gap } from "../../../../core/contract/coverage";
import type { PendingEntry, StreamGroup, StreamProgress } from "../../../../core/contract/queue-progress";
import { placeGap } from "../../../../core/coverage";
import { generalizePart } from "../../../../core/names/name-patterns";
import { count, joinSentences, plural, type Text, text } from "../../../../core/text";
import { quantity } from "../../../../core/wording/quantity";
import type { Consumption } from "../../consumption";
import type { Finding, RuleId } from "../../finding";
import { MIN_LOOP_DELIVERIES } from "./limits";

/** The server rounds the age of a connection to seconds. */
const AGE_PRECISION = 1_000;

export interface StreamTiming {
  /** Milliseconds since the mark. */
  readonly elapsed: number;
  readonly hasEnded: boolean;
}

/** A group at the mark and now. */
export interface StreamRun {
  readonly stream: StreamProgress;
  readonly group: StreamGroup;
  readonly markedStream?: StreamProgress;
  readonly marked?: StreamGroup;
  /** The number of new entries; absent if unknown. */
  readonly added?: bigint;
  /** true: it has received entries since the mark. */
  readonly hasRead: boolean;
}

export function listStreamRuns(before: StreamProgress | undefined, stream: StreamProgress): readonly StreamRun[] {
  const markedStream = before && !isReplaced(before, stream) ? before : undefined;
  const old = new Map(markedStream?.groups.map((group) => [group.name, group]));
  const added = countAdded(markedStream, stream);
  return stream.groups.map((group) => {
    const known = old.get(group.name);
    const marked = known && known.lastDelivered <= group.lastDelivered ? known : undefined;
    const hasRead = !group.isPlaced && group.consumers > 0 && group.lastDelivered > (marked?.lastDelivered ?? 0n);
    return { stream, group, markedStream, marked, added, hasRead };
  });
}

/** Whether a stream was deleted and written again: it has never lost an entry, but lacks one from before the mark. */
const isReplaced = (before: StreamProgress, { added, length, first }: StreamProgress): boolean =>
  added !== undefined && !!before.added && (added < before.added || (added === length && first !== before.first));

function countAdded(before: StreamProgress | undefined, now: StreamProgress): bigint | undefined {
  if (now.added !== undefined) return now.added - (before?.added ?? 0n);
  return !before?.length || before.first === now.first ? now.length - (before?.length ?? 0n) : undefined;
}

/** Undefined if the group did nothing, or if its entries could not be counted. */
export function describeStreamRun(run: StreamRun): Consumption | undefined {
  const { stream, group, markedStream, marked, added, hasRead } = run;
  if (!hasRead && group.pending >= (marked?.pending ?? 0n)) return undefined;
  const waiting = marked ? marked.undelivered : (markedStream?.length ?? 0n);
  if (waiting === undefined || added === undefined || group.undelivered === undefined) return undefined;
  const available = waiting + (marked?.pending ?? 0n) + added;
  const consumed = available - group.undelivered - group.pending;
  if (consumed < 0n || !available || !group.isExact) return undefined;
  // Entries may have been removed unread, and a new group may have begun after the old ones.
  const hasAll = stream.length === (markedStream?.length ?? 0n) + added;
  const isExact = hasAll && (marked ? marked.isExact : !waiting || (!added && hasRead));
  const bound = (amount: Text) => (isExact ? amount : text("up to {0}", amount));
  const [done, all] = [bound(count(consumed)), bound(quantity(available, "entries"))];
  const sentence = text("{0} acknowledged {1} of {2} of {3}", group.name, done, all, stream.name);
  return {
    address: stream.address,
    source: stream.name,
    group: group.name,
    consumed,
    available,
    isExact,
    text: sentence,
  };
}

export function judgeStreamRun(run: StreamRun, timing: StreamTiming): Finding | Gap | undefined {
  const { stream, group, marked, added, hasRead } = run;
  const { name, undelivered } = group;
  const report = (rule: RuleId, sentence: Text, symptom: Finding["symptom"]): Finding => ({
    rule,
    subject: `${generalizePart(stream.name)}/${generalizePart(name)}`,
    name: `${stream.name}/${name}`,
    text: sentence,
    items: [{ address: stream.address }],
    searchText: stream.name,
    symptom: { streamGroup: name, ...symptom },
  });
  const unknown = placeGap(
    stream.address,
    text(
      "The group {0} of {1} was not checked: its entries or the server's clients could not all be listed.",
      name,
      stream.name,
    ),
  );
  const isGone = areConsumersGone(run, timing);
  const fresh = listDeliveredSinceMark(run, timing);
  const [first] = fresh;
  if (first) {
    const symptom = { from: `${first.id}`, to: `${fresh.at(-1)?.id}` };
    const looping = fresh.find(({ deliveries }) => deliveries >= MIN_LOOP_DELIVERIES);
    if (looping)
      return report(
        "unacknowledged",
        text(
          "The group {0} has received the entry {1} of {2} {3} times without acknowledging it.",
          name,
          looping.label,
          stream.name,
          count(looping.deliveries),
        ),
        symptom,
      );
    if (!isGone) return isGone === undefined ? unknown : undefined;
    // Entries beyond the listed ones have higher IDs.
    const total =
      first.id > (marked?.lastDelivered ?? 0n)
        ? group.pending - BigInt(group.entries.length - fresh.length)
        : BigInt(fresh.length);
    const pending =
      total === 1n
        ? text(
            "The group {0} received the entry {1} of {2}, but has not acknowledged it.",
            name,
            first.label,
            stream.name,
          )
        : text(
            "The group {0} received {1} entries of {2}, but has not acknowledged them, starting at {3}.",
            name,
            count(total),
            stream.name,
            first.label,
          );
    const rest =
      undelivered &&
      group.isExact &&
      plural(undelivered, "It has not read 1 further entry.", "It has not read {0} further entries.");
    return report("unacknowledged", rest ? joinSentences(pending, rest) : pending, symptom);
  }
  if (hasRead && (group.pending > group.entries.length || undelivered === undefined)) return unknown;

  const symptom = { after: `${group.lastDelivered}` };
  if (hasSkippedAll(run))
    return report(
      "unconsumed",
      text(
        "The group {0} was created at the end of {1}, so it never gets the entries that the run wrote before ({2}).",
        name,
        stream.name,
        count(added ?? 0n),
      ),
      symptom,
    );
  if (!undelivered || !(hasRead || group.consumers > (marked?.consumers ?? 0))) return undefined;
  // A program that takes as many entries as it writes leaves the backlog of earlier runs as it was.
  if (hasRead && added && undelivered === (marked ? marked.undelivered : run.markedStream?.length)) return undefined;
  if (!isGone) return isGone === undefined ? unknown : undefined;
  const left = group.isExact ? count(undelivered) : text("up to {0}", count(undelivered));
  return report(
    "unconsumed",
    text("The group {0} stopped before the end of {1} (entries left: {2}).", name, stream.name, left),
    symptom,
  );
}

/**
 * The pending entries that the group has received since the mark. The idle time alone would miss some, because the server
 * measures it several requests after `elapsed`. It serves entries that the mark did not list, and claims with JUSTID.
 */
function listDeliveredSinceMark({ group, marked }: StreamRun, { elapsed }: StreamTiming): readonly PendingEntry[] {
  const deliveriesAtMark = new Map(marked?.entries.map(({ id, deliveries }) => [id, deliveries]));
  return group.entries.filter(
    ({ id, idle, deliveries }) =>
      id > (marked?.lastDelivered ?? 0n) || deliveries > (deliveriesAtMark.get(id) ?? deliveries) || idle < elapsed,
  );
}

/** Whether a group was created with `$` after the run's entries, which no other group gets either. */
const hasSkippedAll = ({ stream, group, marked, added }: StreamRun): boolean =>
  !marked &&
  !!added &&
  group.undelivered === 0n &&
  stream.groups.every(({ isPlaced, undelivered }) => isPlaced && !undelivered);

/** Redis lists a consumer for ever, and does not tell its connection. Undefined if there is no evidence. */
function areConsumersGone(
  { stream, group, markedStream, marked }: StreamRun,
  timing: StreamTiming,
): boolean | undefined {
  const { clients } = stream;
  if (!clients) return (timing.hasEnded && !marked) || undefined;
  if (!clients.length) return true;
  // Any connection may be that of a worker in the middle of a job.
  if (!timing.hasEnded) return false;
  if (clients.some(({ age, isReader }) => age + (isReader ? 0 : AGE_PRECISION) < timing.elapsed)) return false;
  if (!marked) return true;
  // The remaining clients are older than the run. Those that read groups must all be waiting for work.
  const readers = clients.filter(({ isReader }) => isReader);
  const readersAtMark = markedStream?.clients?.filter(({ isReader }) => isReader).length ?? 0;
  if (readers.length < readersAtMark || readers.some(({ isBlocked }) => !isBlocked)) return false;
  return !readers.length || group.consumers > marked.consumers;
}

/** Whether the entries of an earlier finding are still pending or unread. */
export function isStreamStillBehind({ symptom }: Finding, stream: StreamProgress): boolean | undefined {
  const group = stream.groups.find(({ name }) => name === symptom?.streamGroup);
  if (!group) return false;
  const [after, from, to] = [symptom?.after, symptom?.from, symptom?.to].map((id) =>
    typeof id === "string" && /^\d+$/.test(id) ? BigInt(id) : undefined,
  );
  if (after !== undefined) return group.lastDelivered <= after && (group.isPlaced || group.undelivered !== 0n);
  if (from === undefined || to === undefined) return undefined;
  if (group.entries.some(({ id }) => id >= from && id <= to)) return true;
  return group.pending > group.entries.length ? undefined : false;
}
