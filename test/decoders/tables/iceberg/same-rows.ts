import assert from "node:assert/strict";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { inspect, isDeepStrictEqual } from "node:util";
import type { Decoded } from "../../../../src/core/values/decoded";
import { decodedJson } from "../../../../src/core/values/decoded-json";
import type { Row, Table } from "../../../../src/decoders/table";
import { openDirectory } from "../../../../src/decoders/tables/directory";
import { CurrentFiles } from "../../../../src/decoders/tables/lake/current-files";
import { exportTable } from "../../../../src/observer/exports/export-table";
import { findRows, type RowQuery } from "../../../../src/tables/find-rows";
import { ALL_ROWS, rowFilter } from "../../../../src/tables/row-filter";
import { NEVER } from "../../../support/session";
import { countTable } from "../../../tables/count-table";
import { filesOf, scan } from "../memory-files";
import type { Shown, WrittenTable } from "./random-tables";

function show(value: Decoded | undefined): Shown {
  if (value instanceof Map) return [...value.values()].map(show);
  if (value instanceof Uint8Array) return Buffer.from(value).toString("hex");
  assert.notEqual(value, undefined);
  return value === null || typeof value === "string" ? value : decodedJson(value ?? null);
}

const toSet = (rows: readonly (readonly Shown[])[]): readonly string[] => rows.map((row) => JSON.stringify(row)).sort();
export const showRows = (rows: readonly Row[]): readonly string[] => toSet(rows.map((row) => row.map(show)));

async function find(table: Table, query: Pick<RowQuery<Shown>, "filter" | "sort">) {
  const found: (readonly Shown[])[] = [];
  for await (const { rows, gaps } of findRows(table, { ...query, limit: 100_000, formatCell: show }, NEVER)) {
    assert.deepEqual(gaps, []);
    for (const { cells } of rows) found.push(cells);
  }
  return found;
}

/** Asks a table in every way, each time newly opened, and compares the answer with the rows of Iceberg's reader. */
export async function assertSameRows({ files, columns, rows, history }: WrittenTable): Promise<void> {
  const open = () => openDirectory(filesOf(files), "/data", NEVER);
  // A diff of thousands of rows would take minutes.
  const assertEqual = (what: string, actual: readonly unknown[], expected: readonly unknown[]) => {
    const at = [...actual, undefined].findIndex((item, index) => !isDeepStrictEqual(item, expected[index]));
    if (at >= 0)
      assert.fail(
        `${what}, item ${at}: ${inspect(actual[at])} instead of ${inspect(expected[at])}\nafter ${history.join("; ")}`,
      );
  };
  const id = columns.indexOf("id");
  const listIds = (some: WrittenTable["rows"]) => some.map((row) => Number(row[id]));

  const table = await open();
  const early = table.total ?? rows.length;
  const pages = await scan(table, rows.length > 1_000 ? 777 : 5);
  assertEqual("pages", showRows(pages.rows), toSet(rows));
  assertEqual(
    "table",
    [pages.warning, table.columns.map(({ name }) => name), early, table.total],
    ["", columns, rows.length, rows.length],
  );
  const middle = rows.length >> 1;
  assertEqual("jump", (await (await open()).rows(middle, 3, NEVER)).rows, pages.rows.slice(middle, middle + 3));

  const sorted = await find(await open(), { filter: ALL_ROWS, sort: { column: id, descending: true } });
  assertEqual("sort", [listIds(sorted), toSet(sorted)], [listIds(rows).sort((a, b) => b - a), toSet(rows)]);

  const inOslo = rows.filter((row) => row[columns.indexOf("city")] === "Oslo");
  const expensive = rows.filter((row) => Number(row[columns.indexOf("amount")]) > 1);
  for (const [condition, expected] of [
    ["", rows],
    ["city = Oslo", inOslo],
    ["amount > 1", expensive],
  ] as const) {
    const { answer, warning } = await countTable(await open(), condition);
    const sum = listIds(expected).reduce((total, one) => total + one, 0);
    assertEqual(`count ${condition}`, [answer.count, answer.sum || 0, warning], [expected.length, sum, ""]);
    const searched = await open();
    assertEqual(condition, toSet(await find(searched, { filter: rowFilter(condition, searched) })), toSet(expected));
  }
  const withText = rows.filter((row) => row.flat().includes("Köln"));
  assertEqual("text", toSet(await find(await open(), { filter: rowFilter("köln", table) })), toSet(withText));

  assertEqual("file by file", showRows(await readEachFile(files)), toSet(rows));
  assertEqual("export", (await exportIds(await open())).sort(), listIds(rows).sort());
}

/** As a search of files does. */
async function readEachFile(files: WrittenTable["files"]): Promise<readonly Row[]> {
  const current = await CurrentFiles.load(filesOf(files), "/data", NEVER);
  const tables = await Promise.all(Object.keys(files).map((path) => current.open(`/data/${path}`, NEVER)));
  const pages = await Promise.all(tables.map((table) => table && scan(table, 1_000)));
  return pages.flatMap((page) => page?.rows ?? []);
}

async function exportIds(table: Table): Promise<number[]> {
  const folder = await mkdtemp(join(tmpdir(), "export-"));
  try {
    await exportTable(table, "jsonl", join(folder, "rows"), NEVER, () => {});
    const lines = (await readFile(join(folder, "rows"), "utf8")).split("\n").filter(Boolean);
    return lines.map((line) => JSON.parse(line).id);
  } finally {
    await rm(folder, { recursive: true });
  }
}
