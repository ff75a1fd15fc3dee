import { shown } from "../../../../core/bytes";
import { gap } from "../../../../core/coverage";
import { count, duration, size, text, verbatim } from "../../../../core/text";
import { MEASURES } from "../../../../features/usage/usage-table";
import type { UsageSnapshot } from "../../../../features/usage/usage-task";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import type { Details, RowView } from "../../frame/kind";
import { NONE, TableWriter } from "../../frame/table-writer";
import { KEY_ACTIONS, keyAt, MAX_ROWS, sizeText, sumActions, sumAt } from "./usage-rows";

export function usageDetails({ table }: UsageSnapshot, id: string, { reader }: RowView): Details | undefined {
  const write = new TableWriter(reader);
  const known = sumAt(table, id);
  if (known) {
    const { name, sum } = known;
    const facts = write.facts("facts", [
      [text("Keys"), count(sum.count)],
      [text("Size"), sizeText(sum)],
      [text("Never expire"), sum.withTtl || !sum.count ? count(sum.lasting) : NONE],
      [text("Idle For"), sum.idle === undefined ? NONE : text("up to {0}", duration(sum.idle))],
    ]);
    return { title: name, sections: [facts], actions: sumActions(table, id) };
  }
  const index = keyAt(table, id);
  if (index === undefined) return undefined;
  const [bytes, length, ttl, idle] = MEASURES.map((measure) => table.at(measure, index));
  const facts = write.facts("facts", [
    [text("Type"), verbatim(shown(table.typeAt(index)))],
    [text("Size"), bytes === undefined ? NONE : size(bytes)],
    [text("Length"), length === undefined ? undefined : count(length)],
    [text("Expires In"), ttl === undefined ? undefined : ttl < 0 ? text("never") : duration(ttl)],
    [text("Idle For"), idle === undefined ? undefined : duration(idle)],
  ]);
  return { title: shown(table.nameAt(index)), sections: [facts], actions: KEY_ACTIONS };
}

const UNFINISHED = gap(text("The analysis has not finished."));

const HEADER = ["name", "type", "count", "bytes", "length", "ttlMs", "idleMs"] as const;

/** For programs: bytes, and milliseconds; a `ttlMs` of -1 never expires. */
export function exportedUsage({ table, coverage, origin }: UsageSnapshot, ids: readonly string[]): ExportedRows {
  const lines = ids.flatMap((id) => {
    const known = sumAt(table, id);
    if (known) {
      const { count: keys, withSize, bytes, idle } = known.sum;
      return [[known.name, undefined, keys, withSize === keys ? bytes : undefined, undefined, undefined, idle]];
    }
    const index = keyAt(table, id);
    if (index === undefined) return [];
    const measures = MEASURES.map((measure) => table.at(measure, index));
    return [[shown(table.nameAt(index)), table.typeAt(index), 1, ...measures]];
  });
  // The panel goes on reading, but the exported rows stay as they are.
  const gaps = coverage.gaps.map((one) => (one.state === "scanning" ? UNFINISHED : one));
  if (ids.length === MAX_ROWS && table.size > MAX_ROWS)
    gaps.unshift(gap(text("These are only the {0} rows that the table shows.", count(MAX_ROWS))));
  return {
    coverage: { ...coverage, gaps },
    fromReplica: origin?.isReplica,
    header: HEADER,
    lines,
    json: lines.map((line) => Object.fromEntries(HEADER.map((name, at) => [name, line[at] ?? null]))),
  };
}
