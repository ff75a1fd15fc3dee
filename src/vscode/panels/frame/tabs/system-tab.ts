// A tab whose content a system supplies: a table such as the partitions, or documents such as the schemas.
import { formatAddress } from "../../../../core/address";
import { chosenBy } from "../../../../core/collections/group-by";
import {
  getTable,
  LIST_TAB,
  type TabColumn,
  type TabContent,
  type TabDocument,
  type TabRow,
  type TabTable,
} from "../../../../core/contract/place-page";
import { coverageOf, missingGap } from "../../../../core/coverage";
import type { Failure } from "../../../../core/failure";
import { inEnglish, plural, type Text, text } from "../../../../core/text";
import type { ExportedRows } from "../../../../observer/exports/exported-rows";
import type { Section } from "../../../../webview/panel/protocol/sections";
import type { Cell, Column, Row } from "../../../../webview/panel/protocol/table";
import type { Action } from "../../../../webview/shared/heading";
import { OPEN_LINK } from "../failure-link";
import { type Details, NO_ROWS, type Table } from "../kind";
import { TableWriter, writeRows } from "../table-writer";
import type { PageTab, TabFrame } from "./select-tab";

export const SHOW_PARTITION = "showPartition";

const MIN_WIDTH = 95;
/** The sort key of "unlimited", which is above every 64-bit number. */
const UNLIMITED = `${2n ** 64n}`;

export interface SystemTabParts {
  readonly id: string;
  readonly label: Text;
  readonly content?: TabContent;
  /** Absent until the tab has been read. */
  readonly takenAt?: number;
  readonly failure?: Failure;
  /** Replaces the ID in the names of exported files. */
  readonly prefix?: string;
  listRowEdits?(write: TableWriter): readonly Action[];
  listToolbar?(write: TableWriter): readonly Action[];
}

export const createSystemTab = <S>(parts: SystemTabParts): PageTab<S> => ({
  id: parts.id,
  label: parts.label,
  count: getTable(parts.content).count,
  frame: (reader) => tabFrame(new TableWriter(reader), parts),
  table: (_snapshot, { reader }) => tabTable(new TableWriter(reader), parts),
  details: (_snapshot, row, { reader }) => tabDetails(new TableWriter(reader), parts, row),
  exported: (_snapshot, rows) => exportTab(parts.prefix ?? parts.id, getTable(parts.content), rows),
});

function tabFrame(write: TableWriter, parts: SystemTabParts): TabFrame {
  const { columns, empty } = getTable(parts.content);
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
    columns: own.length ? own.toSpliced(1, 0, problem) : [],
    actions: [
      { id: SHOW_PARTITION, label: write.say(text("Show Records")), icon: "search", isDefault: true },
      ...(parts.listRowEdits?.(write) ?? []),
    ].map((action) => ({ ...action, hasLabel: true })),
    toolbar: parts.listToolbar?.(write),
    noRows: empty ? write.say(empty) : "",
  };
}

/** Completes a body that has no rows, such as charts. */
export const WITHOUT_ROWS = { details: () => undefined, exported: () => exportTab("", getTable(undefined), []) };

export const writeGone = (write: TableWriter): Table => ({
  ...NO_ROWS,
  sections: [{ kind: "sentences", id: "none", lines: [{ text: write.say(text("This no longer exists.")) }] }],
});

async function tabTable(write: TableWriter, parts: SystemTabParts): Promise<Table> {
  const { content, takenAt, failure } = parts;
  if (takenAt === undefined) return { ...NO_ROWS, isLoading: !failure };
  if (!content) return { ...writeGone(write), takenAt };
  if ("documents" in content)
    return { ...NO_ROWS, takenAt, sections: content.documents.flatMap((one) => showDocument(write, one)) };
  const edits = parts.listRowEdits?.(write) ?? [];
  const rows = await writeRows(content.rows, (row) => ({
    ...buildRow(write, row, content.columns, edits),
    // The rows of other tabs are parts of their address, such as the settings of a topic.
    ...((parts.id === LIST_TAB || row.partition !== undefined) && { item: { address: row.address } }),
  }));
  const summary = rows.length ? write.say(plural(rows.length, "1 row", "{0} rows")) : "";
  return { rows, facets: [], takenAt, summary, missing: write.missing(content.missing) };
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
    const value = cell.value === "unlimited" ? UNLIMITED : cell.value;
    cells[id] = content
      ? write.cell(cell.text, { tone: cell.isMuted ? "muted" : undefined, title: cell.note })
      : write.figure(cell.text, typeof value === "bigint" ? value.toString() : value, cell.note);
  }
  if (row.problem) cells.problem = write.state({ word: row.problem.text, tone: row.problem.severity });
  return { id: row.id, cells, actions: listActions(row, edits) };
}

function tabDetails(write: TableWriter, parts: SystemTabParts, id: string): Details | undefined {
  // After a reload, the open row stays open until its tab has been read.
  if (parts.takenAt === undefined) return { title: id, sections: [], actions: [] };
  const { columns, rows } = getTable(parts.content);
  const row = rows.find((one) => one.id === id);
  if (!row) return undefined;
  const { title, cells, problem } = row;
  const facts = columns.slice(1).filter(({ content }) => content !== "prose");
  const prose = columns.flatMap((column) => (column.content === "prose" && cells[column.id]?.text) || []);
  return {
    title: write.say(title),
    actions: listActions(row, parts.listRowEdits?.(write) ?? []),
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
function exportTab(tab: string, { columns, rows, missing }: TabTable, ids: readonly string[]): ExportedRows {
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
