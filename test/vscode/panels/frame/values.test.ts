import assert from "node:assert/strict";
import { count, english, size, text, time } from "../../../../src/core/text";
import type { Decoded } from "../../../../src/core/values/decoded";
import type { CellValue, Matches } from "../../../../src/vscode/panels/frame/kind";
import { TableWriter } from "../../../../src/vscode/panels/frame/table-writer";
import { filterByCell } from "../../../../src/vscode/panels/frame/values/cell-filter";
import { readShownCell, requireText } from "../../../../src/vscode/panels/frame/values/cell-value";
import { ShownExport } from "../../../../src/vscode/panels/frame/values/shown-export";
import { buildDueCell } from "../../../../src/vscode/panels/pages/jobs/job-table";
import { buildAgeCell } from "../../../../src/vscode/panels/pages/jobs/list-page";
import { lockRow } from "../../../../src/vscode/panels/pages/locks/lock-rows";
import { filterRows } from "../../../../src/webview/panel/lines";
import { EVERYTHING } from "../../../../src/webview/panel/search/choices";
import { held, TAKEN_AT } from "../pages/locks/snapshot";

describe("the value of a cell", () => {
  const reader = { ...english(), locale: "de", timeZone: "Asia/Shanghai" };
  const write = new TableWriter(reader);

  it("is the exact number or time, unless the cell only gives a bound or a word", () => {
    const cells = [
      write.figure(count(2n ** 60n + 1n), `${2n ** 60n + 1n}`),
      write.figure(size(1_234_567), 1_234_567),
      write.time(Date.UTC(2026, 2, 4, 10, 30)),
      write.figure(text("≥ {0}", count(345)), 345),
      write.figure(text("never"), 9e15),
      write.muted(),
      buildAgeCell(0, write),
    ];
    assert.deepEqual(
      cells.map((cell) => readShownCell(cell, reader)?.value),
      [2n ** 60n + 1n, 1_234_567, "2026-03-04T10:30:00.000Z", "≥ 345", "never", undefined, "1970-01-01T00:00:00.000Z"],
    );
  });

  it("is the seconds that are left under “Time to Live”, and a moment under “Due” and “Time”", () => {
    const at = Date.UTC(2099, 2, 4, 10, 30);
    const { cells } = lockRow(held("report", "worker", 56 * 60_000), { database: "0" }, reader);
    const readTtl = (now: number) => readShownCell(cells.ttl, { ...reader, now })?.value;
    assert.deepEqual([readTtl(TAKEN_AT), readTtl(TAKEN_AT + 500), readTtl(at)], [3_360, 3_359.5, 0]);
    for (const cell of [buildDueCell(at, write), write.figure(time(at), at)])
      assert.equal(readShownCell(cell, reader)?.value, "2099-03-04T10:30:00.000Z");
  });

  it("is not copied if the table has only its beginning", () => {
    assert.throws(() => requireText(readShownCell(`${"x".repeat(400)}…`, reader)), /only a part/);
  });
});

describe("Filter by This Value", () => {
  const row = { id: "a", cells: { lag: "5", name: "a" } };
  const cell = (field: string, value: Decoded) => ({ row, column: "lag", value: { field, value } });

  it("matches the whole text in one column of a loaded table", () => {
    const { facets = {} } = filterByCell(cell("", 5), { columns: [] }, { filter: "" });
    const others = [
      { id: "b", cells: { lag: "15", name: "b" } },
      { id: "c", cells: { lag: "0", name: "5" } },
    ];
    assert.deepEqual(filterRows([...others, row], { filter: "", facets }), [row]);
  });

  it("keeps the search, and tells a field of the value from a fact with its name", () => {
    const search = { ...EVERYTHING, text: "paid", conditions: ["total > 5"] };
    const narrow = (field: string) =>
      filterByCell(cell(field, 7), { columns: [], filtering: "search" }, { filter: "", search }).search;
    assert.deepEqual(narrow("value.seats"), { ...search, conditions: ["total > 5", "seats = 7"] });
    for (const name of ["offset", "key", "score", "headers.a", "value.a"])
      assert.equal(narrow(`value.${name}`)?.conditions[1], `value.${name} = 7`);
  });

  it("narrows both sides of a typed `or`", () => {
    const { filter } = filterByCell(
      cell("value.c", 3),
      { columns: [], filtering: "find" },
      { filter: "a = 1 or b = 2" },
    );
    assert.equal(filter, "(a = 1 or b = 2) and c = 3");
  });
});

describe("an export of what is shown", () => {
  const columns = [
    { id: "key", label: "Key" },
    { id: "field:Key", label: "Key" },
  ];
  type Cells = Readonly<Record<string, CellValue>>;

  async function write(format: "csv" | "jsonl", rows: readonly Cells[], order?: Matches["order"]) {
    const read = () =>
      rows.map((cells) => ({ readCell: (id: string) => cells[id], sortKeys: [cells.key?.value as string] }));
    const table = new ShownExport(
      { read, order },
      { columns, valueColumn: { id: "value", label: "Value" } },
      { format, locale: "en" },
    );
    return { content: await table.toText(), table };
  }

  it("adds the whole value for a row without the fields, and keeps formulas text", async () => {
    const { content, table } = await write("csv", [
      { key: { value: "=1+1" }, "field:Key": { value: 2n ** 63n }, value: { value: "not needed" } },
      { key: { value: "b" }, value: { value: '{"broken' } },
    ]);
    assert.equal(content, 'Key,field:Key,Value\r\n\'=1+1,9223372036854775808,\r\nb,,"{""broken"\r\n');
    assert.deepEqual([table.rows, table.guarded, table.gaps], [2, 1, []]);
  });

  it("leaves out a value that was not read, and reports it", async () => {
    const { content, table } = await write("jsonl", [{ key: { value: "a" }, value: { value: null, isPart: true } }]);
    assert.deepEqual([JSON.parse(content), table.gaps.length], [{ Key: "a" }, 1]);
  });

  it("sorts like the page, with empty cells last in both directions", async () => {
    const rows: Cells[] = [{ key: { value: "k10" } }, {}, { key: { value: "k9" } }];
    const list = async (descending: boolean) =>
      (await write("csv", rows, [{ descending }])).content.split("\r\n").slice(1, -1);
    assert.deepEqual(await list(false), ["k9,", "k10,", ","]);
    assert.deepEqual(await list(true), ["k10,", "k9,", ","]);
  });
});
