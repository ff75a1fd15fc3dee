import type { Coverage } from "../../core/contract/coverage";
import { coverageOf, coverageWarning, gap } from "../../core/coverage";
import { count, type LocaleContext, plural, render, type Text, text } from "../../core/text";
import { Decimal, type Decoded } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";
import { formatValue } from "../../core/values/format-value";
import type { CountQuery } from "../../features/count/counter";
import type { ExportedRows } from "../../observer/exports/exported-rows";
import type { GroupsView } from "../../webview/shared/count";
import type { ListedGroups } from "./group-lister";

/** A count as far as it has come. */
export interface CountSnapshot extends CountQuery {
  /** undefined until there is a list */
  readonly listed: ListedGroups | undefined;
  /** "partial": it was stopped, has failed, or has skipped something */
  readonly state: "reading" | "partial" | "complete";
}

const formatItems = (total: number): Text => plural(total, "1 item", "{0} items");

/** @param formatTotal words the number of what was counted */
export function buildGroupsView(snapshot: CountSnapshot, reader: LocaleContext, formatTotal = formatItems): GroupsView {
  const { by, measure, listed, state } = snapshot;
  const warning = listed && coverageWarning(coverageOf(0, ...listed.gaps));
  const cut = state === "reading" ? undefined : explainCut(listed);
  return {
    by,
    measure,
    groups: listed?.rows ?? [],
    total: listed?.total ?? 0,
    summary: render(summarize(snapshot, formatTotal), reader),
    ...(state === "reading" && { isReading: true }),
    warning: warning && render(warning, reader),
    cut: cut && render(cut, reader),
    empty: render(explainNoGroups(snapshot), reader),
  };
}

const isPartial = ({ state, listed }: CountSnapshot): boolean =>
  state === "partial" || (state === "complete" && Boolean(listed?.gaps.length));

function summarize(snapshot: CountSnapshot, formatTotal: typeof formatItems): Text {
  const { listed, state } = snapshot;
  if (!listed) return text("Counting…");
  const total = formatTotal(listed.total);
  const found = listed.onlyDuplicates
    ? plural(listed.matching, "1 repeated value in {1}", "{0} repeated values in {1}", total)
    : plural(listed.matching, "{1} in 1 group", "{1} in {0} groups", total);
  if (state === "reading") return text("{0} so far", found);
  if (isPartial(snapshot)) return text("Partial count · {0}", found);
  return listed.onlyDuplicates && !listed.matching ? text("No duplicates in {0}", total) : found;
}

function explainNoGroups(snapshot: CountSnapshot): Text {
  const { listed, state, by } = snapshot;
  if (!listed || (state === "reading" && !listed.total)) return text("Counting…");
  if (!listed.total) return isPartial(snapshot) ? text("Nothing was counted.") : text("There is nothing to count.");
  if (listed.matching) return text("The groups cannot be listed.");
  if (state === "reading") return text("No duplicates so far.");
  if (isPartial(snapshot)) return text("No duplicates in the part that was counted.");
  return text("No duplicates: every value of {0} occurs once.", by.join(" + "));
}

function explainCut(listed: ListedGroups | undefined): Text | undefined {
  if (!listed || listed.matching <= listed.groups.length) return undefined;
  return text("Only the largest {0} of {1} groups are listed.", count(listed.groups.length), count(listed.matching));
}

/**
 * Groups for copy and export, with their whole values.
 * @param coverage of what was read
 */
export function exportGroups(snapshot: CountSnapshot, ids: readonly string[], coverage: Coverage): ExportedRows {
  const { by, measure, listed } = snapshot;
  const { groups = [], rows = [], total = 0, gaps = [] } = listed ?? {};
  const wanted = new Set(ids);
  const figures = measure === undefined ? [] : (["sum", "min", "max", "mean"] as const);
  // A counted column may be named "count" itself.
  const free = (name: string): string => (by.includes(name) ? free(`_${name}`) : name);
  const header = [...by, ...["count", "share", ...figures].map(free)];
  const lines = groups
    .filter((_, at) => wanted.has(rows[at]?.id ?? ""))
    .map((group): readonly Decoded[] => [
      ...group.values,
      group.count,
      group.count / total,
      ...figures
        .map((name) => group[name])
        .map((digits) => (digits === undefined || group.sum === undefined ? (digits ?? null) : new Decimal(digits))),
    ]);
  const toJson = (line: readonly Decoded[]) =>
    decodedLine(new Map(header.map((name, at) => [name, line[at] ?? null])), Number.POSITIVE_INFINITY);
  const toField = (value: Decoded) =>
    value === null || typeof value === "number" || typeof value === "bigint" || value instanceof Decimal
      ? value
      : formatValue(value, Number.POSITIVE_INFINITY);
  const notes = [
    snapshot.state === "complete" ? undefined : text("The count is partial."),
    lines.length === groups.length ? explainCut(listed) : undefined,
  ];
  return {
    prefix: "count",
    header,
    isTyped: true,
    lines: lines.map((line) => line.map(toField)),
    jsonLines: () => lines.map((line) => `${toJson(line)}\n`).join(""),
    coverage: coverageOf(total, ...notes.map((note) => note && gap(note)), ...coverage.gaps, ...gaps),
  };
}
