import assert from "node:assert/strict";
import { formatBatch } from "../../src/cli/output/json-lines";
import { openTable } from "../../src/decoders/open-table";
import { bytesSource, type Table } from "../../src/decoders/table";
import { openDirectory } from "../../src/decoders/tables/directory";
import { explainAssumptions } from "../../src/tables/assumptions";
import { type FoundRow, findRows } from "../../src/tables/find-rows";
import { findNamedColumns } from "../../src/tables/late-columns";
import { readBatches } from "../../src/tables/read-batches";
import { rowFilter } from "../../src/tables/row-filter";
import { toNamedRow } from "../../src/tables/rows";
import { streamRows, type TakeBatch } from "../../src/tables/stream-rows";
import { filesOf } from "../decoders/tables/memory-files";
import { NEVER, say } from "../support/session";
import { countTable } from "./count-table";

const listNumbers = (length: number) => Array.from({ length }, (_, at) => at);
const openLines = (lines: readonly string[]) => openTable(bytesSource(Buffer.from(lines.join(""))), "a.jsonl", NEVER);

describe("a table in which each row has a name of its own", () => {
  const TABLES: Readonly<Record<string, readonly [rows: number, open: () => Promise<Table>]>> = {
    "JSON lines": [6_000, () => openLines(listNumbers(6_000).map((at) => `{"id":"${at}","x${at}":"v${at}."}\n`))],
    "a directory": [
      600,
      () => {
        const files = listNumbers(600).map((at) => [`${1_000 + at}.csv`, `id,x${at}\n${at},v${at}.\n`]);
        return openDirectory(filesOf(Object.fromEntries(files)), "/data", NEVER);
      },
    ],
  };

  for (const [format, [rows, open]] of Object.entries(TABLES)) {
    it(`is scanned without a cell for every name: ${format}`, async () => {
      let scanned = 0;
      for await (const { count, row, searched = [] } of readBatches(
        await open(),
        { first: 0, columns: [0], text: "v" },
        NEVER,
      )) {
        if (count === 0) continue;
        assert.ok(Object.keys(row?.(count - 1) ?? assert.fail()).length <= 256 && searched.length < 3);
        scanned += count;
      }
      assert.equal(scanned, rows);
    });

    it(`is counted and searched: ${format}`, async () => {
      assert.deepEqual((await countTable(await open())).answer, { count: rows, sum: (rows * (rows - 1)) / 2 });
      const table = await open();
      const last = rows - 2;
      const query = { filter: rowFilter(`v${last}.`, table), limit: 9, formatCell: (cell?: unknown) => cell ?? "none" };
      const hits: FoundRow<unknown>[] = [];
      for await (const step of findRows(table, query, NEVER)) hits.push(...step.rows);
      const [found, ...others] = hits;
      const named = toNamedRow(table, found?.cells.map(String) ?? []);
      assert.deepEqual(
        [named.get("id"), named.get(`x${last}`), named.get("x400"), others],
        [`${last}`, `v${last}.`, "none", []],
      );
    });
  }
});

describe("JSON lines with a name for each row", () => {
  const ROWS = 6_000;
  const open = () => openLines(listNumbers(ROWS).map((at) => `{"id":${at},"x${at}":${at}}\n`));

  it("give whole rows without a cell for every name", async () => {
    let cells = 0;
    for await (const { count, row } of readBatches(await open(), { first: 0, columns: [], needsRows: true }, NEVER))
      for (let at = 0; at < count; at++) cells += Object.keys(row?.(at) ?? assert.fail()).length;
    assert.ok(cells < 300 * ROWS, `${cells}`);
  });

  it("are printed without a cell for every name", async () => {
    const lines: string[] = [];
    let cells = 0;
    const take: TakeBatch = async (columns, batch) => {
      cells += columns.length * batch.count;
      for (const piece of formatBatch(columns, batch)) lines.push(Buffer.from(piece).toString());
    };
    await streamRows(await open(), 0, undefined, take, NEVER);
    assert.equal(
      lines.join(""),
      listNumbers(ROWS)
        .map((at) => `{"id":${at},"x${at}":${at}}\n`)
        .join(""),
    );
    assert.ok(cells < 300 * ROWS, `${cells}`);
  });

  it("are read ahead to a named column", async () => {
    const table = await open();
    await findNamedColumns(table, ["id", "x5999"], NEVER);
    assert.equal(table.columns.at(-1)?.name, "x5999");
  });
});

describe("the hints of a wide table", () => {
  it("name no column that is read too, or has other numbers", () => {
    const columns = ["userId", "user_id", "c1_10", "c11_0"].map((name) => ({ name, type: "number" }));
    assert.equal(explainAssumptions({ columns }, {}, columns.slice(0, 3)), undefined);
  });

  it("read each name a few times", () => {
    let reads = 0;
    const columns = ["userId", "user_id", ...listNumbers(1_000).map((at) => `m${at}`)].map((name) => ({
      type: "number",
      get name() {
        reads++;
        return name;
      },
    }));
    const hint = explainAssumptions(
      { columns },
      {},
      columns.toSpliced(1, 1).map(({ name }) => ({ name, asNumber: "" })),
    );
    assert.match(say(hint ?? assert.fail()), /^“userId” does not include the separate column “user_id”/);
    assert.ok(reads < 10 * columns.length, `${reads}`);
  });
});
