import { isComplete } from "../../../core/coverage";
import { count, type LocaleContext, type Text, text, verbatim } from "../../../core/text";
import type { Change } from "../../../features/changes/change";
import { countMade, type GroupedReport, getListedKind, LISTED_KINDS } from "../../../features/changes/groups";
import type { Facet, Row } from "../../../webview/panel/protocol";
import type { FrameParts } from "../kind";
import { TableWriter } from "../table-writer";
import type { ShownState } from "./change-overview";
import {
  formatCounts,
  formatExpiry,
  formatGroupName,
  formatLocation,
  formatName,
  formatShortName,
  KINDS,
  spellCounts,
} from "./change-texts";
import type { SelectedGroup, Selection } from "./selection";

/** begins the ID of the row that stands for the rest of a group */
export const MORE = "more ";

export const GROUP_ACTIONS = ["showGroup", "find"];

export const listActions = ({ kind }: Change): readonly string[] => [
  kind === "changed" ? "diff" : "value",
  "find",
  ...(kind === "deleted" ? [] : ["open", "reveal"]),
  "copyName",
];

export function buildFrame(reader: LocaleContext, state: ShownState | undefined): FrameParts {
  const write = new TableWriter(reader);
  const column: TableWriter["column"] = (id, label, parts) => write.column(id, label, { ...parts, sortable: false });
  const action = (id: string, label: Text, icon: string) => ({ id, label: write.say(label), icon });
  const isPartial = state?.report && !isComplete(state.report.coverage);
  return {
    selects: true,
    isGrouped: true,
    readsOnce: true,
    columns: [
      column("name", text("Name"), { grow: 5, minWidth: 150, essential: true }),
      column("kind", text("Kind"), { grow: 1, minWidth: 76, essential: true }),
      column("preview", text("Difference"), { grow: 8, minWidth: 150, essential: true }),
      column("ttl", text("TTL"), {
        align: "end",
        minWidth: 60,
        optional: true,
        help: text("The time to live that was left at the comparison."),
      }),
    ],
    actions: [
      { ...action("diff", text("Compare Before and After"), "diff"), isDefault: true },
      { ...action("value", text("Show Value"), "eye"), isDefault: true },
      action("find", text("Find in Workspace"), "search"),
      action("ignore", text("Ignore…"), "eye-closed"),
      action("open", text("Open Document"), "go-to-file"),
      action("reveal", text("Show in Tree"), "list-tree"),
      action("copyName", text("Copy Name"), "copy"),
      action("showGroup", text("Show Only This Group"), "filter"),
    ],
    toolbar: [
      action("mark", text("Mark Again"), "bookmark"),
      ...(state && state.phase !== "marked" ? [action("stop", text("Stop"), "debug-stop")] : []),
    ],
    filterLabel: write.say(text("Filter names and values")),
    noRows: write.say(isPartial ? text("Nothing has changed in what could be read.") : text("Nothing has changed.")),
  };
}

/** A filter by kind, if there are several or one is chosen. */
export function buildFacets({ counts }: GroupedReport, chosen: readonly string[], write: TableWriter): Facet[] {
  const kinds = LISTED_KINDS.filter((kind) => counts[kind] || chosen.includes(kind));
  const options = kinds.map((value) => ({ value, label: write.say(KINDS[value].word), count: counts[value] }));
  return kinds.length > 1 || chosen.length ? [{ id: "kind", label: write.say(text("Kind")), options }] : [];
}

interface RowContext {
  readonly grouped: GroupedReport;
  readonly comparedAt: number;
  readonly write: TableWriter;
}

export function buildRows({ groups, isOneGroup }: Selection, context: RowContext): Row[] {
  const { write } = context;
  return groups.flatMap((selected) => {
    const { id, rows, matches } = selected;
    const own = [...rows].map(([row, change]) => ({ ...buildChangeRow(change, context), id: row, parent: id }));
    const rest = matches.length - rows.size;
    const more = { id: MORE + id, parent: id, cells: { name: write.say(text("{0} more…", count(rest))) } };
    const canShowMore = rest > 0 && !isOneGroup && groups.length > 1;
    return [buildGroupRow(selected, write), ...own, ...(canShowMore ? [{ ...more, link: "showGroup" }] : [])];
  });
}

function buildGroupRow({ id, group, counts }: SelectedGroup, write: TableWriter): Row {
  const tone = countMade(counts) ? undefined : "muted";
  const location = formatLocation(group.first);
  return {
    id,
    cells: {
      name: write.cell(verbatim(formatGroupName(group)), { tone }),
      kind: write.cell(verbatim(formatCounts(counts, write)), { tone, title: spellCounts(counts, write) }),
      preview: write.muted(group.name ? verbatim(location) : text("names without a prefix")),
    },
    actions: GROUP_ACTIONS,
  };
}

function buildChangeRow(change: Change, { grouped, comparedAt, write }: RowContext): Omit<Row, "id"> {
  const findings = grouped.flagged.get(change);
  const tone = change.isExpired ? "muted" : undefined;
  const ttl = formatExpiry(change.after, comparedAt, true);
  const name = formatShortName(change);
  const severity = findings?.[0]?.severity;
  const title = findings?.map((finding) => write.say(finding.text)).join("\n");
  return {
    cells: {
      name: findings
        ? { text: name, tone: severity, badge: true, title: `${formatName(change)}\n${title}` }
        : write.cell(verbatim(name), { tone }),
      kind: write.cell(KINDS[getListedKind(change)].word, { tone }),
      preview: change.note ? write.cell(change.note, { tone }) : "",
      ...(ttl && { ttl: write.muted(ttl) }),
    },
    ...(severity && { tone: severity }),
    actions: listActions(change),
  };
}

/** Adds what was decoded to a row, after its note. */
export function addPreview(row: Row, change: Change, preview: Text, write: TableWriter): Row {
  const isValue = "verbatim" in preview;
  if (change.isExpired || (change.note && !isValue)) return row;
  const line = [change.note, preview].map((part) => part && write.say(part)).filter(Boolean);
  const isFaint = !isValue || change.kind === "deleted";
  return { ...row, cells: { ...row.cells, preview: { text: line.join(" · "), ...(isFaint && { tone: "muted" }) } } };
}

export function formatFooter({ groups, matching, unsearched }: Selection, total: number, write: TableWriter): string {
  const shown = groups.reduce((sum, { rows }) => sum + rows.size, 0);
  const parts = [
    shown === matching ? text("Rows: {0}", count(shown)) : text("Rows: {0} of {1}", count(shown), count(matching)),
    ...(matching < total ? [text("Filtered out: {0}", count(total - matching))] : []),
    ...(unsearched ? [text("Values not searched: {0}", count(unsearched))] : []),
  ];
  return parts.map((part) => write.say(part)).join(" · ");
}
