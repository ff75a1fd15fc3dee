import { shown } from "../../../../core/bytes";
import { isComplete } from "../../../../core/coverage";
import { count, plural, type Text, text, verbatim } from "../../../../core/text";
import type { Change } from "../../../../features/changes/change";
import type { Consumption } from "../../../../features/changes/consumption";
import { findGroupPlace } from "../../../../features/changes/exclusion";
import {
  type ChangeGroup,
  countMade,
  type GroupedReport,
  getListedKind,
  LISTED_KINDS,
} from "../../../../features/changes/groups";
import type { Hint } from "../../../../features/changes/hints";
import { describeJobCounts, formatQueueName, type QueueActivity } from "../../../../features/changes/queue-activity";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { Facet, Row } from "../../../../webview/panel/protocol/table";
import type { FrameParts, PageRow } from "../../frame/kind";
import type { TableWriter } from "../../frame/table-writer";
import {
  dropSharedStart,
  findReadableKey,
  formatCounts,
  formatExpiry,
  formatGroupName,
  formatName,
  formatScope,
  formatShortName,
  KINDS,
  spellCounts,
  toPlaceId,
} from "./change-texts";
import type { ShownState } from "./run-context";
import type { Selected, SelectedGroup, Selection } from "./selection";

/** begins the ID of the row that stands for the rest of a group */
export const MORE = "more ";

export const listGroupActions = ({ first, name }: ChangeGroup): readonly string[] => [
  "showGroup",
  "find",
  ...(findGroupPlace(first, name) ? ["exclude"] : []),
];

export const listActions = ({ kind, name }: Change): readonly string[] => [
  kind === "changed" ? "diff" : "value",
  "find",
  ...(kind === "deleted" ? [] : ["open", "reveal"]),
  "copyName",
  ...(name.member === undefined ? ["exclude"] : []),
];

export function buildFrame(state: ShownState, write: TableWriter): Omit<FrameParts, "heading"> {
  const column: TableWriter["column"] = (id, label, parts) => write.column(id, label, { ...parts, sortable: false });
  const action = (id: string, label: Text, icon: string) => ({ id, label: write.say(label), icon });
  return {
    filtering: "group",
    updates: "onRequest",
    columns: [
      column("name", text("Name"), { grow: 4, minWidth: 200, essential: true, isName: true }),
      column("preview", text("Difference"), { grow: 8, minWidth: 100, essential: true }),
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
      action("exclude", text("Exclude from This and Future Runs"), "circle-slash"),
      action("open", text("Open Document"), "go-to-file"),
      action("reveal", text("Show in Tree"), "list-tree"),
      action("copyName", text("Copy Name"), "copy"),
      action("showGroup", text("Show Only This Group"), "filter"),
    ],
    filterLabel: write.say(text("Filter names and values")),
    noRows: write.say(explainNoRows(state)),
  };
}

function explainNoRows({ report, excluded }: ShownState): Text {
  if (report?.changes.length) return text("No change matches.");
  if (report && !isComplete(report.coverage)) return text("Nothing has changed in what could be read.");
  return excluded?.changes
    ? text("Only excluded places have changed.")
    : text("Nothing has changed in the marked places.");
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
  readonly consumed: readonly Consumption[];
  readonly queues: readonly QueueActivity[];
  readonly write: TableWriter;
}

/** Number of sources without changes whose consumers stand above the groups. The others follow below. */
const FIRST_SOURCES = 3;

export function buildRows({ groups, hinted, isOneGroup, isWhole }: Selection, context: RowContext): Row[] {
  const { write } = context;
  const sources = new Map(Map.groupBy(context.consumed, ({ address }) => toPlaceId(address)));
  const changed = groups.flatMap((selected) => {
    const { id, rows, matches, group } = selected;
    const names = dropSharedStart([...rows.values()].map((change) => formatShortName(change, group)));
    const own = [...rows].map(([row, change], at) => ({
      ...buildChangeRow(change, names[at] ?? "", hinted.get(change) ?? [], context),
      id: row,
      parent: id,
    }));
    const rest = matches.length - rows.size;
    const more = { id: MORE + id, parent: id, cells: { name: write.say(text("{0} more…", count(rest))) } };
    const canShowMore = rest > 0 && !isOneGroup && (groups.length > 1 || group.queue !== undefined);
    const place = findGroupPlace(group.first, group.name);
    const source = place ? toPlaceId(place) : "";
    const head = buildGroupRow(selected, sources.get(source), write);
    sources.delete(source);
    return [head, ...own, ...(canShowMore ? [{ ...more, link: "showGroup" }] : [])];
  });
  const read = isWhole ? [...sources].map(([id, consumed]) => buildSourceRow(id, consumed, write)) : [];
  const keyless = context.queues.flatMap((queue) =>
    isWhole && !queue.changes.length ? buildQueueRow(queue, write) : [],
  );
  return [...read.slice(0, FIRST_SOURCES), ...changed, ...keyless, ...read.slice(FIRST_SOURCES)];
}

const formatConsumed = (consumed: readonly Consumption[], write: TableWriter): string =>
  consumed.map((one) => write.say(one.text)).join(" · ");

