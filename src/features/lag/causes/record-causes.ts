// Causes that lie in the records of a topic.

import { shown } from "../../../core/bytes";
import { clockTime, count, type Text, text } from "../../../core/text";
import { LOOP_ADVICE, LOSS_ADVICE, SKIP_ADVICE } from "../advice";
import { findLibrary } from "../member-library";
import { describeLoss } from "../past/events";
import { DEFAULT_PAST_MS } from "../past/story";
import type { CauseFacts, CauseRule } from "./cause";
import { findSlowRestart, keepsPolling, leavesBeforeDefault } from "./time-limit";

export const MALFORMED_RECORD: CauseRule = {
  id: "malformed-record",
  isProven: true,
  states: ["STALLED", "SILENT", "STOPPED"],
  explain: ({ judged: { malformed } }) =>
    malformed && {
      text: text("The next record, {0}, is malformed.", malformed.name),
      fix: SKIP_ADVICE,
    },
};

function hasAllCodecs({ membership }: CauseFacts["timeline"]): boolean {
  const member = membership.changes.findLast(({ added }) => added?.length)?.added?.[0];
  return findLibrary(member).hasAllCodecs === true;
}

export const NEW_COMPRESSION: CauseRule = {
  id: "new-compression",
  isProven: true,
  states: ["STALLED", "SILENT"],
  clearsRecord: true,
  explain: ({ newCodec, timeline }) =>
    newCodec === undefined || hasAllCodecs(timeline)
      ? undefined
      : {
          text: text(
            "The next record is compressed with {0}, unlike those before it. The consumer probably lacks that codec.",
            newCodec,
          ),
          fix: text("Install the codec for the consumer's client library."),
        },
};

/** Whether the owner of the worst partition has kept up with another one for a while since that stopped. */
function worksElsewhere({ judged, group, worst, standingSince, getProgressAt }: CauseFacts): boolean {
  const owner = worst?.sample.member;
  if (owner === undefined || standingSince === undefined) return false;
  return judged.partitions.some(
    ({ sample, verdict }, row) =>
      sample.member === owner && verdict.state === "OK" && getProgressAt(row) > standingSince + group.limits.evidence,
  );
}

export const BAD_RECORD: CauseRule = {
  id: "bad-record",
  restsOnLeaves: true,
  states: ["STALLED"],
  explain(facts) {
    if (findSlowRestart(facts)) return undefined;
    const { rejoins, stalledAt } = facts.judged.verdict;
    const found = rejoins === undefined ? describeRetries(facts) : describeRestarts(facts);
    if (!found || stalledAt === undefined) return found && { text: found, fix: LOOP_ADVICE };
    return {
      text: text(
        "Each start reads the same records again, so the consumer probably fails on the record at offset {0} or a later one.",
        count(stalledAt),
      ),
      fix: text(
        "Look for an error in the consumer's log. Skipping the record does not help while the consumer seeks back at its start.",
      ),
      clearsRecord: true,
    };
  },
};

/** Only the server's records have the time limits of the members. Samples can rule out no more than the default. */
function describeRestarts(facts: CauseFacts): Text | undefined {
  const { timeline, standingSince = 0 } = facts;
  if (timeline.membership.listAfter(standingSince).some(({ added }) => added?.length))
    return text(
      "No time limit explains the restarts, so the consumer probably fails on the next record or a later one.",
    );
  return leavesBeforeDefault(facts)
    ? text(
        "The consumer restarts before the default time limit, so it probably fails on the next record or a later one. Its own limit could not be read, and may be lower.",
      )
    : undefined;
}

function describeRetries(facts: CauseFacts): Text | undefined {
  if (worksElsewhere(facts))
    return text(
      "The consumer keeps up with other partitions, so it probably cannot get past a record in this one, or has paused it.",
    );
  return keepsPolling(facts)
    ? text("The consumer still polls, so it probably retries a record. It may also have paused, or stopped committing.")
    : undefined;
}

export const OPEN_TRANSACTION: CauseRule = {
  id: "open-transaction",
  isProven: true,
  states: ["TXN_BLOCKED"],
  explain: ({ transaction }) =>
    transaction && {
      text: text("The producer with the transactional.id “{0}” has not ended its transaction.", shown(transaction.id)),
      fix: text(
        "Restart that producer, or wait until the transaction times out ({0}).",
        clockTime(transaction.timesOutAt),
      ),
    },
};

export const DELETED_UNREAD: CauseRule = {
  id: "deleted-unread",
  isProven: true,
  // Beside a problem, it would be taken for the cause of that.
  states: ["OK", "TXN_TAIL", "CATCHING_UP", "UNKNOWN"],
  note: { rank: 1, format: (names) => text("Records were probably deleted before {0} read them.", names) },
  explain({ timeline, group }) {
    const loss = timeline.incidents.findLast(
      ({ kind, to }) => kind === "loss" && group.takenAt - to <= DEFAULT_PAST_MS,
    );
    return loss && { text: describeLoss(loss).text, fix: LOSS_ADVICE };
  },
};
