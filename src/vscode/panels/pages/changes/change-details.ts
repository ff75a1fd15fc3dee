import { clip, shown } from "../../../../core/bytes";
import { count, size, type Text, text, verbatim } from "../../../../core/text";
import type { Change, Side } from "../../../../features/changes/change";
import { type ChangeValues, hasValue } from "../../../../features/changes/change-values";
import type { Consumption } from "../../../../features/changes/consumption";
import type { FieldSummary } from "../../../../features/changes/fields";
import { getListedKind } from "../../../../features/changes/groups";
import type { Hint } from "../../../../features/changes/hints";
import type { JudgedFinding } from "../../../../features/changes/judge";
import { diffSides } from "../../../../features/changes/scores";
import { CHANGE_RULES } from "../../../../features/rules/catalog";
import type { Section, Sentence } from "../../../../webview/panel/protocol/sections";
import type { Details } from "../../frame/kind";
import { MAX_CODE_LENGTH, type TableWriter } from "../../frame/table-writer";
import { listActions, listGroupActions } from "./change-rows";
import {
  describeHint,
  formatExpiry,
  formatGroupName,
  formatName,
  formatScope,
  hasNewExpiry,
  KINDS,
  spellCounts,
} from "./change-texts";
import type { SelectedGroup } from "./selection";

/** When each side was read, in milliseconds since 1970. */
export type SideTimes = Readonly<Record<Side, number>>;

const MAX_FIELD_ROWS = 500;
const MAX_CELL_LENGTH = 500;

interface ChangeParts {
  readonly findings: readonly JudgedFinding[];
  readonly times: SideTimes;
  /** absent while they are decoded */
  readonly values: ChangeValues | undefined;
}

export function buildChangeDetails(change: Change, parts: ChangeParts, write: TableWriter): Details {
  const { findings, times, values = {} } = parts;
  const sides = [values.before, values.after];
  const notes = [change.note, ...sides.flatMap((side) => (hasValue(side) ? side.notes : side?.why))];
  const lines: Sentence[] = [
    ...findings.map((finding) => ({
      text: write.say(finding.text),
      tone: finding.severity,
      note: write.say(CHANGE_RULES[finding.rule].fix),
      rules: [finding.rule],
    })),
    ...[...new Set(notes.flatMap((note) => (note ? write.say(note) : [])))].map((note) => ({ text: note })),
  ];
  const both = (format: (side: Side) => Text | undefined) => {
    const [before, after] = [format("before"), format("after")];
    return before && after && write.say(before) !== write.say(after)
      ? text("{0} → {1}", before, after)
      : (after ?? before);
  };
  const facts = write.facts("facts", [
    [text("Kind"), text("{0} · {1}", KINDS[getListedKind(change)].word, formatScope(change))],
    [
      text("Type"),
      change.record?.isTombstone ? text("tombstone") : both((side) => change[side] && verbatim(change[side].type)),
    ],
    [text("Size"), both((side) => (change[side]?.size === undefined ? undefined : size(change[side].size)))],
    [
      text("Expires In"),
      hasNewExpiry(change)
        ? both((side) => formatExpiry(change[side], times[side]))
        : formatExpiry(change.after, times.after),
    ],
  ]);
  const code = (side: Side, title: Text): Section[] => {
    const value = values[side];
    if (!hasValue(value)) return [];
    const { content, isJson } = value.format((message) => write.say(message));
    const collapsed = side === "before" && hasValue(values.after);
    return [
      { kind: "code", id: side, title: write.say(title), code: clip(content, MAX_CODE_LENGTH), isJson, collapsed },
    ];
  };
  return {
    title: formatName(change),
    sections: [
      { kind: "sentences", id: "notes", lines },
      buildDifferences(change, values, write),
      facts,
      ...code("after", text("After")),
      ...code("before", text("Before")),
    ],
    actions: listActions(change),
  };
}

function buildDifferences(change: Change, { before, after }: ChangeValues, write: TableWriter): Section {
  const fields = hasValue(before) && hasValue(after) ? diffSides(change, before.value, after.value) : [];
  const cell = (value: string | undefined) => (value === undefined ? write.muted() : clip(value, MAX_CELL_LENGTH));
  const rows = fields.slice(0, MAX_FIELD_ROWS).map((field, at) => ({
    id: `${at}`,
    cells: { path: field.path, before: cell(field.before), after: cell(field.after) },
  }));
  const columns = [
    ...(fields.some(({ path }) => path) ? [write.column("path", text("Field"))] : []),
    write.column("before", text("Before")),
    write.column("after", text("After")),
  ];
  return write.table("fields", withLimit(text("Difference"), rows.length, fields.length), columns, rows);
}