const formatJobs = (queue: QueueActivity, write: TableWriter): string =>
  write.say(
    queue.name === undefined ? describeJobCounts(queue) : text("{0} · {1}", describeJobCounts(queue), queue.library),
  );

/** A job queue whose jobs are in keys that it shares with another. */
const buildQueueRow = (queue: QueueActivity, write: TableWriter): Row => ({
  id: toPlaceId(queue.address),
  cells: { name: { text: formatQueueName(queue) }, preview: formatJobs(queue, write) },
});

/** A topic, stream or queue that was consumed, and is no group of changes. */
const buildSourceRow = (id: string, consumed: readonly Consumption[], write: TableWriter): Row => ({
  id,
  cells: {
    name: { text: shown(consumed[0]?.source ?? "") },
    preview: formatConsumed(consumed, write),
  },
  actions: ["exclude"],
});

/** The value of such an item has only counters, which its note already states. */
const isOfBroker = ({ before, after }: Change): boolean =>
  ["queue", "exchange", "vhost"].includes((after ?? before)?.type ?? "");

function buildGroupRow(
  { id, group, counts }: SelectedGroup,
  consumed: readonly Consumption[] | undefined,
  write: TableWriter,
): Row {
  const tone = countMade(counts) ? undefined : "muted";
  const [name, scope] = [formatGroupName(group), formatScope(group.first)];
  const title = `${name}\n${scope} · ${spellCounts(counts, write)}`;
  const summary = group.queue ? formatJobs(group.queue, write) : consumed && formatConsumed(consumed, write);
  return {
    id,
    cells: {
      name: { ...write.cell(verbatim(name), { tone, title }), suffix: formatCounts(counts, write) },
      preview:
        summary ??
        write.muted(
          group.name ? verbatim(scope) : isOfBroker(group.first) ? verbatim("") : text("names without a prefix"),
        ),
    },
    actions: listGroupActions(group),
  };
}

function buildChangeRow(
  change: Change,
  name: string,
  hints: readonly Hint[],
  { grouped, comparedAt, write }: RowContext,
): Omit<PageRow, "id"> {
  const findings = grouped.flagged.get(change) ?? [];
  const tone = change.isExpired ? "muted" : undefined;
  const ttl = formatExpiry(change.after, comparedAt, true);
  const severity = findings[0]?.severity ?? (hints.length ? "info" : undefined);
  const { word, icon } = KINDS[getListedKind(change)];
  const key = findReadableKey(change);
  const heading = [key, formatName(change), write.say(word)].filter(Boolean).join(" · ");
  const title = [heading, ...[...findings, ...hints].map((one) => write.say(one.text))].join("\n");
  return {
    cells: {
      name: {
        ...write.cell(verbatim(name), { tone: severity ?? tone, badge: severity !== undefined, title }),
        icon: { name: icon, label: write.say(word) },
        ...(key !== undefined && { suffix: change.name.member }),
      },
      preview: change.note ? write.cell(change.note, { tone }) : "",
      ...(ttl && { ttl: write.muted(ttl) }),
    },
    ...(severity && { tone: severity }),
    actions: listActions(change),
    ...(change.after && { item: { address: change.address, type: change.after.type, omits: ["findInWorkspace"] } }),
  };
}

/** Adds what was decoded to a row, after its note. */
export function addPreview(row: Row, change: Change, preview: Text, write: TableWriter): Row {
  const isValue = "verbatim" in preview;
  if (change.isExpired || (change.note && (!isValue || isOfBroker(change)))) return row;
  const line = [change.note, preview].map((part) => part && write.say(part)).filter(Boolean);
  const isFaint = !isValue || change.kind === "deleted";
  return { ...row, cells: { ...row.cells, preview: { text: line.join(" · "), ...(isFaint && { tone: "muted" }) } } };
}

/** Undefined if the table itself accounts for all changes. */
export function describeExtent(
  { selection, unexamined }: Selected,
  total: number,
  write: TableWriter,
): Sentence | undefined {
  const { groups, matching, unsearched } = selection;
  const listed = groups.reduce((sum, { rows }) => sum + rows.size, 0);
  const hasLinks = groups.length > 1 || (selection.isWhole && groups[0]?.group.queue !== undefined);
  const reachable = hasLinks ? groups.reduce((sum, { matches }) => sum + matches.length, 0) : listed;
  if (reachable === total && !unsearched && !unexamined) return undefined;
  const parts = [
    listed === matching ? plural(listed, "1 row", "{0} rows") : text("{0} of {1} rows", count(listed), count(matching)),
    ...(matching < total ? [text("{0} filtered out", count(total - matching))] : []),
    ...(unsearched ? [plural(unsearched, "1 value not searched", "{0} values not searched")] : []),
    ...(unexamined ? [text("{0} not examined for hints", count(unexamined))] : []),
  ];
  return {
    text: parts.map((part) => write.say(part)).join(" · "),
    ...(matching < total && { link: { label: write.say(text("Show All")), action: "showAll", row: "" } }),
  };
}
