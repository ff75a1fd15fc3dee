import { isTaskOutput } from "../../../../core/frameworks/hadoop-output";
import { count, plural } from "../../../../core/text";
import { type FileChange, splitLines } from "../../file-change";
import type { Finding } from "../../finding";
import { formatItem, toPattern } from "../../names";
import { buildFinding, hasAny, MIN_SIBLINGS } from "../evidence";

/** A file that always has the latest batch keeps about its length, so the new rows must be clearly fewer. */
const MAX_ROW_RATIO = 0.75;
const MAX_COLUMNS = 16;

/** The files that were replaced by what should have followed their lines. */
export function* findOverwrittenFiles(changes: readonly FileChange[]): Generator<void, readonly Finding[]> {
  const withText: FileChange[] = [];
  const newSizes = new Set<number | undefined>();
  for (const [at, change] of changes.entries()) {
    if (at % 1_000 === 0) yield;
    if (change.text) withText.push(change);
    else if (change.after?.type === "file") newSizes.add(change.after.size);
  }
  const overwritten: FileChange[] = [];
  for (const change of withText) {
    const [old, now] = [splitLines(change.text?.before ?? ""), splitLines(change.text?.after ?? "")];
    const last = old.at(-1);
    if (!last || isTaskOutput(change.address.path.at(-1) ?? "") || !isContinuation(old, now)) continue;
    const isArchived =
      newSizes.has(change.before?.size) ||
      withText.some((one) => (one.text?.after ?? one.text?.appended)?.includes(last));
    if (!isArchived) overwritten.push(change);
    yield;
  }
  return [...Map.groupBy(overwritten, ({ name }) => toPattern(name)).values()].flatMap((own) => {
    if (!hasAny(own)) return [];
    const { name, text: { before = "", after = "" } = {} }: FileChange = own[0];
    const sentence = plural(
      splitLines(before).length,
      "{1} was overwritten with lines that seem to continue the earlier ones, which are gone. It had 1 line, and now has {2}.",
      "{1} was overwritten with lines that seem to continue the earlier ones, which are gone. It had {0} lines, and now has {2}.",
      formatItem(name),
      count(splitLines(after).length),
    );
    return buildFinding("overwritten-file", sentence, own);
  });
}

const splitFields = (line: string): readonly string[] =>
  line.split(/[,;\t|]/.test(line) ? /[,;\t|]/ : / +/, MAX_COLUMNS);

/** Whether the new rows are others than the old ones, and either lack their header or carry on one of their columns. */
function isContinuation(before: readonly string[], after: readonly string[]): boolean {
  const isHeader = (line = "") => !/\b\d/.test(line);
  const toRows = (lines: readonly string[]) => lines.slice(Number(isHeader(lines[0]))).map(splitFields);
  const [old, now] = [toRows(before), toRows(after)];
  const width = old[0]?.length ?? 0;
  if (old.length < MIN_SIBLINGS || now[0]?.length !== width || isHeader(before[1])) return false;
  const oldLines = new Set(before.slice(1));
  if (after.some((line) => oldLines.has(line))) return false;
  const columns = Array.from({ length: width }, (_, at) => {
    const [earlier = [], later = []] = [old, now].map((rows) => rows.map((row) => row[at] ?? ""));
    return { earlier, later, known: new Set(earlier) };
  });
  // A snapshot has new values for the same keys.
  const keys = columns.find(({ known }) => known.size === old.length);
  if (keys && 2 * keys.later.filter((key) => keys.known.has(key)).length >= now.length) return false;
  if (isHeader(before[0]) && !isHeader(after[0])) return true;
  if (now.length > MAX_ROW_RATIO * old.length) return false;
  const { compare } = new Intl.Collator("en", { numeric: true });
  return columns.some(
    ({ earlier, later, known }) =>
      known.size > 1 &&
      !known.has(later.at(-1) ?? "") &&
      [...earlier, ...later].every((field, at, all) => /\d/.test(field) && compare(all[at - 1] ?? field, field) <= 0),
  );
}