const withLimit = (title: Text, shown: number, all: number): Text =>
  shown < all ? text("{0} · {1}", title, text("Showing {0} of {1}", count(shown), count(all))) : title;

/** The fields of the new values of a group. */
export interface GroupFields {
  readonly fields: readonly FieldSummary[];
  /** number of values that were decoded */
  readonly read: number;
  readonly hints: readonly Hint[];
}

const MAX_OUTLIERS = 8;

function describeOutliers({ hints }: GroupFields): Text[] {
  const all = hints.map((hint) => text("Unusual: {0}", describeHint(hint)));
  const rest = all.length - MAX_OUTLIERS;
  return rest > 0 ? [...all.slice(0, MAX_OUTLIERS), text("and {0} more", count(rest))] : all;
}

/** Number of a field's values that are named. */
const MAX_VALUES = 5;

/** @param summary absent while the values are decoded */
export function buildGroupDetails(
  { group, counts }: SelectedGroup,
  summary: GroupFields | undefined,
  write: TableWriter,
): Details {
  const { fields = [], read = 0 } = summary ?? {};
  const rows = fields.slice(0, MAX_FIELD_ROWS).map(({ path, count: times, values }) => {
    const named = values
      .slice(0, MAX_VALUES)
      .map(([value, own]) => clip(value, 40) + (own > 1 ? ` ×${write.say(count(own))}` : ""));
    return {
      id: `field ${path}`,
      cells: {
        path: path || write.muted(text("whole value")),
        count: write.figure(count(times), times),
        distinct: write.figure(count(values.length), values.length),
        values: [...named, ...(values.length > MAX_VALUES ? ["…"] : [])].join(", "),
      },
    };
  });
  const columns = [
    write.column("path", text("Field"), { grow: 2, minWidth: 80, isName: true }),
    write.figures("count", text("Count"), 56, text("The number of values that have this field.")),
    write.figures("distinct", text("Distinct"), 68),
    write.column("values", text("Most Frequent"), { grow: 5, minWidth: 120, sortable: false }),
  ];
  const title = text("Fields in {0} of {1} new values", count(read), count(counts.added + counts.changed));
  const lines: Sentence[] = [
    { text: `${formatScope(group.first)} · ${spellCounts(counts, write)}` },
    ...(summary && !group.queue ? describeOutliers(summary) : []).map((line) => ({
      text: write.say(line),
      tone: "info" as const,
    })),
  ];
  return {
    title: formatGroupName(group),
    sections: [
      { kind: "sentences", id: "counts", lines },
      write.table("fields", withLimit(title, rows.length, fields.length), columns, rows),
    ],
    actions: listGroupActions(group),
  };
}

/** The details of a topic, stream or queue that was only consumed. */
export function buildSourceDetails(consumed: readonly Consumption[], write: TableWriter): Details | undefined {
  const lines = consumed.map((one) => ({ text: write.say(one.text) }));
  return (
    consumed[0] && {
      title: shown(consumed[0].source),
      sections: [{ kind: "sentences", id: "consumed", lines }],
      actions: ["exclude"],
    }
  );
}

export interface SideDocument {
  readonly content: string;
  readonly isJson: boolean;
}

/** The text of each side for an editor. What the value does not show stands above it, in comments. */
export function buildDocuments(
  change: Change,
  values: ChangeValues,
  times: SideTimes,
  say: (message: Text) => string,
): Partial<Record<Side, SideDocument>> {
  const build = (side: Side): SideDocument | undefined => {
    const value = values[side];
    if (!value) return undefined;
    const expiry = hasNewExpiry(change) ? formatExpiry(change[side], times[side]) : undefined;
    const notes = [
      ...(expiry ? [text("{0}: {1}", text("Expires In"), expiry)] : []),
      ...(hasValue(value) ? value.notes : [value.why]),
    ];
    const { content, isJson } = hasValue(value) ? value.format(say) : { content: "", isJson: false };
    return { content: notes.map((note) => `// ${say(note)}\n`).join("") + content, isJson };
  };
  return { before: build("before"), after: build("after") };
}
