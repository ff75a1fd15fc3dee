// A tab whose content a system supplies: a table such as the partitions, or documents such as the schemas.
import { formatAddress } from "../../../core/address";
import { chosenBy } from "../../../core/collections/group-by";
import type { TabColumn, TabContent, TabDocument, TabRow, TabTable } from "../../../core/contract/place-page";
import { coverageOf, missingGap } from "../../../core/coverage";
import { inEnglish, plural, text } from "../../../core/text";
import type { ExportedRows } from "../../../observer/exports/exported-rows";
import type { Section } from "../../../webview/panel/protocol/sections";
import type { Cell, Column, Row } from "../../../webview/panel/protocol/table";
import type { Action } from "../../../webview/shared/heading";
import { OPEN_LINK } from "../failure-link";
import type { Details, FrameParts, Table } from "../kind";
import { type TableWriter, writeRows } from "../table-writer";

export const SHOW_PARTITION = "showPartition";

const NO_TABLE: TabTable = { columns: [], rows: [], missing: [] };
const MIN_WIDTH = 95;

export const getTable = (content: TabContent | undefined): TabTable =>
  content && "rows" in content ? content : NO_TABLE;

export function tabFrame(
  write: TableWriter,
  { columns, empty }: TabTable,
  rowEdits: readonly Action[],
): Omit<FrameParts, "heading"> {
  const own = columns.map(
    ({ id, label, help, minWidth = MIN_WIDTH, content }, at): Column =>
      write.column(id, label, {
        help,
        minWidth,
        essential: at < 2,
        ...(content === undefined && { align: "end" }),
        ...(content === "text" && at === 0 && { isName: true }),
        ...(content === "prose" && { grow: 8, optional: true, sortable: false }),
      }),
  );
  const problem = write.column("problem", text("Problem"), { minWidth: 160, optional: true, essential: true });
  return {
    readsOnce: true,
    columns: own.length ? own.toSpliced(1, 0, problem) : [],
    actions: [
      { id: SHOW_PARTITION, label: write.say(text("Show Records")), icon: "search", isDefault: true },
      ...rowEdits,
    ].map((action) => ({ ...action, hasLabel: true })),
    noRows: empty ? write.say(empty) : "",
  };
}

export async function tabTable(
  write: TableWriter,
  content: TabContent | undefined,
  rowEdits: readonly Action[],
): Promise<Table> {
  const { columns, rows, missing } = getTable(content);
  const none: Section = { kind: "sentences", id: "none", lines: [{ text: write.say(text("This no longer exists.")) }] };
  return {
    rows: await writeRows(rows, (row) => buildRow(write, row, columns, rowEdits)),
    facets: [],
    summary: rows.length ? write.say(plural(rows.length, "1 row", "{0} rows")) : "",
    missing: write.missing(missing),
    ...(!content && { sections: [none] }),
    ...(content &&
      "documents" in content && { sections: content.documents.flatMap((one) => showDocument(write, one)) }),
  };
}

function showDocument(write: TableWriter, { address, title, note, content }: TabDocument): readonly Section[] {
  const id = formatAddress(address);
  const link = { label: write.say(text("Open Document")), action: OPEN_LINK, row: id };
  return [
    { ...write.code(id, title, content), note: write.say(note) },
    { kind: "sentences", id: `open ${id}`, lines: [{ text: "", link }] },
  ];
}

const listActions = ({ partition }: TabRow, edits: readonly Action[]): readonly string[] => [
  ...(partition === undefined ? [] : [SHOW_PARTITION]),
  ...edits.map(({ id }) => id),
];

function buildRow(write: TableWriter, row: TabRow, columns: readonly TabColumn[], edits: readonly Action[]): Row {
  const cells: Record<string, Cell> = {};
  for (const { id, content } of columns) {
    const cell = row.cells[id];
    if (!cell) continue;
    cells[id] = content
      ? write.cell(cell.text, { tone: cell.isMuted ? "muted" : undefined, title: cell.note })
      : write.figure(cell.text, typeof cell.value === "bigint" ? cell.value.toString() : cell.value, cell.note);
  }
  if (row.problem) cells.problem = write.state({ word: row.problem.text, tone: row.problem.severity });
  return { id: row.id, cells, actions: listActions(row, edits) };
}

export function tabDetails(
  write: TableWriter,
  { columns, rows }: TabTable,
  id: string,
  edits: readonly Action[],
): Details | undefined {
  const row = rows.find((one) => one.id === id);
  if (!row) return undefined;
  const { title, cells, problem } = row;
  const facts = columns.slice(1).filter(({ content }) => content !== "prose");
  const prose = columns.flatMap((column) => (column.content === "prose" && cells[column.id]?.text) || []);
  return {
    title: write.say(title),
    actions: listActions(row, edits),
    sections: [
      {
        kind: "sentences",
        id: "problem",
        lines: problem ? [{ text: write.say(problem.text), tone: problem.severity }] : [],
      },
      write.facts(
        "facts",
        facts.map((column) => [column.label, cells[column.id]?.text]),
      ),
      { kind: "sentences", id: "prose", lines: prose.map((line) => ({ text: write.say(line) })) },
    ],
  };
}

/** A figure has its exact value and its text, which says whether the value is only a bound. */
export function exportTab(tab: string, { columns, rows, missing }: TabTable, ids: readonly string[]): ExportedRows {
  const header = [...columns.flatMap(({ id, content }) => (content ? [id] : [id, `${id}Text`])), "problem"];
  const lines = chosenBy(ids, rows, ({ id }) => id).map(({ cells, problem }) => [
    ...columns.flatMap(({ id, content }) => {
      const cell = cells[id];
      return [...(content ? [] : [cell?.value?.toString()]), cell && inEnglish(cell.text)];
    }),
    problem && inEnglish(problem.text),
  ]);
  const json = lines.map((line) => Object.fromEntries(line.map((field, at) => [header[at], field ?? null])));
  return { prefix: tab, header, lines, json, coverage: coverageOf(lines.length, ...missing.map(missingGap)) };
}
