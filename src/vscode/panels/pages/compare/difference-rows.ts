// The heading and the table of a comparison.
import { shown } from "../../../../core/bytes";
import { coverageOf, gap, warningLines } from "../../../../core/coverage";
import { count, inEnglish, joinSentences, plural, type Text, text } from "../../../../core/text";
import { type Difference, describeDifference, type Pair, SIDES } from "../../../../features/compare/difference";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import type { Sentence } from "../../../../webview/panel/protocol/sections";
import type { FrameParts, PageRow, Table } from "../../frame/kind";
import { type TableWriter, writeRows } from "../../frame/table-writer";
import type { ComparisonSnapshot } from "./reading";

export const ACTIONS = {
  open: "open",
  a: "openA",
  b: "openB",
  diff: "diff",
  readRest: "readRest",
  readValues: "readValues",
} as const;

const KINDS: Readonly<Record<Difference["kind"], { readonly title: Text; readonly icon: string }>> = {
  total: { title: text("Total"), icon: "table" },
  setting: { title: text("Setting"), icon: "settings" },
  item: { title: text("Item"), icon: "key" },
  field: { title: text("Field"), icon: "json" },
};

export const identifyDifference = ({ kind, aspect, path }: Difference): string => `${kind} ${aspect} ${path}`;

export function buildFrame(
  write: TableWriter,
  names: Pair<string>,
  snapshot: ComparisonSnapshot | undefined,
): FrameParts {
  const action = (id: string, label: Text, icon: string) => ({ id, label: write.say(label), icon });
  const diff = snapshot && nameDiff(snapshot);
  const side = { grow: 3, minWidth: 140, fitsUpTo: 420, optional: true };
  return {
    heading: {
      name: `${write.say(text("A: {0}", names.a))} ↔ ${write.say(text("B: {0}", names.b))}`,
      icon: "arrow-swap",
      facts: snapshot ? [write.fact(summarize(snapshot))] : [],
      buttons: diff && [{ ...action(ACTIONS.diff, diff, "diff"), hasLabel: true }],
    },
    updates: "onRequest",
    columns: [
      write.column("path", text("Name"), { grow: 2, minWidth: 160, essential: true, isName: true }),
      write.column("what", text("Difference"), { grow: 3, minWidth: 140, fitsUpTo: 640, essential: true }),
      write.column("a", text("A: {0}", names.a), side),
      write.column("b", text("B: {0}", names.b), side),
    ],
    actions: [action(ACTIONS.a, text("Open in A"), "arrow-left"), action(ACTIONS.b, text("Open in B"), "arrow-right")],
    noRows: write.say(explainNoRows(snapshot)),
  };
}

/** The label of the button that opens both sides in the diff editor, if they have documents. */
function nameDiff({ subjects: { a, b } }: ComparisonSnapshot): Text | undefined {
  if ([a, b].every(({ kind }) => kind === "topic" || kind === "settings")) return text("Compare All Settings");
  return a.kind === "files" && b.kind === "files" ? text("Open Diff") : undefined;
}

function summarize({ total, state, coverage }: ComparisonSnapshot): Text {
  const found = total === 1 ? text("{0} difference", count(total)) : text("{0} differences", count(total));
  if (state !== "done") return text("{0} so far", found);
  return coverage.gaps.length ? text("{0} in what was compared", found) : found;
}

function explainNoRows(snapshot: ComparisonSnapshot | undefined): Text {
  if (snapshot?.total) return text("No difference matches.");
  return snapshot?.state === "reading" ? text("No difference so far.") : text("No difference in what was compared.");
}

export async function buildTable(write: TableWriter, snapshot: ComparisonSnapshot): Promise<Table> {
  const { differences, total, takenAt, compared, hint } = snapshot;
  const scope = [...compared, ...(hint ? [hint] : [])];
  const kinds = write.facet("kind", text("Kind"), {
    rows: differences,
    getValues: ({ kind }) => [kind],
    getLabel: (kind) => KINDS[kind as Difference["kind"]].title,
  });
  const cut = text("The largest {0} of {1}", count(differences.length), count(total));
  return {
    rows: await writeRows(differences, (difference) => buildRow(write, difference)),
    facets: kinds.options.length > 1 ? [kinds] : [],
    summary: write.say(plural(total, "1 difference", "{0} differences")),
    takenAt,
    missing: listWarnings(write, snapshot),
    ...(scope.length > 0 && { note: write.say(scope.reduce(joinSentences)) }),
    ...(total > differences.length && { extent: { text: write.say(cut) }, isPartial: true }),
  };
}

function buildRow(write: TableWriter, difference: Difference): PageRow {
  const { kind, path, label } = difference;
  const sides = SIDES.flatMap((side) => {
    const { shown: value } = difference[side] ?? {};
    return value ? [[side, write.cell(value)] as const] : [];
  });
  return {
    id: identifyDifference(difference),
    cells: {
      path: { text: shown(path), icon: { name: KINDS[kind].icon, label: write.say(KINDS[kind].title) } },
      what: write.cell(label),
      ...Object.fromEntries(sides),
    },
    facets: { kind: [kind] },
    link: ACTIONS.open,
    actions: SIDES.filter((side) => difference[side]).map((side) => ACTIONS[side]),
  };
}

function listWarnings(write: TableWriter, snapshot: ComparisonSnapshot): readonly Sentence[] {
  const { coverage, state, asksAboutTrace } = snapshot;
  const link = (action: string, label: Text) => ({ link: { label: write.say(label), action, row: "" } });
  const warnings = warningLines(coverage).map(
    (line, at): Sentence => ({
      text: write.say(line),
      tone: "warning",
      // The gaps of the trace come first.
      ...(asksAboutTrace && at === 0 && link(ACTIONS.readValues, text("Compare Values"))),
    }),
  );
  const pause: Sentence = {
    text: write.say(text("The comparison has paused after {0} items.", count(coverage.read))),
    tone: "warning",
    ...link(ACTIONS.readRest, text("Compare the Rest")),
  };
  return state === "paused" ? [pause, ...warnings] : warnings;
}

export function exportDifferences(
  { differences, coverage, state }: ComparisonSnapshot,
  ids: readonly string[],
): ExportedRows {
  const byId = new Map(differences.map((one) => [identifyDifference(one), one]));
  const json = ids
    .flatMap((id) => byId.get(id) ?? [])
    .map((one) => ({ kind: one.kind, path: one.path, aspect: one.aspect, text: inEnglish(describeDifference(one)) }));
  const unfinished = state === "done" ? undefined : gap(text("The comparison has not ended."));
  return {
    header: ["kind", "path", "aspect", "text"],
    lines: json.map((one) => Object.values(one)),
    json,
    coverage: coverageOf(coverage.read, unfinished, ...coverage.gaps),
  };
}
