import type { Connection } from "../../../core/contract/system";
import { plural, text } from "../../../core/text";
import type { LockSnapshot } from "../../../features/locks/snapshot";
import { countIgnored } from "../../../features/rules/level";
import { countFindings } from "../../../features/trouble/counts";
import { findInLocks } from "../../../features/trouble/findings";
import { connectionLabel } from "../../../systems/index";
import type { Fact, Heading } from "../../../webview/shared/heading";
import { listTroubleFacts } from "../monitors/trouble-facts";
import { appendIgnored, formatLowerBound, type TableWriter } from "../table-writer";

export const lockHeading = (write: TableWriter, snapshot?: LockSnapshot, connection?: Connection): Heading => ({
  name: write.say(text("Lock Status")),
  icon: "lock",
  ...(connection && { badge: connectionLabel(connection) }),
  facts: snapshot ? listFacts(snapshot, write) : [],
});

function listFacts(snapshot: LockSnapshot, write: TableWriter): readonly Fact[] {
  const { findings, gaps } = findInLocks(snapshot);
  const isPartial = gaps.length > 0;
  const locks = snapshot.locks.filter(({ state }) => state !== "plain");
  const held = locks.filter(({ holders }) => holders.length > 0);
  const isExact = !isPartial && locks.every(({ state }) => state !== "unknown");
  const waiting = held.reduce((sum, { waiters }) => sum + (waiters === "unknown" ? 0 : waiters.count), 0);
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
