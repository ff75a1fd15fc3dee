// Two things that only the files themselves can tell: which of them lack a column, and how they mean their times.

import type { SparkExpression, SparkRelation, SparkRow } from "../../core/contract/spark";
import { count, text } from "../../core/text";
import type { Decoded } from "../../core/values/decoded";
import { decodedLine } from "../../core/values/decoded-json";
import type { Table } from "../../decoders/table";
import { locateCounted } from "../column-names";
import { type CellType, listScalarTypes, parseColumnType, toSent } from "./cell-types";
import { toPath } from "./check-files";
import { call, column, isIn, isNot } from "./expressions";
import { isColumnar, type ListedTable, type SparkLayout } from "./layout";
import { readPath } from "./paths";
import { OTHER_TYPE, refuseField } from "./refusals";
import type { Leaf } from "./translate-filter";

export type OpenFile = (path: string, signal: AbortSignal) => Promise<Table>;

interface Reader {
  readonly listed: ListedTable;
  readonly layout: SparkLayout;
  readonly signal: AbortSignal;
  readonly openFile: OpenFile;
  run(plan: SparkRelation): Promise<readonly SparkRow[]>;
  decode(sent: unknown, type: CellType): Decoded;
}

/** The most files whose footers are read here, and how many at once. */
const [MAX_OPENED_FILES, FILES_AT_ONCE] = [500, 16];
const COMPARED_ROWS = 100;

/**
 * Finds the files that lack the field of a leaf such as `city = null`, which a null meets and a missing field does
 * not. Spark names the files without any value, and their footers tell the rest.
 * @returns For each leaf with such files, the condition that a row is in another one.
 */
export async function findAbsences(
  leaves: readonly Leaf[],
  reader: Reader,
): Promise<ReadonlyMap<Leaf, SparkExpression>> {
  const { listed, layout, run } = reader;
  if (listed.lake || !isColumnar(listed.table) || listed.files.length < 2) return new Map();
  const fields = leaves.flatMap((leaf) => {
    const found = leaf.needsPresence && (readPath(leaf.cell, leaf.needsPresence.path) ?? leaf.cell);
    return found ? { leaf, value: found.value } : [];
  });
  if (fields.length === 0) return new Map();
  const figures = Object.fromEntries(fields.map(({ value }, at) => [`values${at}`, call("count", value)]));
  const input: SparkRelation = { kind: "group", input: layout.input, keys: { file: layout.file }, figures };
  const condition = call("in", 0n, ...Object.keys(figures).map(column));
  const rows = await run({ kind: "limit", input: { kind: "filter", input, condition }, rows: MAX_OPENED_FILES + 1 });
  if (rows.length > MAX_OPENED_FILES)
    throw refuseField(
      fields.find((_, at) => rows[0]?.[`values${at}`] === 0n)?.leaf.name ?? "",
      text(
        "Spark cannot tell a null from a missing column, and more than {0} files have no value in this column.",
        count(MAX_OPENED_FILES),
      ),
      text("Use “is null”, or “not” with “=”, which treat both alike."),
    );
  const tables: Table[] = [];
  for (let at = 0; at < rows.length; at += FILES_AT_ONCE)
    tables.push(
      ...(await Promise.all(
        rows.slice(at, at + FILES_AT_ONCE).map(({ file }) => reader.openFile(toPath(file), reader.signal)),
      )),
    );
  return new Map(
    fields.map(({ leaf }) => {
      const lacking = rows.filter((_, at) => !hasField(tables[at], leaf)).map(({ file }) => `${file}`);
      return [leaf, isNot(isIn(layout.file, lacking))];
    }),
  );
}

function hasField(file: Table | undefined, { needsPresence }: Leaf): boolean {
  const written = file?.columns.find(({ name }) => name === needsPresence?.column)?.type;
  let type = written === undefined ? undefined : parseColumnType(written, false);
  for (const name of needsPresence?.path ?? []) if (type?.kind === "struct") type = type.fields.get(name);
  return type !== undefined;
}

/**
 * Whether a file's writer decides how we show the type, as Hive does for its times, and Impala for its text. Spark
 * reads the times of ORC in the zone of its own machine, and not in that of their writer.
 */
function dependsOnWriter(type: CellType, { format }: Table): boolean {
  if (type.kind !== "time") return type.kind === "bytes";
  return type.held === "wallClock" || (type.held === "timestamp" && (type.zone === "" || format.includes("orc")));
}

/** Compares the first values of such fields with our own. Rejects with a `Failure` if they differ. */
export async function checkFirstValues(fields: readonly string[], reader: Reader): Promise<void> {
  const { listed, layout, signal, run, decode } = reader;
  const names = layout.columns.map(({ name }) => name);
  const used = new Set(fields.map((field) => locateCounted(field, names)?.column));
  const columns = layout.columns.filter(
    ({ cell }, at) => used.has(at) && listScalarTypes(cell.type).some((type) => dependsOnWriter(type, listed.table)),
  );
  if (columns.length === 0 || listed.lake) return;
  const cells = Object.fromEntries(columns.map(({ cell }, at) => [`cell${at}`, toSent(cell)]));
  const input: SparkRelation = {
    kind: "select",
    input: layout.input,
    columns: { ...cells, file: layout.file, block: layout.position[0] ?? layout.file },
  };
  // A limit takes the first rows of the first task, which are those of one file.
  const first = await run({ kind: "limit", input, rows: COMPARED_ROWS });
  const rows = first.filter(({ file, block }) => file === first[0]?.file && block === 0n);
  if (rows.length === 0) return;
  const file = await reader.openFile(toPath(rows[0]?.file), signal);
  for (const [at, { name, cell }] of columns.entries()) {
    const index = file.columns.findIndex((one) => one.name === name);
    if (index < 0) continue;
    const ours = (await file.rows(0, rows.length, signal, [index])).rows;
    const isSame = ours.every(
      ([value], row) => decodedLine(value ?? null) === decodedLine(decode(rows[row]?.[`cell${at}`], cell.type)),
    );
    if (!isSame) throw refuseField(name, OTHER_TYPE);
  }
}
