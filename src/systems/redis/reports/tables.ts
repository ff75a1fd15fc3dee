// Clients, Slow Log and Info as the tables of the server's page.
import { type Address, child } from "../../../core/address";
import { clip, shown } from "../../../core/bytes";
import type { TabCell, TabColumn, TabRow, TabTable } from "../../../core/contract/place-page";
import { isFailure, nothingAt } from "../../../core/failure";
import { count, duration, size, type Text, text, time, verbatim } from "../../../core/text";
import { Decimal, type Decoded } from "../../../core/values/decoded";
import { inSense } from "../../../core/wording/in-sense";
import { parseTotal } from "../../kit/metrics";
import type { Opened } from "../client/connect";
import { CLIENT_NAME } from "../client/own-name";
import { askNodes } from "./document";
import { type ReportId, reportAt } from "./rows";

type Fields = ReadonlyMap<Decoded, Decoded>;
type ReportRow = Omit<TabRow, "address">;

interface ReportTable {
  readonly columns: readonly TabColumn[];
  readonly empty?: Text;
  /** @param content that of one node in the JSON document */
  listRows(content: Decoded): ReportRow[];
}

const MAX_TITLE_LENGTH = 80;

const TABLES: Readonly<Record<ReportId, ReportTable>> = {
  clients: {
    columns: [
      { id: "name", label: text("Name"), content: "text", minWidth: 140 },
      { id: "addr", label: text("Address"), content: "text", minWidth: 140 },
      { id: "cmd", label: text("Last Command"), content: "text", minWidth: 130 },
      { id: "idle", label: inSense("duration", text("Idle")) },
      { id: "age", label: inSense("connection", text("Age")) },
      { id: "db", label: text("Database") },
      { id: "memory", label: text("Memory") },
      { id: "user", label: text("User"), content: "text" },
      { id: "flags", label: text("Flags"), content: "text", minWidth: 70 },
    ],
    listRows: (content) =>
      listItems(content)
        .sort((one, other) => Number(isOwn(one)) - Number(isOwn(other)))
        .map(buildClientRow),
  },
  slowlog: {
    columns: [
      { id: "command", label: text("Command"), content: "text", minWidth: 220 },
      { id: "microseconds", label: text("Duration") },
      { id: "time", label: text("Time"), minWidth: 170 },
      { id: "clientName", label: text("Client"), content: "text", minWidth: 140 },
      { id: "client", label: text("Address"), content: "text", minWidth: 140 },
    ],
    empty: text("The slow log is empty. It gets the commands that take longer than slowlog-log-slower-than."),
    listRows: (content) => listItems(content).map(buildSlowRow),
  },
  info: {
    columns: [
      { id: "name", label: text("Name"), content: "text", minWidth: 220 },
      { id: "value", label: text("Value"), content: "text", minWidth: 220 },
      { id: "section", label: text("Section"), content: "text" },
    ],
    listRows: (content) =>
      [...toFields(content)].flatMap(([section, fields]) =>
        [...toFields(fields)].map(([name, value]) => ({
          id: `${section} ${name}`,
          title: toCell(name).text,
          cells: { name: toCell(name), value: toCell(value), section: { ...toCell(section), isMuted: true } },
        })),
      ),
  },
};

export async function readReportTable(
  opened: Opened,
  top: Address,
  id: string,
  signal: AbortSignal,
): Promise<TabTable> {
  const address = child(top, id);
  const report = reportAt(address);
  if (!report) throw nothingAt(address);
  const { columns, empty, listRows } = TABLES[report.id];
  const nodes = await askNodes(opened, report.id, signal);
  const nodeColumn: TabColumn = { id: "node", label: text("Node"), content: "text", minWidth: 140 };
  return {
    columns: nodes.length > 1 ? columns.toSpliced(2, 0, nodeColumn) : columns,
    empty,
    rows: nodes.flatMap(({ node, result }) =>
      (isFailure(result) ? [] : listRows(result.content)).map((row) => ({
        ...row,
        id: `${node} ${row.id}`,
        address,
        cells: { ...row.cells, node: toCell(node) },
      })),
    ),
    missing: nodes.flatMap(({ node, result }) => {
      const why = isFailure(result) ? result.what : result.notice;
      return why ? { what: verbatim(node), why } : [];
    }),
    // CLIENT LIST blocks the server while it lists all clients, also those that are left out here.
    isCostly: nodes.some(({ result }) => !isFailure(result) && result.notice !== undefined),
  };
}

const toFields = (value: Decoded): Fields => (value instanceof Map ? value : new Map());
const listItems = (content: Decoded): Fields[] => (Array.isArray(content) ? content.map(toFields) : []);
const isOwn = (client: Fields): boolean => client.get("name") === CLIENT_NAME;

const format = (value: Decoded | undefined): string =>
  value instanceof Decimal ? value.digits : shown(value instanceof Uint8Array ? value : String(value ?? ""));

const toCell = (value: Decoded | undefined): TabCell => ({ text: verbatim(format(value)) });

function toFigure(field: Decoded | undefined, describe: (value: number) => Text): TabCell {
  const value = parseTotal(format(field));
  return value === undefined ? { text: text("unknown") } : { text: describe(Number(value)), value };
}

function buildClientRow(client: Fields): ReportRow {
  const name = client.get("name");
  const toDuration = (seconds: number) => (seconds ? duration(seconds * 1_000) : text("{0} s", 0));
  return {
    id: format(client.get("id")),
    title: toCell(name || client.get("addr")).text,
    cells: {
      ...Object.fromEntries(["addr", "cmd", "user", "flags"].map((id) => [id, toCell(client.get(id))])),
      name: { text: name ? toCell(name).text : text("no name"), isMuted: !name || isOwn(client) },
      idle: toFigure(client.get("idle"), toDuration),
      age: toFigure(client.get("age"), toDuration),
      db: toFigure(client.get("db"), count),
      memory: toFigure(client.get("tot-mem"), size),
    },
  };
}

function buildSlowRow(entry: Fields): ReportRow {
  const words = entry.get("command");
  const command = (Array.isArray(words) ? words.map(format) : [])
    .map((word) => (/^$|\s/.test(word) ? `"${word.replaceAll('"', '\\"')}"` : word))
    .join(" ");
  return {
    id: format(entry.get("id")),
    title: verbatim(clip(command, MAX_TITLE_LENGTH)),
    isOwn: entry.get("clientName") === CLIENT_NAME,
    cells: {
      command: { text: verbatim(command) },
      microseconds: toFigure(entry.get("microseconds"), (micros) => text("{0} ms", count(micros / 1_000))),
      time: toFigure(Date.parse(format(entry.get("time"))), time),
      clientName: toCell(entry.get("clientName")),
      client: toCell(entry.get("client")),
    },
  };
}
