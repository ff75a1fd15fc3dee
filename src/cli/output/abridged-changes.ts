// The text of a report that is too long to read: its findings, and its groups with a few examples.
import type { ApiChangeGroup } from "../../api";
import { shown } from "../../core/bytes";
import { countBy } from "../../core/collections/group-by";
import { LISTED_KINDS } from "../../features/changes/groups";
import type { AbridgedChanges, ChangesSummary } from "../../observer/operations/call";
import { formatChange, formatFinding, formatRemarks, type Layout, listFindings } from "./changes";
import { formatLabeled } from "./table";
import type { Channel } from "./terminal";
import { truncate } from "./text-width";
import { formatAmount } from "./values";

/** The first findings have their fix and addresses, and the next ones only their sentence. */
const [MAX_DETAILED_FINDINGS, MAX_FINDINGS] = [4, 12];
/** Limit for the lines of one label, such as "consumed:". */
const MAX_REMARKS = 5;
const MAX_DETAILS = 3;
/** A log has no width, but its reader's screen has. Addresses and sentences get more, since they are copied or needed whole. */
const [MAX_VALUE_WIDTH, MAX_TEXT_WIDTH] = [160, 400];

export function* formatAbridged(
  summary: ChangesSummary<string>,
  { groups, otherGroups, otherChanges }: AbridgedChanges<string>,
  out: Channel,
): Iterable<string> {
  const layout: Layout = {
    maxDetails: MAX_DETAILS,
    maxRemarks: MAX_REMARKS,
    valueWidth: Math.min(out.width, MAX_VALUE_WIDTH),
    textWidth: MAX_TEXT_WIDTH,
  };
  const findings = listFindings(summary);
  for (const [at, finding] of findings.slice(0, MAX_FINDINGS).entries())
    yield* formatFinding(at < MAX_DETAILED_FINDINGS ? finding : { ...finding, isBrief: true }, out, layout);
  const rest = [...countBy(findings.slice(MAX_FINDINGS), ({ label }) => [label])];
  if (rest.length)
    yield* formatLabeled("… and:", "dim", rest.map(([label, times]) => `${times} more ${label}`).join(", "), out);
  if (findings.length > MAX_DETAILED_FINDINGS) yield "";
  yield* formatRemarks(summary, out, layout);
  for (const { group, examples } of groups) {
    yield `${out.paint("bold", truncate(shown(group.uri), MAX_TEXT_WIDTH))}  ${formatCounts(group)}`;
    for (const example of examples)
      for (const line of formatChange(example, out, { ...layout, valueWidth: layout.valueWidth - 2 }))
        yield `  ${line}`;
  }
  if (otherGroups) yield `… and ${formatAmount(otherChanges, "change")} in ${formatAmount(otherGroups, "more group")}`;
}

const formatCounts = (group: ApiChangeGroup<string>): string =>
  LISTED_KINDS.flatMap((kind) => (group[kind] ? `${group[kind].toLocaleString("en")} ${kind}` : [])).join(", ");
