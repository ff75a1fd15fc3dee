import type { Address } from "../../../core/address";
import { shown } from "../../../core/bytes";
import type { ValueDecoder } from "../../../core/contract/decoding";
import type { DocumentPart } from "../../../core/contract/document";
import type { Range } from "../../../core/contract/system";
import { nothingAt } from "../../../core/failure";
import { count, plural, type Text, text, verbatim } from "../../../core/text";
import type { Decoded } from "../../../core/values/decoded";
import { decodedJson } from "../../../core/values/decoded-json";
import { DocumentDecoder, decodedField } from "../../kit/decoded-value";
import { partOfBytes, readPiece } from "../../kit/document-part";
import { MAX_RESPONSE_BYTES, orUnsupported, tooLarge } from "../client/failures";
import type { Cell } from "../client/frames";
import type { ResultColumns } from "../client/result-columns";
import type { Column, Columns } from "../client/schema";
import { quoted, select } from "../client/select";
import { decodeCell } from "../client/values";
import { buildWhere, requireColumns } from "../tree/rows";
import type { InTable, Target } from "../tree/target";
import type { View } from "../tree/view";
import { outline } from "./outline";

/** rows and bytes of one piece of a partition */
const PIECE = { rows: 1_000, bytes: 1_000_000 };
/** characters of JSON: more than one answer can make */
export const MAX_JSON_LENGTH = 512 * 1024 * 1024;

type SchemaTarget = Extract<Target, { readonly is: "keyspace" | "table" }>;

const OUTLINE_ONLY = text(
  "This server does not support DESCRIBE. Options, indexes, functions and view filters are not shown.",
);

/** The statements that create a keyspace or a table, as the server writes them if it can. */
export async function readCql(
  view: View,
  target: SchemaTarget,
  part: string | undefined,
  range: Range,
  signal: AbortSignal,
): Promise<DocumentPart> {
  const described = await describe(view, target, signal).catch(orUnsupported);
  const table = target.is === "table" ? target.table : undefined;
  const statements = described ?? (await outline(view, target.keyspace, table, signal));
  const documentPart = partOfBytes(Buffer.from(`${statements.join("\n\n")}\n`), part, range);
  return { ...documentPart, language: "sql", ...(!described && { notice: OUTLINE_ONLY }) };
}

async function describe(
  { client, schema }: View,
  target: SchemaTarget,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const name = [target.keyspace, ...(target.is === "table" ? [target.table] : [])].map(quoted).join(".");
  const tables = target.is === "table" ? await schema.tables(signal, target.keyspace) : [];
  const isView = tables.some((table) => target.is === "table" && table.name === target.table && table.base);
  const what = target.is === "keyspace" ? "KEYSPACE" : isView ? "MATERIALIZED VIEW" : "TABLE";
  const statements: string[] = [];
  let length = 0;
  for (let after: Uint8Array | undefined, begins = true; begins || after; begins = false) {
    const { rows, next, bytes } = await client.query(
      { statement: `DESCRIBE ${what} ${name}`, limit: 1_000, after },
      4,
      signal,
    );
    length += bytes;
    if (length > MAX_RESPONSE_BYTES) throw tooLarge(length);
    for (const row of rows) statements.push(Buffer.from(row[3] ?? []).toString());
    after = next;
  }
  return statements;
}

interface RowsTarget extends InTable {
  readonly partition: string;
  readonly row?: string;
}

/** A row as JSON, or the rows of a partition in pieces, in their order. */
export async function readRows(
  view: View,
  address: Address,
  target: RowsTarget,
  range: Range,
  signal: AbortSignal,
  decoder: ValueDecoder | undefined,
): Promise<DocumentPart> {
  const { keyspace, table, partition, row } = target;
  const columns = await requireColumns(view, target, signal);
  const all = listColumns(columns);
  const where = buildWhere(columns, partition, row);
  const selected = { keyspace, table, columns: all.map(({ name }) => quoted(name)), where };
  const isRow = row !== undefined || !columns.clustering.length;
  const blobs = range.decoded && decoder ? new DocumentDecoder(decoder, signal) : undefined;
  let hasBytes = false;
  let length: Text | undefined;

  const documentPart = await readPiece(address.part, range, async (piece) => {
    const after = piece ? Buffer.from(piece, "hex") : undefined;
    const { rows, next } = await select(view.client, selected, isRow ? { ...PIECE, rows: 1 } : PIECE, signal, after);
    if (!rows.length && !piece) throw nothingAt(address);
    if (isRow) length = plural(all.length, "1 column", "{0} columns");
    else if (!piece && !next) length = plural(rows.length, "1 row", "{0} rows");
    hasBytes = !blobs && rows.some((cells) => all.some(({ type }, at) => type.name === "blob" && cells[at]?.length));
    const read = await Promise.all(rows.map((cells) => decodeRow({ keyspace, table }, columns, cells, blobs)));
    const [first = null] = read;
    return {
      json: decodedJson(isRow ? first : read, { maxLength: MAX_JSON_LENGTH }),
      ...(piece ? { previous: "" } : {}),
      ...(next && !isRow ? { next: Buffer.from(next).toString("hex") } : {}),
      ...((next && !isRow) || piece ? { notice: text("Rows in this part: {0}", count(rows.length)) } : {}),
    };
  });
  return {
    ...documentPart,
    ...(hasBytes ? { decodable: true } : {}),
    ...(range.lines && { facts: [verbatim(shown(`${keyspace}.${table}`)), ...(length ? [length] : [])] }),
    // A read of a partition also scans its tombstones, of which the server warns in its log.
    ...(range.lines && isRow && { rereading: "noTrace" }),
  };
}

/** The columns of a row's document, in their order. */
export const listColumns = ({ partition, clustering, fixed, regular }: Columns): readonly Column[] => [
  ...partition,
  ...clustering,
  ...fixed,
  ...regular,
];

/** @param blobs if given, a blob with a known format is decoded, and marked with that format */
export const decodeRow = (
  table: InTable,
  columns: Columns,
  cells: readonly Cell[],
  blobs: DocumentDecoder | undefined,
): Promise<Decoded> => decodeCells(table, { all: listColumns(columns), own: columns.own }, cells, blobs);

/** Like `decodeRow`, for any selection of columns. */
export async function decodeCells(
  { keyspace, table }: InTable,
  { all, own }: ResultColumns,
  cells: readonly Cell[],
  blobs: DocumentDecoder | undefined,
): Promise<Decoded> {
  const row = new Map<Decoded, Decoded>();
  for (const [index, { name, type }] of all.entries()) {
    const value = decodeCell(cells[index] ?? null, type, own);
    const isBlob = type.name === "blob" && value instanceof Uint8Array;
    const decoding = isBlob && (await blobs?.decode(value, { name: `${keyspace}.${table}.${name}`, role: "value" }));
    row.set(name, (decoding && decodedField(decoding)) || value);
  }
  return row;
}
