import type { Connection } from "../../../../core/contract/system";
import { clockTime, duration, plural, text } from "../../../../core/text";
import { inSense } from "../../../../core/wording/in-sense";
import { locks as feature } from "../../../../features/features";
import { getKnownWaiters } from "../../../../features/locks/recorded-waiters";
import type { LockFinding } from "../../../../features/locks/recording/snapshot";
import type { LockSnapshot } from "../../../../features/locks/snapshot";
import { countIgnored } from "../../../../features/rules/level";
import { countFindings } from "../../../../features/trouble/counts";
import { findInLocks } from "../../../../features/trouble/findings";
import type { RecordingState } from "../../../../observer/monitors/lock-recordings";
import { connectionLabel } from "../../../../systems/index";
import type { Action, Fact } from "../../../../webview/shared/heading";
import type { FrameParts } from "../../frame/kind";
import { appendIgnored, formatLowerBound, type TableWriter } from "../../frame/table-writer";
import { listTroubleFacts } from "../monitors/trouble-facts";
import { countByRule } from "./lock-findings";
import { type LockPage, listCurrentFindings, RECORD, RECORDING_TAB, STOP } from "./lock-page";

/** The top of both tabs. Its facts are those of the selected one. */
export function lockHeading(
  write: TableWriter,
  page: Partial<LockPage> = {},
  connection?: Connection,
  tab?: string,
): Pick<FrameParts, "heading" | "recording"> {
  const { now, recorded } = page;
  const facts =
    tab === RECORDING_TAB && recorded
      ? listRecordingFacts(recorded, write)
      : now && listFacts(now, listCurrentFindings(page), write);
  const endsAt = recorded?.isRunning ? recorded.endsAt : undefined;
  return {
    heading: {
      name: write.say(text("Lock Status")),
      icon: "lock",
      ...(connection && { badge: connectionLabel(connection) }),
      facts: facts ?? [],
      ...(connection?.system === feature.recording.system && { buttons: [writeButton(recorded, write)] }),
    },
    ...(endsAt !== undefined && {
      recording: {
        label: write.say(inSense("state", text("Recording"))),
        title: write.say(text("It continues in the background until {0}.", clockTime(endsAt))),
      },
    }),
  };
}

const writeButton = (recorded: RecordingState | undefined, write: TableWriter): Action =>
  recorded?.isRunning
    ? { id: STOP, label: write.say(text("Stop")), hasLabel: true }
    : {
        id: RECORD,
        label: write.say(inSense("verb", text("Record"))),
        title: write.say(text("Record each hold and its client")),
        hasLabel: true,
      };

function listRecordingFacts(
  { recording, isRunning, endsAt, failure }: RecordingState,
  write: TableWriter,
): readonly Fact[] {
  const { from, until, holds, findings, gaps } = recording;
  const total = plural(holds, "1 hold in {1}", "{0} holds in {1}", duration(Math.max(0, until - from)));
  const end =
    isRunning && endsAt !== undefined
      ? text("Stops at {0}", clockTime(endsAt))
      : text("Stopped at {0}", clockTime(until));
  return listTroubleFacts(
    {
      counts: countByRule(findings),
      total: write.fact(appendIgnored(total, countIgnored(findings))),
      others: [write.fact(end)],
      isPartial: gaps.length > 0 || failure !== undefined,
    },
    write,
  );
}

function listFacts(snapshot: LockSnapshot, bugs: readonly LockFinding[], write: TableWriter): readonly Fact[] {
  const { findings, gaps } = findInLocks({ ...snapshot, findings: bugs, recorded: [] });
  const isPartial = gaps.length > 0;
  const locks = snapshot.locks.filter(({ state }) => state !== "plain");
  const held = locks.filter(({ holders }) => holders.length > 0);
  const isExact = !isPartial && locks.every(({ state }) => state !== "unknown");
  const waiting = held
    .map(getKnownWaiters)
    .reduce((sum, waiters) => sum + (waiters === "unknown" ? 0 : waiters.count), 0);
  const areWaitersKnown = isExact && held.every(({ waiters }) => waiters !== "unknown" && waiters.exact);
  const others = [
    ...(held.length < locks.length ? [text("{0} held", formatLowerBound(held.length, isExact))] : []),
    ...(waiting ? [text("{0} waiting for a lock", formatLowerBound(waiting, areWaitersKnown))] : []),
  ].map((message) => write.fact(message));
  const total = write.fact(appendIgnored(plural(locks.length, "1 lock", "{0} locks"), countIgnored(locks)), {
    title: snapshot.coverage?.text,
  });
  return listTroubleFacts({ counts: countFindings(findings), total, others, isPartial }, write);
}
