import { formatAddress } from "../../../../core/address";
import type { Coverage } from "../../../../core/contract/coverage";
import { coverageOf, gap } from "../../../../core/coverage";
import { TimeSlice } from "../../../../core/deadline";
import { count, english, plural, render, text } from "../../../../core/text";
import type { Decoded } from "../../../../core/values/decoded";
import { decodedLine } from "../../../../core/values/decoded-json";
import type { Change } from "../../../../features/changes/change";
import { type ChangeValues, hasValue, type ReadValues } from "../../../../features/changes/change-values";
import type { FileChange } from "../../../../features/changes/file-change";
import { type GroupedReport, getListedKind } from "../../../../features/changes/groups";
import { findGroupName } from "../../../../features/changes/names";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import { formatName } from "./change-texts";
import type { Selection } from "./selection";

const MAX_EXPORTED = 20_000;
const MAX_EXPORTED_LENGTH = 64 * 1024 * 1024;

const HEADER = ["uri", "group", "name", "kind", "findings", "note", "before", "after", "text"] as const;

interface ExportSource {
  readonly selection: Selection;
  readonly grouped: GroupedReport;
  readonly coverage: Coverage;
  readonly readValues: ReadValues;
}

/** The row of a group stands for all its matching changes, also those that the table does not list. */
export async function exportChanges(
  ids: readonly string[],
  { selection, grouped, coverage, readValues }: ExportSource,
  signal: AbortSignal,
): Promise<ExportedRows> {
  const wanted = new Set(ids);
  const lists = selection.groups.map(({ id, matches, rows }): readonly Change[] =>
    wanted.has(id) ? matches : [...rows].flatMap(([row, change]) => (wanted.has(row) ? change : [])),
  );
  const isAll = selection.groups.every(({ id }) => wanted.has(id));
  const total = isAll ? selection.matching : lists.reduce((sum, list) => sum + list.length, 0);
  const [slice, locale] = [new TimeSlice(), english()];
  const lines: (string | undefined)[][] = [];
  const json: string[] = [];
  let [length, omitted] = [0, 0];
  for (const list of lists) {
    for (const change of list) {
      if (lines.length === MAX_EXPORTED || length > MAX_EXPORTED_LENGTH) break;
      if (slice.isOver) await slice.next(signal);
      const values = await readValues(change, signal);
      if (!Object.values(values).every(hasValue)) omitted++;
      const texts = [
        formatAddress(change.address),
        findGroupName(change.name),
        formatName(change),
        getListedKind(change),
        grouped.flagged
          .get(change)
          ?.map(({ rule }) => rule)
          .join(" "),
        change.note && render(change.note, locale),
      ];
      const sides = [toWhole(values.before), toWhole(values.after), toFileText(change)];
      const fields = [...texts, ...sides].flatMap((field, at) =>
        field === undefined ? [] : [[HEADER[at] ?? "", field] as const],
      );
      const line = decodedLine(new Map(fields));
      length += line.length;
      json.push(`${line}\n`);
      lines.push([
        ...texts,
        ...sides.map((side) => (side === undefined || typeof side === "string" ? side : decodedLine(side))),
      ]);
    }
  }
  const gaps = [
    lines.length < total && text("These are only the first {0} of {1} changes.", count(lines.length), count(total)),
    omitted > 0 && plural(omitted, "1 change lacks its values.", "{0} changes lack their values."),
    selection.unsearched > 0 &&
      plural(selection.unsearched, "1 value was not searched.", "{0} values were not searched."),
  ].map((why) => (why ? gap(why) : undefined));
  return {
    header: HEADER,
    lines,
    jsonLines: () => json.join(""),
    coverage: coverageOf(lines.length, ...gaps, ...coverage.gaps),
  };
}

function toWhole(side: ChangeValues["after"]): Decoded | undefined {
  return hasValue(side) ? (side.record?.whole ?? side.value) : undefined;
}

const toFileText = ({ text: content }: FileChange): Decoded | undefined =>
  content && new Map(Object.entries(content).filter(([, part]) => part !== undefined));
