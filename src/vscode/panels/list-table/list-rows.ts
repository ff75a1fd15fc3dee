import type { Edit } from "../../../core/contract/edit";
import type { ListFigure, ListRow } from "../../../core/contract/list-table";
import { coverageOf, missingGap } from "../../../core/coverage";
import { english, type LocaleContext, render, renderAll, type Text, text } from "../../../core/text";
import type { ListSnapshot } from "../../../features/list-reading";
import type { ExportedRows } from "../../../observer/exports/exported-rows";
import type { Cell, Row } from "../../../webview/panel/protocol/table";
import type { FrameParts, RowView, Table } from "../kind";
import { TableWriter, writeRows } from "../table-writer";

const FIGURE_WIDTH = 85;
/** The sort key of "unlimited", which is above every 64-bit number. */
const UNLIMITED = `${2n ** 64n}`;

export interface ListSubject {
  readonly title: Text;
  /** The edit that adds a row. */
  readonly create?: Edit;
}

export function listFrame(reader: LocaleContext, { title, create }: ListSubject, snapshot?: ListSnapshot): FrameParts {
  const write = new TableWriter(reader);
  const columns = snapshot && [
    write.column("name", snapshot.nameLabel, { grow: 4, minWidth: 150, isName: true }),
    ...snapshot.columns.map(({ id, label, help, minWidth = FIGURE_WIDTH }) => write.figures(id, label, minWidth, help)),
    write.column("problem", text("Problem"), { grow: 2, minWidth: 170, optional: true, priority: 1 }),
  ];
  return {
    heading: {
      name: write.say(title),
      icon: "table",
      facts: snapshot?.facts.map((fact) => write.fact(fact)) ?? [],
      primary: create && { id: "create", label: write.say(create.title) },
    },
    readsOnce: true,
    columns: columns ?? [],
    actions: [{ id: "reveal", label: write.say(text("Show in Tree")), icon: "list-tree" }],
    noRows: write.say(text("The list is empty.")),
  };
}

export async function listRows({ rows, facts, missing, takenAt }: ListSnapshot, { reader }: RowView): Promise<Table> {
  const write = new TableWriter(reader);
  return {
    rows: await writeRows(rows, (row) => buildRow(row, write)),
    facets: [],
    takenAt,
    summary: renderAll(facts, reader) ?? "",
    missing: write.missing(missing),
  };
}

function buildRow({ name, figures, problems }: ListRow, write: TableWriter): Row {
  const cells: Record<string, Cell> = { name };
  for (const [id, { text, value, note }] of Object.entries(figures))
    cells[id] = write.figure(text, value === "unlimited" ? UNLIMITED : value?.toString(), note);
  if (problems.length) cells.problem = { text: renderAll(problems, write.reader) ?? "", tone: "warning" };
  return { id: name, cells, actions: ["reveal"], link: "open" };
}

/** Each figure has its value as a decimal string, and its text, which says whether the value is only a bound. */
export function exportedList({ columns, rows, missing }: ListSnapshot, names: readonly string[]): ExportedRows {
  const reader = english();
  const byName = new Map(rows.map((row) => [row.name, row]));
  const toFields = (figure: ListFigure | undefined) => [
    figure?.value?.toString(),
    figure && render(figure.text, reader),
  ];
  const header = ["name", ...columns.flatMap(({ id }) => [id, `${id}Text`]), "problem"];
  const lines = names
    .flatMap((name) => byName.get(name) ?? [])
    .map(({ name, figures, problems }) => [
      name,
      ...columns.flatMap(({ id }) => toFields(figures[id])),
      renderAll(problems, reader) || undefined,
    ]);
  const json = lines.map((line) => Object.fromEntries(line.map((field, at) => [header[at], field ?? null])));
  return { coverage: coverageOf(lines.length, ...missing.map(missingGap)), header, lines, json };
}
