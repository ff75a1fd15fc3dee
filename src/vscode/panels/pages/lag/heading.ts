import type { Connection } from "../../../../core/contract/system";
import { text } from "../../../../core/text";
import { jobFigures } from "../../../../features/lag/job-rows";
import { type GroupLag, type LagSnapshot, listMissing } from "../../../../features/lag/snapshot";
import { countIgnored } from "../../../../features/rules/level";
import { countFindings } from "../../../../features/trouble/counts";
import { findInGroups, findInJobs } from "../../../../features/trouble/findings";
import { connectionLabel } from "../../../../systems/index";
import type { Fact, Heading } from "../../../../webview/shared/heading";
import { appendIgnored, formatLowerBound, type TableWriter } from "../../frame/table-writer";
import { listTroubleFacts } from "../monitors/trouble-facts";
import { formatRowCount } from "./group-rows";
import type { KindView } from "./kind-view";

export const lagHeading = (
  write: TableWriter,
  views: readonly KindView[],
  snapshot?: LagSnapshot,
  connection?: Connection,
): Heading => ({
  name: write.say(text("Consumer Lag")),
  icon: "pulse",
  ...(connection && { badge: connectionLabel(connection) }),
  facts: snapshot ? listFacts(snapshot, views, write) : [],
});

function listFacts(snapshot: LagSnapshot, views: readonly KindView[], write: TableWriter): readonly Fact[] {
  const { groups } = snapshot;
  const isPartial = listMissing(snapshot).length > 0;
  const findings = [...findInGroups(snapshot, true).findings, ...findInJobs(snapshot).findings];
  const counts = countFindings(
    findings,
    groups.every(({ sample }) => sample.kind === "jobs"),
  );
  const total = write.fact(appendIgnored(formatRowCount(views, groups.length), countIgnored(groups)));
  return listTroubleFacts({ counts, total, others: sumLag(groups, isPartial, write), isPartial }, write);
}

/** The lag of all rows. It is left out if no lag is known, or if a queue's lag may be too high. */
function sumLag(groups: readonly GroupLag[], isPartial: boolean, write: TableWriter): readonly Fact[] {
  const queues = groups.flatMap(({ sample }) => jobFigures(sample) ?? []);
  if (groups.every(({ lag }) => lag.total === undefined) || queues.some((queue) => queue.mayIncludeDelayed)) return [];
  const sum = groups.reduce((all, { lag }) => all + (lag.total ?? 0n), 0n);
  const isExact =
    !isPartial && groups.every(({ lag }) => lag.complete) && !queues.some((queue) => queue.mayLackOverdue);
  return [write.fact(text("Total lag {0}", formatLowerBound(sum, isExact)))];
}
