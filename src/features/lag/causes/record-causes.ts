// Causes that lie in the records of a topic.
import { shown } from "../../../core/bytes";
import { clockTime, text } from "../../../core/text";
import { describeLoss } from "../past/events";
import { DEFAULT_PAST_MS } from "../past/story";
import type { CauseRule } from "./cause";

export const LOOP_ADVICE = text(
  "Look for an error in the consumer's log. If it fails on this record, fix the consumer or skip the record.",
);

export const LOSS_ADVICE = text("Send the lost data again from its source, and raise the retention.");

export const MALFORMED_RECORD: CauseRule = {
  id: "malformed-record",
  states: ["STALLED"],
  explain: ({ judged: { malformed } }) =>
    malformed && {
      text: text("The next record, {0}, is malformed.", malformed.name),
      fix: text("If the consumer fails on it, fix the consumer or skip the record."),
    },
};

export const BAD_RECORD: CauseRule = {
  id: "bad-record",
  states: ["STALLED"],
  explain({ judged, timeline, standingSince = 0 }) {
    if (judged.verdict.rejoins === undefined) return undefined;
    if (!timeline.membership.listAfter(standingSince).some(({ added }) => added?.[0]?.limit)) return undefined;
    return {
      text: text(
        "No time limit explains the restarts, so the consumer probably fails on the next record or a later one.",
      ),
      fix: LOOP_ADVICE,
    };
  },
};

export const OPEN_TRANSACTION: CauseRule = {
  id: "open-transaction",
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
  // Beside a problem, it would be taken for the cause of that.
  states: ["OK", "TXN_TAIL", "CATCHING_UP", "UNKNOWN"],
  explain({ timeline, group }) {
    const loss = timeline.incidents.findLast(
      ({ kind, to }) => kind === "loss" && group.takenAt - to <= DEFAULT_PAST_MS,
    );
    return loss && { text: describeLoss(loss).text, fix: LOSS_ADVICE };
  },
};
